#include "base/charset.h"

#include <assert.h>
#include <stdint.h>
#include <string.h>
#include <utf8proc.h>

#include "base/utf8.h"

static int32_t from_windows_1252(uint8_t byte)
{
    /* 0x80 to 0x9f, where it differs from Latin-1. Unassigned bytes become U+FFFD. */
    static const uint16_t points[32] = {
        0x20ac, 0xfffd, 0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021, 0x02c6, 0x2030, 0x0160,
        0x2039, 0x0152, 0xfffd, 0x017d, 0xfffd, 0xfffd, 0x2018, 0x2019, 0x201c, 0x201d, 0x2022,
        0x2013, 0x2014, 0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0xfffd, 0x017e, 0x0178};

    assert(byte >= 0x80);
    return byte < 0xa0 ? points[byte - 0x80] : byte;
}

size_t yk_charset_to_utf8(char *out, const char *text, size_t size)
{
    size_t used = 0;

    for (size_t at = 0; at < size;) {
        uint32_t point;
        size_t length = yk_utf8_next(text + at, size - at, &point);

        if (length == 0) {
            used += (size_t)utf8proc_encode_char(from_windows_1252((uint8_t)text[at++]),
                                                 (utf8proc_uint8_t *)out + used);
        } else {
            memcpy(out + used, text + at, length);
            used += length;
            at += length;
        }
    }
    out[used] = 0;
    return used;
}
