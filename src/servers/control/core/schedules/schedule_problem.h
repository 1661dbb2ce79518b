/* schedule_problem.h - why a schedule has to wait, cannot run, or cannot do all its work. */
#pragma once

#include "control/core/schedules/schedule.h"

/* Returns a new string for this account; NULL if there is no problem, or no further run. On a large
 * site, a flaw of its preset can lag behind an edit for some seconds. */
json_t *yk_schedule_problem(const struct yk_rights *rights, const struct yk_schedule *schedule);
/* Returns a new sentence about the schedules that have a problem and that the account may edit;
 * NULL: there are none. */
json_t *yk_schedules_note(const struct yk_rights *rights);
