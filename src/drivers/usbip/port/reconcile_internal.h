/* reconcile_internal.h - shared by the files of the reconciler: reconcile.c, follow.c, release.c,
 * notice.c and verdict.c. */
#pragma once

#include "drivers/usbip/port/reconcile.h"

/* Writes one line to the log. */
__attribute__((format(printf, 2, 3))) void yk_usbip_report(struct yk_usbip_reconciler *reconciler,
                                                           const char *format, ...);
/* Records the failure of one device, which this attempt then leaves alone. The first cause is
 * kept. */
__attribute__((format(printf, 3, 4))) void
yk_usbip_fail_device(struct yk_usbip_reconciler *reconciler, const struct yk_usbip_target *target,
                     const char *format, ...);
/* Returns the progress of a target, or NULL when it is not wanted. */
struct yk_usbip_device *yk_usbip_find_device(struct yk_usbip_reconciler *reconciler,
                                             const struct yk_usbip_target *target);
bool yk_usbip_has_failed_device(const struct yk_usbip_reconciler *reconciler);
/* True for an import from the paired source. */
bool yk_usbip_is_paired_with(const struct yk_usbip_reconciler *reconciler,
                             const struct yk_usbip_entry *entry);
/* Returns the mount point that was last found in use, else any, else "". */
const char *yk_usbip_mount_of(const struct yk_usbip_entry *entry);
/* True when it was last seen with a mount or another claim. */
bool yk_usbip_is_mounted(const struct yk_usbip_entry *entry);
void yk_usbip_wait_until(struct yk_usbip_action *action, yk_time until);
/* Releases imports that are not wanted. Returns true while nothing may be attached: the kernel is
 * freeing a port, or a device of another source is left. */
bool yk_usbip_step_release(struct yk_usbip_reconciler *reconciler, const struct yk_usbip_seen *seen,
                           struct yk_usbip_action *action, yk_time now);
/* Tells what the flush achieved, just before the detach. */
void yk_usbip_conclude_flush(struct yk_usbip_reconciler *reconciler, struct yk_usbip_entry *entry,
                             yk_time now);
/* Call it for an import that has ended. Warns if that cut off a mounted disk. */
void yk_usbip_note_loss(struct yk_usbip_reconciler *reconciler, struct yk_usbip_entry *entry,
                        yk_time now);
/* Ends the attempt for a cause that all devices share. What it has imported stays. The first cause
 * is kept. */
__attribute__((format(printf, 2, 3))) void yk_usbip_fail(struct yk_usbip_reconciler *reconciler,
                                                         const char *format, ...);
/* Records and logs that a wanted import was lost; `how` completes "port 3 ...". */
void yk_usbip_drifted(struct yk_usbip_reconciler *reconciler, const struct yk_usbip_entry *entry,
                      const char *how);
void yk_usbip_drop(struct yk_usbip_reconciler *reconciler, size_t entry);
/* Returns the index of the entry in stage INTENT, or the number of entries when there is none. */
size_t yk_usbip_find_intent(const struct yk_usbip_journal *journal);

/* True when everything wanted was present at the last scan. */
bool yk_usbip_all_are_up(const struct yk_usbip_reconciler *reconciler);
/* Examines what an attach has created after the tool has ended. */
void yk_usbip_resolve_intent(struct yk_usbip_reconciler *reconciler, size_t intent,
                             const struct yk_usbip_seen *seen, yk_time now);
/* Updates all other entries. May set `action` to UNLINK. */
void yk_usbip_follow(struct yk_usbip_reconciler *reconciler, const struct yk_usbip_seen *seen,
                     struct yk_usbip_action *action, yk_time now);
