/* unanswered.h - the screens that announce themselves, but have not confirmed a run. They look
 * healthy, so only the run shows that commands do not reach them.
 *
 * They are in the schedule's record in schedule_runs, as {SCREEN: {request, due_local}}. A screen
 * is listed once, with the first run of any schedule that it has missed. */
#pragma once

#include "control/core/schedules/schedule.h"

#define YK_UNANSWERED "unanswered"

/* Adds the `screens`, {SCREEN: true}, that have not responded to the run `request`. */
void yk_unanswered_add(const struct yk_control *control, json_t *progress, json_t *screens,
                       json_t *request);
/* Removes those that have confirmed since or were removed, and all if the schedule is disabled. */
void yk_unanswered_review(struct yk_control *control, const char *schedule);
