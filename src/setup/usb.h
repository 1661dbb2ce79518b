/* usb.h - chooses the USB devices that a new node exports. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/refusal.h"

/* Writes the devices, and a free port for their usbipd, into the object "driver". `given` is a list
 * with commas of VENDOR:PRODUCT, VENDOR:PRODUCT:SERIAL or sockets; NULL: it is asked for. False and
 * `why` unless each names exactly one device that is plugged in and free. */
bool yk_usb_choose(json_t *driver, const char *given, struct yk_refusal *why);
