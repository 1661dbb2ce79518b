/* recovery.h - the records of the recovery code and of sealed copies. No view shows a key.
 *
 *   recovery          code: verifier, key (for sealing), made_ms, used; empty once it is discarded
 *   recovery_drafts   code: verifier, of a code that has been shown, but not confirmed
 *   recovery_copy     sealed: counter and time_ms of the newest copy; download: time_ms of the
 *                     last backup download
 *   recovery_holders  BOX: asked and held (counters), runs_control, problem, is_unable; never saved */
#pragma once

#include "control/core/model/state.h"

#define YK_RECOVERY "recovery"
#define YK_RECOVERY_DRAFTS "recovery_drafts"
#define YK_RECOVERY_CODE "code"
#define YK_RECOVERY_COPY "recovery_copy"
#define YK_RECOVERY_SEALED "sealed"
#define YK_RECOVERY_DOWNLOAD "download"
#define YK_RECOVERY_HOLDERS "recovery_holders"

enum yk_recovery_state {
    YK_RECOVERY_NONE,
    YK_RECOVERY_READY,
    YK_RECOVERY_USED, /* it has signed in, and now only opens copies */
    YK_RECOVERY_DISCARDED
};

enum yk_recovery_state yk_recovery_state(const struct yk_control *control);
/* Raises the counter. The boxes get a new copy once that is saved. */
void yk_recovery_begin_copy(struct yk_control *control);
/* Returns a new object: `boxes.recovery` in the state. */
json_t *yk_recovery_view(const struct yk_control *control);
