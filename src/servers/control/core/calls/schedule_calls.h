/* schedule_calls.h - the calls that list and edit schedules; see handlers.h. */
#pragma once

#include "control/core/access/call.h"

void yk_get_schedules(struct yk_call *call);
void yk_get_week(struct yk_call *call);
void yk_put_schedule(struct yk_call *call);
void yk_delete_schedule(struct yk_call *call);

/* Gives a schedule's record the preset that `word` means, or refuses the call. NULL keeps its own. */
bool yk_set_schedule_preset(struct yk_call *call, json_t *record, const char *word);
/* Refuses a caller who may not edit this schedule. */
bool yk_check_schedule_editor(struct yk_call *call, const char *name);
/* Has the call delete a schedule, with its results and deferrals. */
void yk_drop_schedule(struct yk_call *call, const char *name);
