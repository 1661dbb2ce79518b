/* topology.h - the graph of pairings: producers and the consumers that show them. */
#pragma once

#include <stdio.h>

#include "snooper/snoop.h"

/* The peers in order: each producer followed by its consumers, then the consumers whose producer
 * is unknown, then the unpaired ones; each group sorted by id. */
struct yk_topology {
    const struct yk_snoop *snoop;
    const struct yk_peer **peers;
    size_t count;
    yk_time now;
};

/* Fills `topology`; yk_topology_fini frees it. Returns false when there is no memory. The
 * observer must not change in between. */
bool yk_topology_init(struct yk_topology *topology, const struct yk_snoop *snoop, yk_time now);
void yk_topology_fini(struct yk_topology *topology);

/* Returns the producer of the peer's group: itself, or the one it is paired with; empty when it
 * is unpaired. */
const struct yk_id *yk_topology_group(const struct yk_peer *peer);
/* True when peer `i` is the first of the consumers of a producer that is not in the list. */
bool yk_topology_is_orphan(const struct yk_topology *topology, size_t i);

#define YK_MARKS_MAX (YK_ID_MAX + 64)
/* Writes what a node's state and fault do not show, such as "TV off, fallback logo"; may be "". */
void yk_topology_marks(char out[YK_MARKS_MAX], const struct yk_condition *condition);

void yk_topology_text(const struct yk_topology *topology, FILE *out);
/* Writes one JSON object on one line. */
void yk_topology_json(const struct yk_topology *topology, FILE *out);
/* Writes the graph in the language of graphviz. */
void yk_topology_dot(const struct yk_topology *topology, FILE *out);
