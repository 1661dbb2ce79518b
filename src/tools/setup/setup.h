/* setup.h - the verbs that find, make, change and remove the nodes of this host. */
#pragma once

#include "command/options.h"

/* Runs `yoke add` and returns its exit status. It needs the drivers, so it is a program of its
 * own. */
int yk_add(const struct yk_options *options);
/* The same for `yoke add --csv`, `yoke change`, `yoke replace` and `yoke scan`. */
int yk_import(const struct yk_options *options);
int yk_change(const struct yk_options *options);
int yk_replace(const struct yk_options *options);
int yk_scan(const struct yk_options *options);

extern const struct yk_verb yk_verb_remove;
