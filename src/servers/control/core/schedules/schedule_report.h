/* schedule_report.h - puts what became of an occurrence into its schedule, the log and the notes. */
#pragma once

#include "control/core/schedules/agenda.h"
#include "control/core/switching/switch.h"

/* In a schedule's progress: {SCREEN: true} if its last run is a delayed part that was missed. */
#define YK_MISSED_SCREENS "missed_screens"

/* These two also save the schedule's `handled`. The first takes over `text`. */
void yk_report_not_run(struct yk_control *control, const struct yk_schedule *schedule,
                       const struct yk_due_run *run, enum yk_run_result result, json_t *text);
/* The delayed part of a run does not hide a failure on the other screens, unless it fails too. */
void yk_report_started(struct yk_control *control, const struct yk_schedule *schedule,
                       const struct yk_due_run *run, const struct yk_switch *request);
/* `answer` is that of the switch. The schedule may have been renamed or deleted meanwhile. */
void yk_report_result(struct yk_control *control, json_int_t serial, const char *old_name,
                      const json_t *answer);
/* Corrects the last run of a schedule whose switch a device has revised since its answer. */
void yk_report_revisions(struct yk_control *control);
/* Updates the note about schedules that cannot run. */
void yk_report_problems(struct yk_control *control);
