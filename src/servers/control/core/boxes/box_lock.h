/* box_lock.h - replaces the secret from which all box keys derive, after the first box, a backup or
 * the recovery code was lost, or an admin has left. A box is locked once it has its new key. */
#pragma once

#include "control/core/access/call.h"
#include "control/core/boxes/box_errands.h"

extern const struct yk_box_errand yk_lock_errand;

enum yk_lock_progress {
    YK_LOCK_DONE,    /* all boxes are locked */
    YK_LOCK_RUNNING, /* a box has not been asked yet */
    YK_LOCK_STALLED  /* the remaining boxes have failed, and will be asked again */
};

/* Refuses the call while boxes are being given keys. */
bool yk_box_lock_check_idle(struct yk_call *call);
/* Puts a new secret among the call's changes. After a restore, the old first box is no longer
 * adopted. False: the call was refused. */
bool yk_box_lock_put(struct yk_call *call);
/* The handler that confirms a recovery code. After an admin has left, it also replaces the secret,
 * and keeps every adopted box. Each gets its key after the next sealed copy. */
void yk_put_recovery_code(struct yk_call *call);
/* True for a node of that box. It stays listed until it is replaced, and gets no key. */
bool yk_is_on_lost_box(const struct yk_control *control, const char *node);
/* Notes in the new record of a box that it may have missed the last replacement. */
void yk_box_lock_suspect(const struct yk_control *control, json_t *record);
/* Asks all boxes that are not locked now. */
void yk_box_lock_begin(struct yk_control *control);
enum yk_lock_progress yk_box_lock_progress(const struct yk_control *control);
