/* own_size.h - when a desktop or capture card is sent at its own size. */
#pragma once

#include "setup/draft.h"

/* True for a desktop or capture card. Accepts NULL. */
bool yk_source_is_recorded(const struct yk_source_kind *kind);
/* True if this host has the node ID-input. */
bool yk_source_is_computer(const struct yk_draft *draft);
/* Call this after "--size" has been applied: only a desk's computer keeps its own size. */
void yk_source_update_own_size(const struct yk_draft *draft, const struct yk_options *options);
/* Has a desktop or capture card without a fixed size sent at its own size. */
void yk_source_use_own_size(const struct yk_draft *draft);
/* Plans what a source of this host needs when it becomes a computer, or stops being one. Only a
 * desktop or capture card with the size "auto" changes; it is restarted unless `no_service`. */
void yk_source_plan_computer(struct yk_plan *plan, const char *id, bool is_computer,
                             bool no_service);
/* Mentions "--size auto" if a new source would gain from it. */
void yk_source_suggest_auto(const struct yk_draft *draft);
