/* schedule.h - one schedule: its records, its next run, and its problems.
 *
 *   schedules      NAME: salvo, owner, enabled, days or date, times, night_until, except, serial,
 *                  and from_ms: when its timing was set or it was enabled; earlier occurrences do
 *                  not count; exception_dates and added: see exception_dates.h;
 *                  lost_screens and deleted_room: see lost_screens.h
 *   schedule_runs  SERIAL: handled (spans of local time, valid for this from_ms), last,
 *                  past: see history.h; incomplete: the `screens` that the last run was refused
 *                  for, and the request `since` which no further screen was;
 *                  locked_run: the request of a run that failed only because screens were
 *                  locked or did not respond;
 *                  parts: see run_parts.h;
 *                  lost_screens: those that the owner lacked when the last run started;
 *                  channels and channels_run: see run_channels.h;
 *                  unanswered: see unanswered.h
 *
 * People edit the first and the scheduler the second, so neither overwrites the other. */
#pragma once

#include "control/core/access/call.h"
#include "control/core/schedules/calendar.h"
#include "control/core/switching/preset_check.h"

#define YK_SCHEDULES "schedules"
#define YK_SCHEDULE_RUNS "schedule_runs"
#define YK_SCHEDULED_TAKEOVER "preset %s is a takeover, which no schedule can run; choose another"
#define YK_EXCEPTION_DATES "exception_dates"
#define YK_FORMER_OWNER "former_owner" /* replaces `owner`; see yk_schedules_disown */
#define YK_CATCH_UP_HOURS 12
#define YK_CATCH_UP_MS (YK_CATCH_UP_HOURS * 60 * YK_MINUTE_MS)
#define YK_DATE_MAX_DAYS 3660 /* from today */

/* Valid until the records change. */
struct yk_schedule {
    const char *name, *salvo;
    const char *owner;      /* NULL: nobody */
    const char *owner_name; /* for people: that, or else the former owner */
    bool is_enabled;
    json_int_t serial, from_ms;
    struct yk_calendar_timing timing;
    struct yk_handled handled;
};

enum yk_run_result {
    YK_RUN_RUNNING,
    YK_RUN_OK,
    YK_RUN_PARTIAL,
    YK_RUN_FAILED,
    YK_RUN_SKIPPED, /* every screen was changed since, deferred, or left to a later run */
    YK_RUN_MISSED
};
const char *yk_run_result_name(enum yk_run_result result);

/* Returns a new string such as "07:30". */
json_t *yk_time_value(int minute);
struct yk_calendar_timing yk_timing_read(const json_t *record);
/* True when the account sees its preset and times. Its results also need yk_sees_schedule. */
bool yk_schedule_is_visible(const struct yk_rights *rights, const char *name);
/* What people call a schedule: its name, or its preset's if that only has a number added. */
const char *yk_schedule_title(const struct yk_control *control, const char *name);
/* `name` must be the key of a schedule. */
struct yk_schedule yk_schedule_read(const struct yk_control *control, const char *name);
/* Returns its record in schedule_runs, with the current `handled`, and has it saved at once. */
json_t *yk_schedule_save_progress(struct yk_control *control, const struct yk_schedule *schedule);
/* The outcome of its last run, as it is stored; NULL: none. */
json_t *yk_schedule_last(const struct yk_control *control, json_int_t serial);
/* For a call that renames a preset or an account, or deletes an admin: its schedules get that name. */
void yk_schedules_follow(struct yk_call *call, const char *name);
/* For a call that saves an account. If the name is new, the schedules that a deleted account of
 * that name has left get no owner. */
void yk_schedules_disown(struct yk_call *call, const char *account);

/* The latest local time reached so far. */
yk_local_time yk_schedule_now(const struct yk_control *control);
/* The latest local time that is too old to catch up. */
yk_local_time yk_catch_up_start(const struct yk_control *control);
/* The same, or the time since which the schedule counts, if that is later. */
yk_local_time yk_schedule_start(const struct yk_control *control,
                                const struct yk_schedule *schedule);
/* The occurrence to run next, which may be overdue; YK_LOCAL_NEVER: none. */
yk_local_time yk_schedule_next(const struct yk_control *control,
                               const struct yk_schedule *schedule);
/* Returns a new string that says why its preset cannot run, or NULL. */
json_t *yk_schedule_obstacle(struct yk_control *control, const struct yk_schedule *schedule);
/* Returns a new object that stands for the caller of its runs. */
json_t *yk_schedule_caller(const struct yk_schedule *schedule);
/* Returns the switch that a run would make now, to be freed; NULL: it cannot run. */
struct yk_switch *yk_schedule_plan(struct yk_control *control, const struct yk_schedule *schedule);
/* Checks its preset with its owner's rights. It has neither plan nor flaw if there is an obstacle. */
struct yk_preset_check yk_schedule_check(struct yk_control *control,
                                         const struct yk_schedule *schedule);

/* Returns a new list of the schedules that depend on the call's preset or account; NULL: none. */
json_t *yk_schedules_using(const struct yk_call *call);
