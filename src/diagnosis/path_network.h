/* path_network.h - the checks of a path that concern other networks. */
#pragma once

#include "diagnosis/path_walk.h"

/* Fails, under this name, if the node's whole network is out of reach. */
bool yk_walk_relayed(struct yk_walk *walk, const struct yk_peer *peer, const char *name);
/* Whether the producer's stream can reach the consumer. Adds no check within one network. */
bool yk_walk_reach(struct yk_walk *walk);
