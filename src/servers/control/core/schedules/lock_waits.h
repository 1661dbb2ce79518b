/* lock_waits.h - delays a run for the screens that a lock has kept from it; see deferrals.h. */
#pragma once

#include "control/core/schedules/agenda.h"
#include "control/core/switching/switch.h"

/* For a run that has just started as `request`. A video wall waits as a whole. */
void yk_lock_waits_add(struct yk_control *control, json_int_t serial, const struct yk_due_run *run,
                       const struct yk_switch *request);
/* Lets each of a schedule's waits end with its lock, which may have been extended or removed, or with
 * a presentation that outlasts it. */
void yk_lock_waits_follow(struct yk_control *control, json_int_t serial);
