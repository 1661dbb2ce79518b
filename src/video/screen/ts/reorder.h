/* reorder.h - drops duplicated datagrams and restores their order: by sequence number for RTP, by
 * continuity counters for plain UDP. A datagram that arrives in order is passed on at once. */
#pragma once

#include "screen/ts/pids.h"
#include "screen/ts/rtp.h"

#define YK_REORDER_SLOTS 128    /* datagrams that can wait for a missing one */
#define YK_REORDER_SIZE 1500    /* larger datagrams never wait */
#define YK_REORDER_HISTORY 1024 /* datagrams that are remembered */
#define YK_REORDER_WAIT (30 * YK_MS)
#define YK_REORDER_WAIT_MAX (200 * YK_MS) /* for slow streams, and once a datagram came too late */

struct yk_held_datagram {
    yk_time at;
    uint16_t sequence, size;
    uint8_t bytes[YK_REORDER_SIZE];
};

struct yk_seen_datagram {
    uint64_t hash;
    yk_time at;
    uint16_t sequence;
};

struct yk_reorder {
    struct yk_ts_sink sink;
    const struct yk_pids *pids;       /* updated by the sink */
    const struct yk_framing *framing; /* likewise */

    bool is_rtp;
    uint32_t source;
    uint8_t type;
    uint16_t next; /* the expected sequence number */
    bool saw_late;
    yk_time accepted_at;

    /* Plain UDP. */
    size_t arrivals;
    yk_time duplicate_at;
    unsigned failures; /* consecutive waits that repaired nothing */
    yk_time failed_at;

    struct yk_seen_datagram seen[YK_REORDER_HISTORY];
    size_t count;
    struct yk_held_datagram held[YK_REORDER_SLOTS];
};

void yk_reorder_init(struct yk_reorder *reorder, const struct yk_pids *pids,
                     const struct yk_framing *framing, struct yk_ts_sink sink);
void yk_reorder_rtp(struct yk_reorder *reorder, const struct yk_rtp *rtp, yk_time now);
void yk_reorder_plain(struct yk_reorder *reorder, struct yk_slice datagram, yk_time now);
/* True when the continuity counters of a datagram follow those that were passed on. */
bool yk_reorder_continues(const struct yk_reorder *reorder, struct yk_slice datagram);
/* Passes on all datagrams that wait. */
void yk_reorder_flush(struct yk_reorder *reorder);
/* Passes on datagrams that have waited long enough. */
void yk_reorder_expire(struct yk_reorder *reorder, yk_time now);
