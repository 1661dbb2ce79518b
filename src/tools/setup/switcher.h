/* switcher.h - drafts the screens and sources of a switcher (driver `command`). */
#pragma once

#include "core/site/peers.h"
#include "setup/draft.h"

/* For new and existing nodes. A screen gets the program of the switcher's other screens. */
bool yk_switcher_draft_screen(struct yk_draft *draft, const struct yk_options *options,
                              struct yk_refusal *why);
bool yk_switcher_draft_source(struct yk_draft *draft, const struct yk_options *options,
                              struct yk_refusal *why);
/* Refuses a draft that conflicts with another node of its switcher. True for other drafts. */
bool yk_switcher_check_site(const struct yk_draft *draft, const struct yk_peers *peers,
                            struct yk_refusal *why);
/* Appends the steps that give the draft's program to the other screens of its switcher. False if
 * they have it already. */
bool yk_switcher_plan_program(struct yk_plan *plan, const struct yk_draft *draft);
