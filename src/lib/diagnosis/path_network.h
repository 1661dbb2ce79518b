/* path_network.h - the checks of a path that concern other networks. */
#pragma once

#include "diagnosis/path_walk.h"

/* Fails, under this name, if the node's whole network is out of reach. For any other silent node,
 * including an unknown one (NULL), it adds the causes that only a relay can check. */
bool yk_walk_relayed(struct yk_walk *walk, const struct yk_peer *peer, const char *name);
/* Fails if other networks ignore the node because of its clock. */
bool yk_walk_relayed_clock(struct yk_walk *walk);
/* Whether the producer's stream can reach the consumer. Adds no check within one network. */
bool yk_walk_reach(struct yk_walk *walk);
