/* later_runs.h - keeps scheduled runs that are due together, as after an outage, from switching a
 * screen back and forth: a run leaves out what a later one changes again.
 *
 * Each run has a position, which is higher for a later run. `later` is {SCREEN: {MEMBER: [the last
 * value, its position, the last position of any other value]}}, for "source", "previous" and the
 * keys of settings. Its size does not depend on the number of runs. */
#pragma once

#include "control/core/switching/switch.h"

#define YK_LATER_RUN "later-run" /* the reason of a line that is skipped for this */
#define YK_DEFERRED "deferred"   /* and of one that somebody has delayed or skipped */

/* Adds the open lines of a run, except those of its `left_out` screens. Runs may be added in any
 * order. One that `has_run` counts against the earlier runs that were delayed past it, except on
 * the `pending` screens, {SCREEN: true}, for which its own delayed part is due. */
void yk_later_add(json_t *later, const struct yk_switch *run, json_int_t position, bool has_run,
                  const json_t *pending);
/* Skips the lines of the screens in `deferred`, which is {SCREEN: the reason as a sentence} or NULL. */
void yk_later_defer(struct yk_switch *run, const json_t *deferred);
/* Decides the open lines, or their keys, for which `later` has another value after `position`.
 * `later` may be NULL. */
void yk_later_skip(struct yk_switch *run, const json_t *later, json_int_t position);
/* True when a run after `position` gives the line's screen another TV channel. A run that is over
 * counts only if the tuner has its channel. */
bool yk_later_takes_over(const json_t *later, const struct yk_switch_line *line, json_t *channel,
                         json_int_t position);
