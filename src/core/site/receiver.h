/* receiver.h - accepts a datagram or gives the reason to drop it (docs/protocol.md#admission). All
 * received datagrams pass through here. */
#pragma once

#include "core/site/replay.h"
#include "core/wire/frame.h"

/* The wall clock: a reading, and the monotonic time at which it was taken. */
struct yk_wall {
    int64_t unix_ns;
    yk_time at;
};
/* The wall clock at `now` in Unix nanoseconds; never negative. */
uint64_t yk_wall_at(const struct yk_wall *wall, yk_time now);

struct yk_receiver {
    const struct yk_auth *auth; /* borrowed */
    struct yk_wall wall;
    /* the limit for numbers from the future starts at this or at the clock, whichever
     * is higher; 0 for tools */
    uint64_t seq_floor;
    enum yk_path path;
    struct yk_replay replay;
    /* a counter for each enum yk_drop since init; YK_DROP_NONE counts accepted frames */
    uint64_t drops[YK_DROP_END];
    yk_time last_at[YK_DROP_END]; /* when the last one of each was received; 0: none was */
    const struct yk_key *signer;  /* the key of the last accepted frame; NULL in open mode */
    struct yk_decoder decoder;
};

/* True when the whole frame was read and its signature verifies: it was accepted, or it
 * is stale or a duplicate. */
static inline bool yk_drop_is_verified(enum yk_drop drop)
{
    return drop == YK_DROP_NONE || drop == YK_DROP_STALE || drop == YK_DROP_DUP;
}

/* Fingerprint of the key that signed the last accepted frame, YK_FINGERPRINT_SIZE
 * bytes; "" in open mode. */
const char *yk_receiver_signer(const struct yk_receiver *rx);

/* The number of bytes that yk_receiver_init needs for `tracked` nodes. */
size_t yk_receiver_memory(uint32_t tracked);
/* `memory` must be zeroed, aligned for max_align_t and outlive the receiver. */
void yk_receiver_init(struct yk_receiver *rx, void *memory, uint32_t tracked,
                      const struct yk_auth *auth, struct yk_wall wall, uint64_t hash_seed);

/* True when a sequence number is too far ahead of our clock to be accepted
 * (docs/protocol.md#clocks). */
bool yk_receiver_is_ahead(const struct yk_receiver *rx, uint64_t seq, yk_time now);

/* True for a valid and correctly signed frame, however old. Counts and records nothing. */
YK_MUST_USE bool yk_receiver_verify(struct yk_receiver *rx, struct yk_slice raw,
                                    struct yk_frame *frame);

/* Checks a datagram and counts the result in `drops`. Gives YK_DROP_NONE and fills `frame`, or
 * gives the reason for the drop. Only an accepted frame raises the highest sequence number known of
 * its sender. `frame` is valid until the next call. */
YK_MUST_USE enum yk_drop yk_receiver_admit(struct yk_receiver *rx, struct yk_slice raw, yk_time now,
                                           struct yk_frame *frame);
