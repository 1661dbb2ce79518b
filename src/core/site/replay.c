#include "core/site/replay.h"

#include <string.h>

struct yk_seen {
    struct yk_entry entry; /* entry.id is the sender's id */
    uint64_t seq;
    struct yk_digest digest; /* of the frame with this number */
    yk_time received;
};

size_t yk_replay_memory(uint32_t tracked)
{
    return yk_table_memory(tracked, sizeof(struct yk_seen));
}

void yk_replay_init(struct yk_replay *replay, void *memory, uint32_t tracked, uint64_t hash_seed)
{
    yk_table_init(&replay->table, memory, tracked, sizeof(struct yk_seen), hash_seed);
}

void yk_replay_pin(struct yk_replay *replay, const struct yk_id *origin)
{
    yk_table_pin(&replay->table, origin);
}

static struct yk_seen *add(struct yk_replay *replay, const struct yk_id *origin)
{
    if (replay->table.count == replay->table.capacity) {
        yk_table_remove(&replay->table, yk_table_eviction_candidate(&replay->table));
    }
    return yk_table_add(&replay->table, origin);
}

enum yk_drop yk_replay_check(struct yk_replay *replay, const struct yk_id *origin, uint64_t seq,
                             const struct yk_digest *digest, yk_time now)
{
    struct yk_seen *seen = yk_table_find(&replay->table, origin);

    if (seen == NULL) {
        seen = add(replay, origin);
    } else if (seq > seen->seq) {
        yk_table_touch(&replay->table, seen);
    } else {
        /* The record is not made newer: anybody can send a copy, and copies must not
         * protect it from removal. */
        bool same = seq == seen->seq &&
                    memcmp(digest->bytes, seen->digest.bytes, sizeof(digest->bytes)) == 0;

        return same ? YK_DROP_DUP : YK_DROP_STALE;
    }
    seen->seq = seq;
    seen->digest = *digest;
    seen->received = now;
    return YK_DROP_NONE;
}

void yk_replay_forget_above(struct yk_replay *replay, uint64_t seq)
{
    for (struct yk_seen *seen = yk_table_oldest(&replay->table), *next; seen != NULL; seen = next) {
        next = yk_table_next(&replay->table, seen);
        if (seen->seq > seq) {
            yk_table_remove(&replay->table, seen);
        }
    }
}

yk_time yk_replay_expire(struct yk_replay *replay, yk_time now, unsigned most)
{
    struct yk_seen *seen = yk_table_oldest(&replay->table);

    for (; seen != NULL && now >= seen->received + YK_PEER_FORGET && most > 0; most--) {
        yk_table_remove(&replay->table, seen);
        seen = yk_table_oldest(&replay->table);
    }
    return seen == NULL ? YK_TIME_NEVER : seen->received + YK_PEER_FORGET;
}
