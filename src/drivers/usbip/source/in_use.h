/* in_use.h - says whether this host depends on a USB device, so that it must not be exported. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "drivers/usbip/places.h"

#define YK_USBIP_USE_MAX 160

/* True when the device at `busid`, or one behind it if it is a hub, is mounted, is swap, or carries
 * the control interface. `why` is then "cause; remedy", such as "sdb1 is mounted at /mnt; unmount
 * it", and otherwise "". `interface` is the control interface as configured (a name, an address or
 * 0.0.0.0), and `group` the control group.
 *
 * Only root can detect mounts in containers and other exclusive users such as ZFS. That opens the
 * disk, which may block: an event loop must call this in a thread. */
bool yk_usbip_is_in_use(const char *busid, const char *interface, const uint8_t group[4],
                        const struct yk_usbip_paths *paths, char why[YK_USBIP_USE_MAX]);
