/* computing.h - the calls whose answers are computed in a copy of the core, one at a time, so that
 * switching goes on (yk_call_compute). Each gets a new copy, and accounts take turns. */
#pragma once

#include "control/core/access/call.h"

/* Takes over a call that was handled. Frees it, unless its answer has to be computed. */
void yk_computing_queue(struct yk_call *call);
/* True while an earlier call of the same account is being computed. An edit waits for that, or the
 * account would get an answer that is older than its last edit. */
bool yk_computing_precedes(const struct yk_call *call);
/* Ends the calls whose time is over, and begins the next one. To be called in each step. */
void yk_computing_advance(struct yk_control *control);
/* Handles YK_CONTROL_COMPUTED. */
void yk_computing_ended(struct yk_control *control, json_t *computed);
