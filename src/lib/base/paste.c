#include "base/paste.h"

#include <assert.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#include "base/utf8.h"

static bool is_padding(uint32_t point)
{
    /* "=" and "\" continue a line in quoted-printable mail and in a shell. */
    static const char ascii[] = " \t\r\n\v\f\"'`<>()[]*|.,;-=\\";
    static const struct {
        uint32_t first, last;
    } ranges[] = {
        {0x00a0, 0x00a0}, /* no-break space */
        {0x00ab, 0x00ab}, /* left guillemet */
        {0x00ad, 0x00ad}, /* soft hyphen */
        {0x00bb, 0x00bb}, /* right guillemet */
        {0x2000, 0x201f}, /* spaces, zero-width characters, dashes and quotation marks */
        {0x2028, 0x202f}, /* line separators, direction marks and narrow no-break space */
        {0x205f, 0x2069}, /* word joiner and direction isolates */
        {0x3000, 0x3000}, /* ideographic space */
        {0xfeff, 0xfeff}, /* byte order mark */
    };

    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
        if (point >= ranges[i].first && point <= ranges[i].last) {
            return true;
        }
    }
    return point < 0x80 && strchr(ascii, (int)point) != NULL;
}

void yk_paste_clean(char *out, size_t capacity, const char *text)
{
    size_t size = strlen(text), used = 0;

    assert(capacity > 0);
    for (size_t at = 0, length; at < size; at += length) {
        uint32_t point;

        length = yk_utf8_next(text + at, size - at, &point);
        if (length == 0) { /* Latin-1 */
            point = (uint8_t)text[at];
            length = 1;
        }
        if (is_padding(point)) {
            continue;
        }
        if (used + length >= capacity) {
            break;
        }
        memcpy(out + used, text + at, length);
        if (point >= 'A' && point <= 'Z') {
            out[used] = (char)(point - 'A' + 'a');
        }
        used += length;
    }
    out[used] = 0;
}
