/* upcoming.h - the runs that are still to come on an account's screens.
 *
 * They name the schedule even if the account cannot see it, but nothing outside the account's rooms. */
#pragma once

#include "control/core/schedules/deferrals.h"
#include "control/core/schedules/timetable.h"

#define YK_UPCOMING "upcoming" /* a table with one empty record, so that its view has events */
#define YK_UPCOMING_RECORD "runs"

/* A schedule's next run, or one that was deferred. */
struct yk_occurrence {
    struct yk_timetable_entry *entry; /* NULL: there is none */
    yk_local_time due;
    bool has_started; /* on the screens that were not deferred */
};

/* The schedule's first such occurrence after `after`. */
struct yk_occurrence yk_occurrence_next(struct yk_control *control,
                                        struct yk_timetable_entry *entry, yk_local_time after);
/* Returns a new object {SCREEN: true} of the account's screens on which it is still to come. */
json_t *yk_occurrence_screens(const struct yk_rights *rights, struct yk_occurrence occurrence);

/* Returns a new object with `runs`, earliest first: the next few, and all that were deferred. Its
 * `last` is the latest run within the catch-up window. */
json_t *yk_upcoming_view(const struct yk_rights *rights);
/* Adds `deferred` and `next_change_local` to the view of a schedule, which has `next_local`. */
void yk_upcoming_add_deferred(json_t *view, const struct yk_rights *rights, const char *name);
