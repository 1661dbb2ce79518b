/* desk_options.h - the options of a desk, for "yoke add" and "yoke change". */
#pragma once

#include "core/site/peers.h"
#include "setup/draft.h"

/* Applies --computers and --hotkey to the input node of a desk. */
bool yk_desk_draft(struct yk_draft *input, const struct yk_options *options,
                   struct yk_refusal *why);
/* Warns of each listed computer that the site does not know. */
void yk_desk_warn_unknown(const struct yk_draft *input, const struct yk_peers *peers);
