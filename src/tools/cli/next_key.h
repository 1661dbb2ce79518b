/* next_key.h - `yoke why --next-key`: verifies round 1 of a key rotation, after which every node
 * must accept frames that are signed with the next key. */
#pragma once

#include "cli/local.h"
#include "cli/transmit.h"

/* Prints the nodes that do not, or cannot be checked. Returns the exit status. */
int yk_next_key_check(struct yk_transmitter *transmitter, struct yk_local *local, bool json);
