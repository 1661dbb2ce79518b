/* preset_check.h - which part of a preset would work now, and why the rest would not.
 *
 * Only obstacles that last until somebody edits something count. Locks and outages do not. */
#pragma once

#include "control/core/model/rights.h"

/* Returns a new string with the first thing that the preset cannot do for `account`; NULL: there is
 * none. Unless `work` is NULL, it gets {SCREEN: bits}, with a bit for the source and for each setting
 * that the screen would get. A line for something that is gone has an entry without bits. */
json_t *yk_preset_check(struct yk_control *control, const char *name, const char *account,
                        json_t *work);
/* The same for lines, as yk_preset_run_lines returns them. If they contradict each other, `work`
 * stays empty. */
json_t *yk_lines_check(struct yk_rights rights, const json_t *lines, json_t *work);
