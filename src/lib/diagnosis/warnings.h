/* warnings.h - the warnings of a node: those that it announces, and tuner-standby, which a screen
 * that is on shares with the source that it shows. No I/O, no clock. */
#pragma once

#include "core/site/peers.h"

/* `peer` may be NULL. */
yk_faults yk_warnings_of(const struct yk_peers *peers, const struct yk_peer *peer);
