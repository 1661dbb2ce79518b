/* run_power.h - which TVs the runs of schedules switch on or off. */
#pragma once

#include "control/core/schedules/schedule.h"

/* What the runs would do that are due, but have to wait. */
struct yk_waiting_runs {
    json_t *powers;      /* {SCREEN: on, off, or else YK_POWER_UNSET}; the last run counts */
    const char *opening; /* the last schedule that switches a TV on; NULL: none */
    yk_local_time due;   /* of that one, with its delay */
};

/* The caller frees `powers`. */
struct yk_waiting_runs yk_waiting_runs(struct yk_control *control);
/* True also if no run waits. */
bool yk_waiting_runs_only_switch_off(struct yk_control *control);
/* True if an enabled schedule switches a TV on. It may have to plan all of them. */
bool yk_has_opening(struct yk_control *control);
/* True if the schedule's missed run `last` only switches off, and has left no TV on or locked. */
bool yk_is_harmless_miss(struct yk_control *control, const char *name, const json_t *last);
