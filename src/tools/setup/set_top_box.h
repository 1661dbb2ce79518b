/* set_top_box.h - the option --tuner. */
#pragma once

#include "setup/draft.h"

/* Sets or removes the member "tuner". A DirecTV receiver has to respond, and is then identified. */
bool yk_set_top_box_draft(struct yk_draft *draft, const struct yk_options *options,
                          struct yk_refusal *why);
