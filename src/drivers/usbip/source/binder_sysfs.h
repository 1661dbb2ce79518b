/* binder_sysfs.h - reads devices and usbip-host from sysfs, and performs the binder's steps
 * there. */
#pragma once

#include "drivers/usbip/places.h"
#include "drivers/usbip/source/binder.h"

/* Sets `loaded`, `table_used` and the items' `seen`. Reads a few small files that need no disk,
 * so it may be called from the loop. */
void yk_usbip_binder_scan(struct yk_usbip_binder *binder, const struct yk_usbip_paths *paths);

/* Reads one socket in the folder `devices`. During a reset only `unsettled` is set. */
void yk_usbip_device_read(struct yk_usbip_device *seen, const char *busid, const char *devices);
/* Calls `found` for each device that can be exported, in the order of their sockets. */
void yk_usbip_devices_each(const char *devices, void *owner,
                           void (*found)(void *owner, const char *busid,
                                         const struct yk_usbip_device *device));
/* Reads what a device calls itself, not escaped; "" when it has no name. */
void yk_usbip_device_name(char *out, size_t capacity, const char *busid, const char *devices);

/* True when the busid is in `text`, the content of match_busid. `count` is set to the number of
 * busids there. */
bool yk_usbip_table_has(struct yk_slice text, const char *busid, size_t *count);

/* Performs a step and returns 0 or an errno. May block until drivers react: call it in a thread. */
int yk_usbip_binder_act(enum yk_usbip_step step, const char *busid,
                        const struct yk_usbip_paths *paths);

/* False when the descriptors of the device rule out a disk. */
bool yk_usbip_may_be_disk(const char *busid, const char *devices);
