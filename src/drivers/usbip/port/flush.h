/* flush.h - writes the cached data of a USB device's disks to the device. */
#pragma once

#include "drivers/usbip/places.h"

#define YK_USBIP_MOUNT_TEXT_MAX 48

/* Starts an errand (errand.h) that flushes the file systems and block devices of the device at a
 * local bus ID. If it has a disk, sets `mount` to one of its mount points, escaped, or to "".
 * Returns -1 and errno on failure, and -1 with errno 0 when there is nothing to flush. */
int yk_usbip_flush_start(const char *busid, const struct yk_usbip_paths *paths,
                         char mount[YK_USBIP_MOUNT_TEXT_MAX]);
