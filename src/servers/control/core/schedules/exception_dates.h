/* exception_dates.h - named dates on which schedules run at other times, or not at all (ADR 76).
 *
 * There is no record of such a date. Each schedule that it changes has, in its own record:
 *
 *   exception_dates  {DATE: {name, times}}: the times of that evening; none: it is skipped
 *   added            true: the schedule exists only to run another preset on that date
 *
 * An account's view of a date consists of the schedules that it sees. */
#pragma once

#include "control/core/schedules/schedule.h"

/* What a schedule's record has for an evening; NULL: it runs as usual. */
json_t *yk_exception_of(const json_t *record, int64_t evening);
/* The name of the evening's exception for this account; NULL: it sees none. */
const char *yk_exception_name(const struct yk_rights *rights, int64_t evening);
/* Returns a new list of times, as yk_evening_time_parse reads them. */
json_t *yk_evening_times(const struct yk_evening *evening);

/* Returns a new object with the date, its name, and its `schedules`: those that it changes, and those
 * that usually run on that evening. */
json_t *yk_exception_view(const struct yk_rights *rights, int64_t evening);
/* Returns a new list of such views, by date, with only the changed schedules. */
json_t *yk_exception_list(const struct yk_rights *rights);

/* Updates the exception dates of a schedule that is being saved: it loses the moved runs of evenings
 * that it has left, and keeps a closed day closed on evenings that it has gained. `old` is its
 * earlier record; NULL: none. */
void yk_exceptions_follow(const struct yk_call *call, json_t *record, const json_t *old);
