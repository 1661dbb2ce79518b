/* flush.h - writes the cached data of a USB device's disks to the device. */
#pragma once

#include "drivers/usbip/places.h"

#define YK_USBIP_MOUNT_TEXT_MAX 48

/* Sets `mount` to one of the mount points of the device at a local bus ID, escaped, or to "".
 * Leaves it unchanged when the device has no disk, so that it still names one that has gone. */
void yk_usbip_mount_update(const char *busid, const struct yk_usbip_paths *paths,
                           char mount[YK_USBIP_MOUNT_TEXT_MAX]);
/* Updates `mount`, and starts an errand (errand.h) that flushes the device's file systems and block
 * devices. Returns -1 and errno on failure, and -1 with errno 0 when there is nothing to flush. */
int yk_usbip_flush_start(const char *busid, const struct yk_usbip_paths *paths,
                         char mount[YK_USBIP_MOUNT_TEXT_MAX]);
