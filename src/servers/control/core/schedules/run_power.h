/* run_power.h - which TVs the runs of schedules switch on or off. */
#pragma once

#include "control/core/schedules/schedule.h"

/* What the runs would do that are due, but have to wait. */
struct yk_waiting_runs {
    json_t *powers;      /* {SCREEN: a yk_power}, as yk_schedule_powers; the last run counts */
    const char *opening; /* the last schedule that switches a TV on; NULL: none */
    yk_local_time due;   /* of that one, with its delay */
};

/* Returns a new object with all that a schedule sets: {ID: YK_POWER_ON, YK_POWER_OFF, or else
 * YK_POWER_UNSET}. With `power=auto`, a TV follows the source that it gets. */
json_t *yk_schedule_powers(struct yk_control *control, const char *name);
/* The caller frees `powers`. */
struct yk_waiting_runs yk_waiting_runs(struct yk_control *control);
/* True also if no run waits. */
bool yk_waiting_runs_only_switch_off(struct yk_control *control);
/* True when all values of such an object are YK_POWER_OFF. */
bool yk_powers_are_off(json_t *powers);
