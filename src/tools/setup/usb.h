/* usb.h - chooses the USB devices and sockets that a node exports. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/refusal.h"

/* Writes "busids" and "sockets" into the object "driver". `devices` is a comma-separated list of
 * VENDOR:PRODUCT, VENDOR:PRODUCT:SERIAL or bus IDs, and `sockets` one of bus IDs; if both are NULL,
 * they are asked for. False and `why` unless each device is unambiguous, and plugged in or in `driver` already, and
 * each socket can exist. */
bool yk_usb_choose(json_t *driver, const char *devices, const char *sockets,
                   struct yk_refusal *why);
