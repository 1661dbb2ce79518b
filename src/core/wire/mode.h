/* mode.h - a video mode of a TV, written as "1920x1080@50" or "1920x1080i@50". */
#pragma once

#include "core/wire/types.h"

#define YK_MODE_SIDE_MAX 16384
#define YK_MODE_HZ_MAX 999
#define YK_MODE_TEXT_MAX sizeof "65535x65535i@65535"

/* A zeroed mode is none. It is packed, because every peer has room for many. */
struct yk_mode {
    uint16_t width, height;
    uint16_t hz : 15; /* rounded: 59.94 is 60 */
    bool is_interlaced : 1;
};

static inline bool yk_mode_is_set(struct yk_mode mode)
{
    return mode.width != 0;
}

static inline bool yk_mode_equal(struct yk_mode a, struct yk_mode b)
{
    return a.width == b.width && a.height == b.height && a.hz == b.hz &&
           a.is_interlaced == b.is_interlaced;
}

/* Returns a progressive mode, or a zeroed one if a number is 0 or too large. */
struct yk_mode yk_mode_make(uint64_t width, uint64_t height, uint64_t hz);
/* False, and `mode` is zeroed, for any other text. */
bool yk_mode_parse(struct yk_slice text, struct yk_mode *mode);
/* Writes "" for a zeroed mode. Returns `out`. */
const char *yk_mode_format(char out[YK_MODE_TEXT_MAX], struct yk_mode mode);
#define YK_MODE_TEXT(mode) yk_mode_format((char[YK_MODE_TEXT_MAX]){0}, mode)
