/* unanswered.h - the screens that have not confirmed a run. One that announces itself but gets no
 * commands looks healthy, so only this shows its fault.
 *
 * They are in the schedule's record in schedule_runs, as {SCREEN: {request, due_local}}. A screen
 * is listed once, with the first run of any schedule that it has missed. */
#pragma once

#include "control/core/schedules/schedule.h"
#include "control/core/switching/switch.h"

#define YK_UNANSWERED "unanswered"

/* Lists the screens of a run that starts. */
void yk_unanswered_expect(json_t *progress, yk_local_time due, const struct yk_switch *request);
/* Removes those that have confirmed since or were removed, and all if the schedule is disabled.
 * Returns true if one that remains is online. */
bool yk_unanswered_review(struct yk_control *control, const char *schedule);
