#include "media/packer.h"

#include <assert.h>
#include <string.h>

/* With one repair datagram per frame, 1 % loss would still damage a frame every four seconds. */
#define REPAIRS_WANTED 2
#define URGENT_BLOCK_TIME (25 * YK_MS)
#define URGENT_REPAIRS 3 /* more blocks per second must not mean more that fail */

static size_t affordable_repairs(const struct yk_packer *packer)
{
    return packer->credit / yk_repair_size(&packer->block);
}

/* Sends the minimum even without credit, which matters below 500 kbit/s and for urgent blocks. */
static void close_block(struct yk_packer *packer)
{
    struct yk_block *block = &packer->block;
    size_t size = yk_repair_size(block), count = affordable_repairs(packer);
    size_t least = packer->is_urgent ? URGENT_REPAIRS : 1;
    struct yk_repair_datagram repair;
    uint8_t datagram[YK_REPAIR_SIZE];

    count = count < least ? least : count > YK_BLOCK_REPAIRS_MAX ? YK_BLOCK_REPAIRS_MAX : count;
    block->repair_count = (uint8_t)count;
    yk_erasure_encode(block, &packer->symbols);
    repair.block = *block;
    for (repair.index = 0; repair.index < block->repair_count; repair.index++) {
        memcpy(repair.symbol, packer->symbols.bytes[block->media_count + repair.index],
               YK_SYMBOL_SIZE(block->packets));
        yk_repair_write(datagram, &repair);
        packer->send(packer->context, (struct yk_slice){datagram, size});
    }
    packer->credit = packer->credit < size ? 0 : packer->credit % size;
    packer->opened_at = 0;
    *block = (struct yk_block){0};
}

/* Sends the first `size` bytes of the datagram, and keeps the rest. */
static void send_media(struct yk_packer *packer, size_t size)
{
    struct yk_slice datagram = {packer->datagram, size};
    struct yk_block *block = &packer->block;

    assert(size > 0 && size <= packer->size && block->media_count < YK_BLOCK_MEDIA_MAX);
    packer->send(packer->context, datagram);
    yk_symbol_pack(packer->symbols.bytes[block->media_count], datagram);
    block->checksums[block->media_count++] = yk_erasure_checksum(datagram);
    if (size / YK_TS_SIZE > block->packets) {
        block->packets = (uint8_t)(size / YK_TS_SIZE);
    }
    packer->credit += size * YK_REPAIR_PERCENT / 100;
    packer->size -= size;
    memmove(packer->datagram, packer->datagram + size, packer->size);
    if (block->media_count == YK_BLOCK_MEDIA_MAX) {
        close_block(packer);
    }
}

void yk_packer_add(struct yk_packer *packer, const uint8_t packet[YK_TS_SIZE])
{
    if (packer->size == YK_MEDIA_SIZE) {
        send_media(packer, packer->size);
    }
    memcpy(packer->datagram + packer->size, packet, YK_TS_SIZE);
    packer->size += YK_TS_SIZE;
}

void yk_packer_end_datagram(struct yk_packer *packer)
{
    if (packer->size > 0) {
        send_media(packer, packer->size);
    }
}

/* `next_at` is when the next chance to close the block is expected. */
static void flush(struct yk_packer *packer, yk_time now, yk_time next_at)
{
    yk_packer_end_datagram(packer);
    if (packer->block.media_count == 0) {
        return;
    }
    if (packer->opened_at == 0) {
        packer->opened_at = now;
    }
    if (next_at - packer->opened_at > YK_BLOCK_TIME ||
        (packer->is_urgent && now - packer->opened_at > URGENT_BLOCK_TIME)) {
        close_block(packer);
    }
}

void yk_packer_flush(struct yk_packer *packer, yk_time now)
{
    flush(packer, now, now);
}

void yk_packer_end_frame(struct yk_packer *packer, struct yk_marker marker, yk_time now)
{
    uint8_t packet[YK_TS_SIZE];

    /* A marker shares its datagram with a video packet, whose counter shows where it belongs. */
    if (packer->size == YK_MEDIA_SIZE) {
        send_media(packer, YK_MEDIA_SIZE - YK_TS_SIZE);
    }
    yk_marker_write(packet, marker);
    yk_packer_add(packer, packet);
    flush(packer, now, now + (now - packer->frame_at));
    if (packer->block.media_count > 0 && affordable_repairs(packer) >= REPAIRS_WANTED) {
        close_block(packer);
    }
    packer->frame_at = now;
}
