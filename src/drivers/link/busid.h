/* busid.h - the port of a USB device on its host, like "1-5.1": bus, port, and ports of hubs. */
#pragma once

#include "core/wire/types.h"

#define YK_USBIP_BUSID_MAX 31 /* bytes; the USB/IP protocol has 32 with the terminator */

/* Copies a valid busid to `out`; false for anything else. A valid one has only numbers without
 * leading zeros, so it is safe in paths, as an argument and in a shell. */
bool yk_usbip_busid_parse(char out[YK_USBIP_BUSID_MAX + 1], struct yk_slice text);
