/* recovery.h - the records of the recovery code and of sealed copies. No view shows a key.
 *
 *   recovery          code: verifier, key (for sealing), made_ms, account (its maker; may be
 *                     missing), used; empty once it is discarded;
 *                     exposed: exists from when an admin leaves until the next code is confirmed
 *   recovery_drafts   code: verifier, of a code that has been shown, but not confirmed
 *   recovery_copy     sealed: counter and time_ms of the newest copy; see reminder.h for the others
 *   recovery_holders  BOX: asked and held (counters), runs_control, problem, is_unable; never saved */
#pragma once

#include "control/core/model/state.h"

#define YK_RECOVERY "recovery"
#define YK_RECOVERY_DRAFTS "recovery_drafts"
#define YK_RECOVERY_CODE "code"
#define YK_RECOVERY_EXPOSED "exposed"
#define YK_RECOVERY_COPY "recovery_copy"
#define YK_RECOVERY_SEALED "sealed"
#define YK_RECOVERY_HOLDERS "recovery_holders"

enum yk_recovery_state {
    YK_RECOVERY_NONE,
    YK_RECOVERY_READY,
    YK_RECOVERY_USED,    /* it has signed in, and now only opens copies */
    YK_RECOVERY_REVOKED, /* the same, because an admin has left */
    YK_RECOVERY_DISCARDED
};

enum yk_recovery_state yk_recovery_state(const struct yk_control *control);
/* True while a former admin may have the code, or a backup with the boxes' secret. */
bool yk_recovery_is_exposed(const struct yk_control *control);
/* True if the site has a code, and a box other than the server's can keep a copy. */
bool yk_recovery_has_other_disk(const struct yk_control *control);
/* Raises the counter. The boxes get a new copy once that is saved. */
void yk_recovery_begin_copy(struct yk_control *control);
/* Returns a new object: `boxes.recovery` in the state, without the reminder. */
json_t *yk_recovery_view(const struct yk_control *control);
