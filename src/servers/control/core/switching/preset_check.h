/* preset_check.h - which part of a preset would work, and why the rest would not.
 *
 * Only obstacles that last until somebody edits something count. Locks, outages and what the
 * screens show now do not. */
#pragma once

#include "control/core/switching/switch.h"

#define YK_CHECK_SOURCE ((json_int_t)1 << YK_SETTING_END) /* beside the bits of the settings */

struct yk_preset_check {
    struct yk_switch *plan; /* NULL: there are no lines, or they contradict each other */
    json_t *flaw;           /* a string with the first thing that it cannot do; NULL: none */
};

struct yk_preset_check yk_preset_check(struct yk_rights rights, const json_t *preset);
/* The same for lines, as yk_preset_run_lines returns them. */
struct yk_preset_check yk_lines_check(struct yk_rights rights, const json_t *lines);
void yk_preset_check_free(struct yk_preset_check check);

/* Returns the new object {SCREEN: bits}, with a bit for the source and for each setting that the
 * screen would get; NULL without a plan. A line for something that is gone has no bits. */
json_t *yk_preset_check_screens(struct yk_preset_check check);
