/* filter.h - decides which nodes of a process receive a datagram (ADR 47). The first node receives
 * all of them; each other node receives only what it acts on, and looks up the role and kind of
 * all other nodes here. No I/O, no clock. */
#pragma once

#include "core/node/node.h"
#include "core/site/peers.h"
#include "core/site/receiver.h"

#define YK_FILTER_CLOCK_PEERS 7 /* enough for a median that three wrong clocks cannot move */

/* The last announcement of a node. */
struct yk_announced {
    struct yk_entry entry;
    struct yk_node_type type;
    struct yk_id paired, showing; /* the sources that a consumer uses */
    yk_time at;
    struct yk_address from;
    size_t size; /* 0: not a producer's, or too late to deliver */
    uint8_t bytes[YK_FRAME_MAX];
};

struct yk_filter {
    struct yk_table announced;
    /* The current datagram, decoded once for all nodes. */
    struct yk_decoder decoder;
    struct yk_frame frame;
    bool is_accepted;                     /* false: stale or a duplicate */
    bool has_new_type;                    /* an announcement changes its sender's role or kind */
    struct yk_id target;                  /* the node that an intent or an event is about */
    struct yk_id was_paired, was_showing; /* in the sender's previous announcement */
    struct yk_announced producer;         /* of an intent; size 0: no recent announcement */
};

/* What the filter needs to know about a node. */
struct yk_filter_node {
    void *owner;
    enum yk_role role;
    bool is_comparing_clocks;     /* it listens before it chooses its sequence numbers */
    const struct yk_peers *peers; /* the node's own table */
    struct yk_id id;
    /* The producers that a consumer follows. The filter sets `requested`, from the last intent. */
    struct yk_id source, fallback, requested;
};

size_t yk_filter_memory(uint32_t tracked);
/* `memory` must be zeroed, aligned for max_align_t and outlive the filter. */
void yk_filter_init(struct yk_filter *filter, void *memory, uint32_t tracked, uint64_t hash_seed);
/* For the options of each node behind the filter. */
struct yk_directory yk_filter_directory(const struct yk_filter *filter);
/* Call when the node's pairing or settings may have changed. */
void yk_filter_follow(struct yk_filter_node *node, const struct yk_node_view *view);
/* Call when the keys change: the stored announcements may no longer verify. */
void yk_filter_forget_frames(struct yk_filter *filter);

/* `drop` is the first node's verdict on `bytes`, which must stay valid until the next call. False
 * when no other node needs the datagram. */
bool yk_filter_read(struct yk_filter *filter, struct yk_slice bytes, struct yk_address from,
                    enum yk_drop drop, yk_time now);
bool yk_filter_passes(const struct yk_filter *filter, const struct yk_filter_node *node);
/* Call for each node that the datagram passes to. If it is an intent for a new producer, returns
 * that producer's last announcement, which the node must receive first; otherwise NULL. */
const struct yk_announced *yk_filter_introduce(const struct yk_filter *filter,
                                               struct yk_filter_node *node);
