/* setup.h - the verbs that make a node on this host, and remove one. */
#pragma once

#include "command/options.h"

/* Runs `yoke add` and returns its exit status. It needs the drivers, so it is a program of its
 * own. */
int yk_add(const struct yk_options *options);

extern const struct yk_verb yk_verb_remove;
