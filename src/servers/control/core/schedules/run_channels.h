/* run_channels.h - whether the screens of a scheduled run have got their preset's TV channels.
 *
 * A run records what its screens need when it starts, so no cause of a miss is overlooked, not even
 * a restart. `progress` is the schedule's record in schedule_runs:
 *
 *   channels      {SOURCE: {channel, screens: {SCREEN: true}, state, cause}}
 *   channels_run  the request of the run's on-time part, which identifies its alert */
#pragma once

#include "control/core/schedules/agenda.h"
#include "control/core/switching/switch.h"

void yk_run_channels_expect(json_t *progress, const struct yk_due_run *run,
                            const struct yk_switch *request);
/* `causes` has the run's channel lines: {SOURCE: why it was not tuned, or null if it was}. Returns
 * true if a screen lacks its channel, and appends that to `text`. */
bool yk_run_channels_check(const struct yk_control *control, json_t *progress, const json_t *causes,
                           char text[YK_REFUSAL_MAX]);
/* Follows the tuners and screens after a run. */
void yk_run_channels_review(struct yk_control *control, const char *schedule);
/* Returns a new list of {source, channel, cause, screens} that the account's screens still lack. */
json_t *yk_run_channels_missed(const struct yk_rights *rights, json_int_t serial);
