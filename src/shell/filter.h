/* filter.h - decides which nodes of a process receive a datagram (ADR 47). The first node receives
 * all of them; each other node receives only what it acts on. To a core, the rest is packet loss.
 * No I/O, no clock. */
#pragma once

#include "core/site/peers.h"
#include "core/site/receiver.h"

/* One datagram, decoded once for all nodes. */
struct yk_filter {
    struct yk_decoder decoder;
    struct yk_frame frame;
    bool is_accepted;    /* false: stale or a duplicate */
    struct yk_id target; /* the node that an intent or a `set` event is for */
};

/* What the filter needs to know about a node. */
struct yk_filter_node {
    struct yk_id id;
    enum yk_role role;
    bool is_comparing_clocks;     /* it listens before it chooses its sequence numbers */
    struct yk_id source;          /* the producer that a consumer is paired with */
    const struct yk_peers *peers; /* the node's own table */
};

/* `drop` is the first node's verdict on `bytes`, which must stay valid while the filter is used.
 * False when no other node needs the datagram. */
bool yk_filter_read(struct yk_filter *filter, struct yk_slice bytes, enum yk_drop drop);
bool yk_filter_passes(const struct yk_filter *filter, const struct yk_filter_node *node);
