/* census.h - counts the live and the lost nodes of each relayed network. */
#pragma once

#include "core/site/reach.h"

#define YK_CENSUS_MAX 64 /* the nodes of further networks are not counted */

struct yk_network_count {
    uint16_t network;
    uint32_t live, lost; /* both 0: the entry is free */
};

struct yk_census {
    struct yk_network_count list[YK_CENSUS_MAX];
};

/* Adds a node's count to its network's. False when the table is full. */
bool yk_census_add(struct yk_census *census, struct yk_network_count node);
/* Undoes a yk_census_add that returned true. */
void yk_census_remove(struct yk_census *census, struct yk_network_count node);
/* Both counts are 0 for an unknown network. */
struct yk_network_count yk_census_count(const struct yk_census *census, uint16_t network);
/* The sums over all relayed networks; both are 0 in a site of one network. */
struct yk_network_count yk_census_total(const struct yk_census *census);
/* True when several relayed networks have lost nodes, and none has a live one. */
bool yk_census_all_lost(const struct yk_census *census);
