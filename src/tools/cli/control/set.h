/* set.h - `yoke set` through the control server, for a user who cannot read the site key. */
#pragma once

#include "cli/set_words.h"

/* Changes the settings, or shows them if `words` has none. Prints the results, with --json in the
 * form of `yoke set`, and returns the exit status. */
int yk_control_set(const struct yk_set_words *words, const struct yk_options *options);
