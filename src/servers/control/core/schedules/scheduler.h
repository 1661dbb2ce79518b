/* scheduler.h - runs the schedules that are due, oldest first and one at a time (ADR 53).
 *
 * A run does not wait for the disk. If its record is lost, the screens have versions and stamps
 * that the database does not know, so the next start finds them changed and leaves them alone. */
#pragma once

#include "base/zone.h"
#include "control/core/model/state.h"

/* Returns a scheduler for UTC. */
struct yk_scheduler *yk_scheduler_new(void);
void yk_scheduler_free(struct yk_scheduler *scheduler);
void yk_scheduler_set_zone(struct yk_control *control, const struct yk_zone *zone);
/* To be called when the records are loaded, before any announcement is applied to them. */
void yk_scheduler_loaded(struct yk_control *control);
/* To be called when the wall clock was set. */
void yk_scheduler_wake(struct yk_control *control);
/* To be called when a call has changed records of this table. */
void yk_scheduler_edited(struct yk_control *control, const char *table);
/* Begins a new slice of planning, in which more of the outdated problems are found. To be called at
 * each tick. */
void yk_scheduler_tick(struct yk_control *control);
/* Starts what is due, one run in a step at most. To be called in each step, before yk_saving_advance. */
void yk_scheduler_advance(struct yk_control *control);
/* Records the result of a run. To be called after yk_saving_advance. */
void yk_scheduler_collect(struct yk_control *control);
