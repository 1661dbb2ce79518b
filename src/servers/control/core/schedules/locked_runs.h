/* locked_runs.h - the scheduled runs that a lock would delay or stop. */
#pragma once

#include "control/core/model/rights.h"

/* Returns a new list of the runs before `until_ms` that set one of `screens`, the keys of an
 * object, or the channel that one of them shows. It is in the order of schedules, then of runs. */
json_t *yk_locked_runs(const struct yk_rights *rights, json_t *screens, json_int_t until_ms);
