/* successor.h - recognizes an appliance that was replaced in the control server. Its agent keeps
 * running, and nothing on the wire says so except that its name has been given to another node. */
#pragma once

#include "core/site/peers.h"

/* Returns the working node that has been given the name of `peer`, whose appliance is offline; NULL
 * if there is none. This is only a hint, because screens in different rooms may share a name. */
const struct yk_peer *yk_successor_of(const struct yk_peers *peers, const struct yk_peer *peer);
