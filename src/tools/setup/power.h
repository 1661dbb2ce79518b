/* power.h - --power and the options that go with it: the display control of a screen. */
#pragma once

#include "setup/draft.h"

/* Sets "display" in the draft, if the options ask for it. Queries the display, and switches it
 * only for the off-and-on check. Reads a projector's password from standard input. */
bool yk_power_draft(struct yk_draft *draft, const struct yk_options *options,
                    struct yk_refusal *why);
/* Appends the step that stores the projector's password, if there is one. */
void yk_power_plan(struct yk_plan *plan, const struct yk_draft *draft);
/* Appends the steps that remove the node's password files, except one that `display` names. */
void yk_power_plan_removal(struct yk_plan *plan, const char *id, const json_t *display);
