/* inband.h - what yoke's encoder adds to its transport stream: frame markers and repair data
 * (docs/api/stream-format.md). Both travel in null packets, which other players ignore.
 * The readers accept any bytes. */
#pragma once

#include "core/wire/types.h"

#define YK_TS_SIZE 188
#define YK_TS_NULL_PID 0x1fff

#define YK_MEDIA_PACKETS 6 /* in a datagram; its repair data then fits in seven */
#define YK_MEDIA_SIZE ((size_t)YK_MEDIA_PACKETS * YK_TS_SIZE)
#define YK_REPAIR_SIZE ((size_t)(YK_MEDIA_PACKETS + 1) * YK_TS_SIZE)
#define YK_BLOCK_MEDIA_MAX 32 /* datagrams */
#define YK_BLOCK_REPAIRS_MAX 8
#define YK_BLOCK_TIME (90 * YK_MS) /* the longest time from a datagram to its repair data */
/* A symbol is a datagram's packet count, then its packets without sync bytes, then zeros. */
#define YK_SYMBOL_SIZE(packets) (1 + (size_t)(packets) * (YK_TS_SIZE - 1))
#define YK_SYMBOL_MAX YK_SYMBOL_SIZE(YK_MEDIA_PACKETS)

/* Follows each video frame, and precedes each keyframe. */
struct yk_marker {
    bool has_whole_frames; /* each PES packet is one frame, so no parser is needed */
    bool sends_key_frames; /* on request */
    bool has_own_shape;    /* the picture has the shape of its content, which walls keep */
    uint16_t hold_ms;
};

/* Consecutive media datagrams that are protected together. */
struct yk_block {
    uint8_t media_count, repair_count;
    uint8_t packets; /* of the longest datagram */
    uint32_t checksums[YK_BLOCK_MEDIA_MAX];
};

struct yk_repair_datagram {
    struct yk_block block;
    uint8_t index; /* below block.repair_count */
    uint8_t symbol[YK_SYMBOL_MAX];
};

void yk_marker_write(uint8_t packet[YK_TS_SIZE], struct yk_marker marker);
/* False, with `marker` unchanged, for any other packet. */
bool yk_marker_read(struct yk_marker *marker, const uint8_t packet[YK_TS_SIZE]);

/* The size of each repair datagram of a block. */
size_t yk_repair_size(const struct yk_block *block);
void yk_repair_write(uint8_t out[YK_REPAIR_SIZE], const struct yk_repair_datagram *repair);
/* False for anything but a valid repair datagram. */
bool yk_repair_read(struct yk_repair_datagram *repair, struct yk_slice datagram);
bool yk_block_equal(const struct yk_block *a, const struct yk_block *b);

/* True for up to YK_MEDIA_PACKETS whole packets. */
bool yk_is_media_datagram(struct yk_slice datagram);
void yk_symbol_pack(uint8_t symbol[YK_SYMBOL_MAX], struct yk_slice datagram);
/* Returns the datagram's size; 0 when the packet count is invalid. */
size_t yk_symbol_unpack(uint8_t datagram[YK_MEDIA_SIZE], const uint8_t symbol[YK_SYMBOL_MAX]);
