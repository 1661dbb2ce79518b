/* site_check.h - `yoke why` without a node: which nodes are faulty, and which do not hear this
 * host. */
#pragma once

#include "cli/local.h"
#include "cli/transmit.h"

/* Prints what needs attention, and a summary. Returns the exit status. */
int yk_site_check(struct yk_transmitter *transmitter, struct yk_local *local,
                  const struct yk_options *options);
