/* run_parts.h - adds up the parts of a run that delays and locks have divided.
 *
 * They are in the schedule's record in schedule_runs, as `parts`: {DUE: {REQUEST: its results}}, for
 * as long as the run has deferrals. A result has `waits` if a later part was to replace it. The results
 * are null while a part runs; if a crash leaves them so, the run's parts are no longer added up. */
#pragma once

#include "control/core/schedules/agenda.h"

/* For a part that has started, and whose waits for locks are recorded. */
void yk_run_parts_begin(struct yk_control *control, json_int_t serial, const struct yk_due_run *run,
                        json_int_t request);
/* For a part that could not run. No later one can make up for it. */
void yk_run_parts_forget(struct yk_control *control, json_int_t serial, yk_local_time due);
/* The run that this request is a part of; YK_LOCAL_NEVER: none that is divided. */
yk_local_time yk_run_parts_due(const struct yk_control *control, json_int_t serial,
                               json_int_t request);
/* Records a part's answer. Returns a new list with the newest results of each screen of its run. */
json_t *yk_run_parts_add(struct yk_control *control, json_int_t serial, const json_t *answer);
