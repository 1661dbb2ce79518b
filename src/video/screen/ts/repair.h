/* repair.h - restores the lost datagrams of yoke's encoder from its repair datagrams, and drops
 * duplicates. A datagram that continues the stream is passed on at once. After a gap, datagrams
 * wait for the repair data of their block. Streams without repair data go to reorder.h. */
#pragma once

#include "media/erasure.h"
#include "screen/ts/reorder.h"

#define YK_REPAIR_SLOTS 128            /* datagrams that are remembered */
#define YK_REPAIR_MEMORY (250 * YK_MS) /* and for how long before the last block */
#define YK_REPAIR_WAIT (YK_BLOCK_TIME + 40 * YK_MS)
#define YK_REPAIR_TIMEOUT (2 * YK_SECOND) /* without repair data, until none is expected */

struct yk_kept_datagram {
    yk_time at;
    uint32_t checksum;
    uint16_t size;
    bool is_held; /* not passed on yet */
    uint8_t bytes[YK_MEDIA_SIZE];
};

struct yk_repair {
    struct yk_reorder *reorder; /* its sink is ours, too */
    yk_time active_until;
    uint64_t repaired; /* transport stream packets; the caller clears this */
    bool has_failed;   /* a block could not be repaired; likewise */

    yk_time last_block_at; /* the first arrival of the last finished block */
    uint64_t count;        /* of all kept datagrams; `kept` has the newest */
    size_t held_count;
    struct yk_block block; /* of the last repair datagram */
    bool is_block_open;    /* it misses datagrams, and more repair data may come */
    struct yk_symbols symbols;
    struct yk_kept_datagram kept[YK_REPAIR_SLOTS];
};

void yk_repair_init(struct yk_repair *repair, struct yk_reorder *reorder);
/* Handles any datagram that is not RTP. */
void yk_repair_handle(struct yk_repair *repair, struct yk_slice datagram, yk_time now);
/* Passes on datagrams that have waited long enough. */
void yk_repair_expire(struct yk_repair *repair, yk_time now);
