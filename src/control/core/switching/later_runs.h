/* later_runs.h - keeps scheduled runs that are due together, as after an outage, from switching a
 * screen back and forth: a run leaves out what a later one will change again.
 *
 * `later` is {SCREEN: {MEMBER: value}}, for "source", "previous" and the keys of settings. */
#pragma once

#include "control/core/switching/switch.h"

#define YK_LATER_RUN "later-run" /* the reason of a line that is skipped for this */

/* Adds the open lines of a run that is still to come. */
void yk_later_add(json_t *later, const struct yk_switch *run);
/* Decides the open lines, or their keys, for which `later` has another value; it may be NULL. */
void yk_later_skip(struct yk_switch *run, const json_t *later);
