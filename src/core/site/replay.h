/* replay.h - the highest sequence number accepted per sender, to drop frames that are repeated
 * (docs/protocol.md#replay). */
#pragma once

#include "core/site/lru_table.h"
#include "core/wire/auth.h"
#include "core/wire/protocol.h"

struct yk_replay {
    struct yk_table table;
};

size_t yk_replay_memory(uint32_t tracked);
void yk_replay_init(struct yk_replay *replay, void *memory, uint32_t tracked, uint64_t hash_seed);

/* Protects this sender from eviction when the table is full; "none" protects no sender. */
void yk_replay_pin(struct yk_replay *replay, const struct yk_id *origin);

/* Gives YK_DROP_NONE and records the number if it is higher than the last one accepted; YK_DROP_DUP
 * for exactly the frame that was accepted last; YK_DROP_STALE for any other frame. If the table is
 * full, the sender whose last accepted frame is oldest is removed. */
YK_MUST_USE enum yk_drop yk_replay_check(struct yk_replay *replay, const struct yk_id *origin,
                                         uint64_t seq, const struct yk_digest *digest, yk_time now);

/* Removes the senders whose number is higher. Only an operator may decide that. */
void yk_replay_forget_above(struct yk_replay *replay, uint64_t seq);

/* Removes at most `most` senders without an accepted frame for YK_PEER_FORGET. Gives the time of
 * the next call that is needed. */
yk_time yk_replay_expire(struct yk_replay *replay, yk_time now, unsigned most);
