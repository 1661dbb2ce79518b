/* locate.h - finds the sockets of devices that the configuration names by vendor, product and
 * serial number alone. */
#pragma once

#include "drivers/usbip/places.h"
#include "drivers/usbip/source/producer_settings.h"

/* Sets the busid of each export that may be anywhere, "" while it is not plugged in, and makes the
 * binder want that socket instead of the last one. An export keeps its socket while its device is
 * there, and no two have the same. Reads sysfs, like yk_usbip_binder_scan, which has to follow. */
void yk_usbip_locate(struct yk_usbip_settings *settings, struct yk_usbip_binder *binder,
                     const struct yk_usbip_paths *paths);
