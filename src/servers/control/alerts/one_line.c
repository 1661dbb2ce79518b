#include "control/alerts/one_line.h"

#include <assert.h>
#include <stdbool.h>
#include <string.h>

#include "base/utf8.h"

#define ELLIPSIS "..."

static bool breaks_line(uint32_t point)
{
    return point < ' ' || (point >= 0x7f && point < 0xa0) || point == 0x2028 || point == 0x2029;
}

const char *yk_one_line(char *out, size_t capacity, const char *text)
{
    assert(capacity >= sizeof ELLIPSIS);

    size_t left = strlen(text);
    size_t room = left < capacity ? left : capacity - sizeof ELLIPSIS;
    size_t used = 0;

    while (left > 0) {
        uint32_t point = 0;
        size_t size = yk_utf8_next(text, left, &point);
        bool is_kept = size > 0 && !breaks_line(point);
        size_t written = is_kept ? size : 1;

        if (used + written > room) {
            break;
        }
        memcpy(out + used, is_kept ? text : " ", written);
        used += written;
        size = size > 0 ? size : 1;
        text += size;
        left -= size;
    }
    memcpy(out + used, left > 0 ? ELLIPSIS : "", left > 0 ? sizeof ELLIPSIS : 1);
    return out;
}
