/* flush.h - prepares a USB device's disks for their detach. It writes their cached data, and makes
 * their file systems read-only in all mount namespaces, which marks them clean and makes later
 * writes fail. The kernel refuses that while a file is open for writing. */
#pragma once

#include "drivers/usbip/mounts.h"
#include "drivers/usbip/port/errand.h"

enum yk_usbip_flush_mode {
    YK_USBIP_FLUSH_IF_FREE,
    YK_USBIP_FLUSH_ANYWAY /* the disk will go even if it is in use */
};

/* Starts an errand that does so for a device's `blocks`. It ends with EBUSY, and leaves writable
 * what stays, while a disk is in use: it has a file open for writing, a mount that cannot be
 * reached or that also uses another device, or another claim, such as swap.
 *
 * `in_use` is that of the previous finding. If the device has a disk, sets `mount` to one of its
 * mount points, escaped, or to "". Returns -1 and errno on failure, and -1 with errno 0 when there
 * is nothing to flush. */
int yk_usbip_flush_start(const struct yk_usbip_blocks *blocks, const struct yk_usbip_paths *paths,
                         enum yk_usbip_flush_mode mode, const char *in_use,
                         char mount[YK_USBIP_MOUNT_TEXT_MAX]);
