/* restore.h - root's part of "Continue a site". It never reads the backup; `yoke control --restore`
 * does (control/restore/restore.h). */
#pragma once

#include "box/state.h"

/* Stores one piece of the backup. Offset 0 begins a new one. */
bool yk_box_restore_receive(const struct yk_box_request *request, struct yk_refusal *why);
/* Safe to repeat, also after a power cut. */
bool yk_box_restore(struct yk_box_state *state, const struct yk_box_request *request,
                    struct yk_box_reply *reply, struct yk_refusal *why);
/* Verifies the database, and repairs it without the owner, if that is needed and safe. */
bool yk_box_repair(const struct yk_box_state *state, struct yk_box_reply *reply,
                   struct yk_refusal *why);
/* Returns the request's recovery code if it may stand in for the box's code, or NULL. The restore
 * then succeeds only if that code opens a sealed copy that has this box's key. */
const char *yk_box_repair_code(const struct yk_box_state *state,
                               const struct yk_box_request *request);
/* Refuses while a plain start would give a restored site the wrong key. */
bool yk_box_restore_check_finished(struct yk_refusal *why);
/* Deletes what a check or an interrupted restore has left, because it has the site's secrets. */
void yk_box_restore_clean(void);
/* The other boxes' part: replies with the token of this box's site. */
bool yk_box_invite(struct yk_box_reply *reply, struct yk_refusal *why);
