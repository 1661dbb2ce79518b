/* events.h - tells the accounts that have streams what has changed, as far as they may see it. */
#pragma once

#include "control/core/access/call.h"

/* Makes a stream of the call. */
void yk_get_events(struct yk_call *call);
void yk_events_unwatch(struct yk_control *control, const char *account);
/* Sends what was noted in `changed` and `new_rows`. To be called at the end of each step. */
void yk_events_send(struct yk_control *control);
/* Counts one more stream for the call's account, and returns its name as a new string. */
json_t *yk_events_watch(struct yk_call *call);
