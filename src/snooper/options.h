/* options.h - checks which options of `yoke snoop` were given together. */
#pragma once

#include "command/options.h"

bool yk_snoop_options_check(const struct yk_options *options, struct yk_refusal *why);
