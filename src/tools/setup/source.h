/* source.h - the options of a source, for "yoke add" and "yoke change". */
#pragma once

#include "setup/draft.h"

/* Fills in the draft's "media", "driver.source" and the members that describe it. If it has to
 * prompt for the input, it prompts for those too. */
bool yk_source_draft(struct yk_draft *draft, const struct yk_options *options,
                     struct yk_refusal *why);
/* For a computer: gives it low delay when it gets sound, unless an option declines that. */
void yk_source_use_low_delay(const struct yk_draft *draft, const struct yk_options *options);
/* Returns the kind of the input before a change; NULL: there was none. */
const struct yk_source_kind *yk_source_before(const struct yk_draft *draft);
/* Shortens the URL and says so, because the output of a dry run ends up in logs and bug reports. */
void yk_source_redact_url(json_t *driver);
/* Returns the folder of this path that the agent's unit or its fence hides; NULL: none. */
const char *yk_hidden_folder(const char *path);
/* Prints what to do next if the node has just become a Laptop source. */
void yk_source_explain_presenting(const struct yk_draft *draft);
