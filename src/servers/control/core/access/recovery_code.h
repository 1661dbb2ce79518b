/* recovery_code.h - makes, checks and ends the recovery code. A new one counts only once its reader
 * has confirmed it, so no lost response or power cut leaves a site with a code that nobody has. */
#pragma once

#include "control/core/access/call.h"

/* True if the body's `recovery_code` may sign in; its end is then among the call's changes.
 * Otherwise the call is refused. */
bool yk_recovery_use(struct yk_call *call);
/* Puts the end of the code and its keys among the call's changes; boxes then erase their copies.
 * Whoever has the old database can open every copy that is sealed before this is saved. */
void yk_recovery_discard(struct yk_call *call);
/* Puts among the call's changes that a former admin may have the code. It then only opens copies. */
void yk_recovery_revoke(struct yk_call *call);
/* True if the body's `code` is the draft; the call then saves it, and answers. Otherwise the call has
 * been answered or refused. */
bool yk_recovery_confirm(struct yk_call *call);

/* Handlers, as in handlers.h. */
void yk_post_recovery_code(struct yk_call *call);
void yk_delete_reminder(struct yk_call *call);
