/* week.h - the runs of seven evenings, past and planned, as a calendar draws them.
 *
 * As in upcoming.h, an account gets the name and time of every run on its screens, and more only of
 * the schedules that it sees. */
#pragma once

#include "control/core/model/rights.h"

#define YK_WEEK_DAY_RUNS_MAX 200

/* Returns a new object for the week, Monday to Sunday, that has this evening. With a `room`, it has
 * only the runs on that room's screens. */
json_t *yk_week_view(const struct yk_rights *rights, int64_t evening, const char *room);
