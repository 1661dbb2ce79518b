/* pair.h - runs a request (request.h) for each consumer of a command line, with the socket and the
 * clock. */
#pragma once

#include "command/options.h"

/* Returns the exit status. */
int yk_pair_run(const struct yk_options *options, enum yk_op op);
