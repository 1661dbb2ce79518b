/* stamp.h - the barcode of bench/media/stamp.py: a frame's number and its CRC, along the bottom of
 * the picture. */
#pragma once

#include <stdint.h>

#define STAMP_CELLS 40 /* one per bit, the highest on the left */
#define STAMP_HEIGHT 16
#define STAMP_CRC_BITS 16
#define STAMP_NUMBER_BITS (STAMP_CELLS - STAMP_CRC_BITS)

static inline uint64_t stamp_of(uint64_t number)
{
    uint16_t crc = 0xffff;

    number &= (1 << STAMP_NUMBER_BITS) - 1;
    for (int bit = STAMP_NUMBER_BITS - 1; bit >= 0; bit--) {
        crc = (uint16_t)(crc << 1 ^ ((crc >> 15 ^ (number >> bit & 1)) != 0 ? 0x1021 : 0));
    }
    return number << STAMP_CRC_BITS | crc;
}
