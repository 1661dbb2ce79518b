/* history.h - what became of a schedule's recent runs, for the week view. The log has all of them.
 *
 * They are in the schedule's record in schedule_runs: the newest as `last`, and the others as
 * `past`, {DUE: {time, result, text, count}}; DUE is a yk_local_time. */
#pragma once

#include "control/core/schedules/schedule.h"

#define YK_HISTORY_DAYS 35
#define YK_HISTORY_RUNS 200 /* of one schedule; more than a week of YK_TIMES_MAX a day */

/* Valid until the records change. */
struct yk_past_run {
    bool exists;
    enum yk_run_result result;
    json_int_t time_ms; /* when it started, or was given up */
    const char *text;   /* may be NULL */
    json_t *count;      /* {done, total} of its screens; may be NULL */
};

struct yk_past_run yk_history_at(const struct yk_control *control, json_int_t serial,
                                 yk_local_time due);
/* The occurrence of `last`; -1: the schedule has never run. */
yk_local_time yk_history_last_due(const struct yk_control *control, json_int_t serial);
/* Writes the occurrences that have a result, in any order, and returns their number. */
size_t yk_history_list(const struct yk_control *control, json_int_t serial,
                       yk_local_time dues[YK_HISTORY_RUNS + 1]);
/* True when it has changed screens, or is doing so. */
bool yk_past_run_has_effect(struct yk_past_run run);

/* After these two, the caller has the schedule's progress saved. */
/* To be called before `last` is replaced. */
void yk_history_keep_last(struct yk_control *control, json_int_t serial);
void yk_history_add_missed(struct yk_control *control, json_int_t serial, yk_local_time due);
/* Stores as partial a last run that a crash has cut off. To be called before another part starts. */
void yk_history_settle_last(struct yk_control *control, json_int_t serial);
