#include "media/inband.h"

#include <assert.h>
#include <string.h>

#define SYNC_BYTE 0x47
#define HEADER_SIZE 4
#define PAYLOAD_SIZE (YK_TS_SIZE - HEADER_SIZE)
#define CHECKSUM_SIZE 4
#define MAGIC "yoke"
#define MAGIC_SIZE (sizeof MAGIC - 1)

enum type { TYPE_MARKER = 1, TYPE_REPAIR };
enum marker_flag { FLAG_WHOLE_FRAMES = 1, FLAG_KEY_FRAMES = 2, FLAG_OWN_SHAPE = 4 };

/* Offsets in the payload. */
enum { AT_TYPE = MAGIC_SIZE };
enum { AT_FLAGS = AT_TYPE + 1, AT_HOLD };
enum { AT_MEDIA_COUNT = AT_TYPE + 1, AT_REPAIR_COUNT, AT_INDEX, AT_PACKETS, AT_CHECKSUMS };

#define REPAIR_PAYLOAD_MAX (YK_REPAIR_SIZE / YK_TS_SIZE * PAYLOAD_SIZE)
_Static_assert(AT_CHECKSUMS + CHECKSUM_SIZE * YK_BLOCK_MEDIA_MAX + YK_SYMBOL_MAX <=
                   REPAIR_PAYLOAD_MAX,
               "the largest block fits into a repair datagram");

static const uint8_t null_header[HEADER_SIZE] = {SYNC_BYTE, 0x1f, 0xff, 0x10};

/* The continuity counter of a null packet is undefined. */
static bool is_null_packet(const uint8_t *packet)
{
    return memcmp(packet, null_header, 3) == 0 && (packet[3] & 0xf0) == null_header[3];
}

static bool has_type(const uint8_t *packet, enum type type)
{
    return is_null_packet(packet) && memcmp(packet + HEADER_SIZE, MAGIC, MAGIC_SIZE) == 0 &&
           packet[HEADER_SIZE + AT_TYPE] == type;
}

static void start_payload(uint8_t *payload, size_t size, enum type type)
{
    memset(payload, 0xff, size);
    memcpy(payload, MAGIC, MAGIC_SIZE);
    payload[AT_TYPE] = (uint8_t)type;
}

/* ---- markers */

void yk_marker_write(uint8_t packet[YK_TS_SIZE], struct yk_marker marker)
{
    uint8_t *payload = packet + HEADER_SIZE;

    memcpy(packet, null_header, HEADER_SIZE);
    start_payload(payload, PAYLOAD_SIZE, TYPE_MARKER);
    payload[AT_FLAGS] = (marker.has_whole_frames ? FLAG_WHOLE_FRAMES : 0) |
                        (marker.sends_key_frames ? FLAG_KEY_FRAMES : 0) |
                        (marker.has_own_shape ? FLAG_OWN_SHAPE : 0);
    payload[AT_HOLD] = (uint8_t)(marker.hold_ms >> 8);
    payload[AT_HOLD + 1] = (uint8_t)marker.hold_ms;
}

bool yk_marker_read(struct yk_marker *marker, const uint8_t packet[YK_TS_SIZE])
{
    const uint8_t *payload = packet + HEADER_SIZE;

    if (!has_type(packet, TYPE_MARKER)) {
        return false;
    }
    marker->has_whole_frames = (payload[AT_FLAGS] & FLAG_WHOLE_FRAMES) != 0;
    marker->sends_key_frames = (payload[AT_FLAGS] & FLAG_KEY_FRAMES) != 0;
    marker->has_own_shape = (payload[AT_FLAGS] & FLAG_OWN_SHAPE) != 0;
    marker->hold_ms = (uint16_t)(payload[AT_HOLD] << 8 | payload[AT_HOLD + 1]);
    return true;
}

/* ---- repair datagrams */

static size_t symbol_offset(const struct yk_block *block)
{
    return AT_CHECKSUMS + (size_t)CHECKSUM_SIZE * block->media_count;
}

static bool is_valid(const struct yk_repair_datagram *repair)
{
    const struct yk_block *block = &repair->block;

    return block->media_count >= 1 && block->media_count <= YK_BLOCK_MEDIA_MAX &&
           block->repair_count <= YK_BLOCK_REPAIRS_MAX && repair->index < block->repair_count &&
           block->packets >= 1 && block->packets <= YK_MEDIA_PACKETS;
}

size_t yk_repair_size(const struct yk_block *block)
{
    size_t payload = symbol_offset(block) + YK_SYMBOL_SIZE(block->packets);

    return (payload + PAYLOAD_SIZE - 1) / PAYLOAD_SIZE * YK_TS_SIZE;
}

void yk_repair_write(uint8_t out[YK_REPAIR_SIZE], const struct yk_repair_datagram *repair)
{
    const struct yk_block *block = &repair->block;
    uint8_t payload[REPAIR_PAYLOAD_MAX];

    assert(is_valid(repair));
    start_payload(payload, sizeof payload, TYPE_REPAIR);
    payload[AT_MEDIA_COUNT] = block->media_count;
    payload[AT_REPAIR_COUNT] = block->repair_count;
    payload[AT_INDEX] = repair->index;
    payload[AT_PACKETS] = block->packets;
    for (size_t i = 0; i < (size_t)CHECKSUM_SIZE * block->media_count; i++) {
        payload[AT_CHECKSUMS + i] =
            (uint8_t)(block->checksums[i / CHECKSUM_SIZE] >> (24 - 8 * (i % CHECKSUM_SIZE)));
    }
    memcpy(payload + symbol_offset(block), repair->symbol, YK_SYMBOL_SIZE(block->packets));
    for (size_t i = 0; i < yk_repair_size(block) / YK_TS_SIZE; i++) {
        memcpy(out + i * YK_TS_SIZE, null_header, HEADER_SIZE);
        memcpy(out + i * YK_TS_SIZE + HEADER_SIZE, payload + i * PAYLOAD_SIZE, PAYLOAD_SIZE);
    }
}

bool yk_repair_read(struct yk_repair_datagram *repair, struct yk_slice datagram)
{
    struct yk_block *block = &repair->block;
    uint8_t payload[REPAIR_PAYLOAD_MAX];

    if (datagram.size < YK_TS_SIZE || !has_type(datagram.data, TYPE_REPAIR)) {
        return false;
    }
    *block = (struct yk_block){.media_count = datagram.data[HEADER_SIZE + AT_MEDIA_COUNT],
                               .repair_count = datagram.data[HEADER_SIZE + AT_REPAIR_COUNT],
                               .packets = datagram.data[HEADER_SIZE + AT_PACKETS]};
    repair->index = datagram.data[HEADER_SIZE + AT_INDEX];
    if (!is_valid(repair) || datagram.size != yk_repair_size(block)) {
        return false;
    }
    memset(payload, 0, sizeof payload);
    for (size_t i = 0; i < datagram.size / YK_TS_SIZE; i++) {
        if (!is_null_packet(datagram.data + i * YK_TS_SIZE)) {
            return false;
        }
        memcpy(payload + i * PAYLOAD_SIZE, datagram.data + i * YK_TS_SIZE + HEADER_SIZE,
               PAYLOAD_SIZE);
    }
    for (size_t i = 0; i < (size_t)CHECKSUM_SIZE * block->media_count; i++) {
        uint32_t *checksum = &block->checksums[i / CHECKSUM_SIZE];

        *checksum = *checksum << 8 | payload[AT_CHECKSUMS + i];
    }
    memcpy(repair->symbol, payload + symbol_offset(block), YK_SYMBOL_SIZE(block->packets));
    return true;
}

bool yk_block_equal(const struct yk_block *a, const struct yk_block *b)
{
    return a->media_count == b->media_count && a->repair_count == b->repair_count &&
           a->packets == b->packets &&
           memcmp(a->checksums, b->checksums, a->media_count * sizeof *a->checksums) == 0;
}

/* ---- symbols */

bool yk_is_media_datagram(struct yk_slice datagram)
{
    if (datagram.size == 0 || datagram.size > YK_MEDIA_SIZE || datagram.size % YK_TS_SIZE != 0) {
        return false;
    }
    for (size_t at = 0; at < datagram.size; at += YK_TS_SIZE) {
        if (datagram.data[at] != SYNC_BYTE) {
            return false;
        }
    }
    return true;
}

void yk_symbol_pack(uint8_t symbol[YK_SYMBOL_MAX], struct yk_slice datagram)
{
    size_t count = datagram.size / YK_TS_SIZE;

    assert(yk_is_media_datagram(datagram));
    symbol[0] = (uint8_t)count;
    for (size_t i = 0; i < count; i++) {
        memcpy(symbol + YK_SYMBOL_SIZE(i), datagram.data + i * YK_TS_SIZE + 1, YK_TS_SIZE - 1);
    }
    memset(symbol + YK_SYMBOL_SIZE(count), 0, YK_SYMBOL_MAX - YK_SYMBOL_SIZE(count));
}

size_t yk_symbol_unpack(uint8_t datagram[YK_MEDIA_SIZE], const uint8_t symbol[YK_SYMBOL_MAX])
{
    size_t count = symbol[0] <= YK_MEDIA_PACKETS ? symbol[0] : 0;

    for (size_t i = 0; i < count; i++) {
        datagram[i * YK_TS_SIZE] = SYNC_BYTE;
        memcpy(datagram + i * YK_TS_SIZE + 1, symbol + YK_SYMBOL_SIZE(i), YK_TS_SIZE - 1);
    }
    return count * YK_TS_SIZE;
}
