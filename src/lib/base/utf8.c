#include "base/utf8.h"

#include <string.h>
#include <utf8proc.h>

size_t yk_utf8_next(const char *text, size_t size, uint32_t *point)
{
    utf8proc_int32_t read;
    utf8proc_ssize_t length =
        utf8proc_iterate((const utf8proc_uint8_t *)text, (utf8proc_ssize_t)size, &read);

    if (length <= 0) {
        return 0;
    }
    *point = (uint32_t)read;
    return (size_t)length;
}

size_t yk_plain_copy(char *out, size_t capacity, size_t *used, const char *text, size_t size)
{
    size_t run = 0, room = capacity - *used - 1, part;

    while (run < size && text[run] >= ' ' && text[run] < 0x7f && text[run] != '\\') {
        run++;
    }
    part = run < room ? run : room;
    memcpy(out + *used, text, part);
    *used += part;
    return run;
}
