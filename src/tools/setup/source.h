/* source.h - the options of a source, for "yoke add" and "yoke change". */
#pragma once

#include "setup/draft.h"

/* Fills in the draft's "media", "driver.source" and the members that describe it. If it has to
 * prompt for the input, it prompts for those too. */
bool yk_source_draft(struct yk_draft *draft, const struct yk_options *options,
                     struct yk_refusal *why);
/* Has a desktop or capture card without a fixed size sent at its own size. */
void yk_source_use_own_size(const struct yk_draft *draft);
/* Plans what a source of this host needs when it becomes a computer, or stops being one. Only a
 * desktop or capture card with the size "auto" changes; it is restarted unless `no_service`. */
void yk_source_plan_computer(struct yk_plan *plan, const char *id, bool is_computer,
                             bool no_service);
/* Mentions "--size auto" if a new source would gain from it. */
void yk_source_suggest_auto(const struct yk_draft *draft);
/* Returns the kind of the input before a change; NULL: there was none. */
const struct yk_source_kind *yk_source_before(const struct yk_draft *draft);
/* Shortens the URL and says so, because the output of a dry run ends up in logs and bug reports. */
void yk_source_redact_url(json_t *driver);
