/* power.h - the options --power and --input: the display control of a screen. */
#pragma once

#include "setup/draft.h"

/* Sets "display" in the draft, if the options ask for it. Queries the display without switching it,
 * and reads the password from standard input if a projector requires one. */
bool yk_power_draft(struct yk_draft *draft, const struct yk_options *options,
                    struct yk_refusal *why);
/* Appends the step that stores the projector's password, if there is one. */
void yk_power_plan(struct yk_plan *plan, const struct yk_draft *draft);
/* Appends the steps that remove the node's password files, except one that `display` names. */
void yk_power_plan_removal(struct yk_plan *plan, const char *id, const json_t *display);
