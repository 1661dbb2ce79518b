/* erasure.h - the Reed-Solomon code of a block (docs/api/stream-format.md). Any `media_count`
 * of its symbols restore the others. */
#pragma once

#include "media/inband.h"

/* The media symbols of a block, followed by its repair symbols. */
struct yk_symbols {
    bool is_present[YK_BLOCK_MEDIA_MAX + YK_BLOCK_REPAIRS_MAX];
    uint8_t bytes[YK_BLOCK_MEDIA_MAX + YK_BLOCK_REPAIRS_MAX][YK_SYMBOL_MAX];
};

/* CRC-32, as in gzip. */
uint32_t yk_erasure_checksum(struct yk_slice datagram);
/* Computes the repair symbols from the media symbols. */
void yk_erasure_encode(const struct yk_block *block, struct yk_symbols *symbols);
/* Computes the missing media symbols, and leaves `is_present` unchanged. False when too few symbols
 * are present. */
bool yk_erasure_decode(const struct yk_block *block, struct yk_symbols *symbols);
