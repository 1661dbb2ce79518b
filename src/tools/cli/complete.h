/* complete.h - completes a command line of yoke for the shells. */
#pragma once

#include "command/options.h"

/* `words` are a command line without "yoke"; the last word is unfinished. Prints each possible
 * completion of it on a line. Returns the exit status. */
int yk_complete(const struct yk_verb *const *verbs, size_t verb_count, char *const *words,
                size_t count);
