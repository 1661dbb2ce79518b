/* source.h - the options of "yoke add source". */
#pragma once

#include "setup/draft.h"

/* Fills in the draft's "media", "driver.source" and the members that describe it. If it has to
 * prompt for the input, it prompts for those too. */
bool yk_source_draft(struct yk_draft *draft, const struct yk_options *options,
                     struct yk_refusal *why);
