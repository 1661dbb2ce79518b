#include "base/escape.h"

#include <stdio.h>
#include <string.h>

#include "base/utf8.h"

/* bytes of the longest escape, with the terminator */
#define ESCAPE_MAX 11

struct range {
    uint32_t first, last;
};

/* Characters to escape: DEL, the C1 controls, Unicode format characters (category Cf) and line and
 * paragraph separators (Zl, Zp), as of Unicode 15. Ranges may include unassigned characters. */
static const struct range hidden[] = {
    {0x007f, 0x009f},   {0x00ad, 0x00ad},   {0x0600, 0x0605},   {0x061c, 0x061c},
    {0x06dd, 0x06dd},   {0x070f, 0x070f},   {0x0890, 0x0891},   {0x08e2, 0x08e2},
    {0x180e, 0x180e},   {0x200b, 0x200f},   {0x2028, 0x202e},   {0x2060, 0x206f},
    {0xfeff, 0xfeff},   {0xfff9, 0xfffb},   {0x110bd, 0x110bd}, {0x110cd, 0x110cd},
    {0x13430, 0x1343f}, {0x1bca0, 0x1bca3}, {0x1d173, 0x1d17a}, {0xe0000, 0xe007f},
};

static int is_hidden(uint32_t point)
{
    for (size_t i = 0; i < sizeof hidden / sizeof hidden[0]; i++) {
        if (point <= hidden[i].last) {
            return point >= hidden[i].first;
        }
    }
    return 0;
}

/* Writes the escape for the character of `length` bytes at `text`, or for one byte that is not
 * UTF-8 if `length` is 0. Gives its size. */
static size_t encode(char out[ESCAPE_MAX], const char *text, size_t length, uint32_t point)
{
    if (length == 0) {
        return (size_t)snprintf(out, ESCAPE_MAX, "\\x%02x", (unsigned)(unsigned char)text[0]);
    }
    switch (point) {
    case '\n':
        return (size_t)snprintf(out, ESCAPE_MAX, "\\n");
    case '\r':
        return (size_t)snprintf(out, ESCAPE_MAX, "\\r");
    case '\t':
        return (size_t)snprintf(out, ESCAPE_MAX, "\\t");
    case '\\':
        return (size_t)snprintf(out, ESCAPE_MAX, "\\\\");
    default:
        break;
    }
    if (point < 0x20 || point == 0x7f) {
        return (size_t)snprintf(out, ESCAPE_MAX, "\\x%02x", (unsigned)point);
    }
    if (is_hidden(point)) {
        return (size_t)snprintf(out, ESCAPE_MAX, point > 0xffff ? "\\U%08x" : "\\u%04x",
                                (unsigned)point);
    }
    memcpy(out, text, length);
    return length;
}

size_t yk_escape(char *out, size_t capacity, const char *text, size_t size)
{
    size_t used = 0;

    for (size_t at = 0; at < size;) {
        char encoded[ESCAPE_MAX];
        uint32_t point = 0;
        size_t run = yk_plain_copy(out, capacity, &used, text + at, size - at);
        size_t length, encoded_size;

        if (run > 0) {
            at += run;
            continue;
        }
        length = yk_utf8_next(text + at, size - at, &point);
        encoded_size = encode(encoded, text + at, length, point);
        if (encoded_size >= capacity - used) {
            break;
        }
        memcpy(out + used, encoded, encoded_size);
        used += encoded_size;
        at += length == 0 ? 1 : length;
    }
    out[used] = '\0';
    return used;
}

static void print_json_escape(FILE *out, uint32_t point)
{
    if (point > 0xffff) {
        fprintf(out, "\\u%04x", (unsigned)(0xd7c0 + (point >> 10))); /* a surrogate pair */
        point = 0xdc00 | (point & 0x3ff);
    }
    fprintf(out, "\\u%04x", (unsigned)point);
}

/* The number of characters below DEL at the start of `text`. Checks eight at a time, as most
 * JSON consists of them. */
static size_t plain_run(const char *text, size_t size)
{
    size_t run = 0;

    for (; run + 8 <= size; run += 8) {
        uint64_t eight;

        memcpy(&eight, text + run, sizeof eight);
        if (((eight | (eight + UINT64_C(0x0101010101010101))) & UINT64_C(0x8080808080808080)) !=
            0) {
            break;
        }
    }
    while (run < size && (unsigned char)text[run] < 0x7f) {
        run++;
    }
    return run;
}

void yk_escape_json(FILE *out, const char *json, size_t size)
{
    size_t written = 0;

    for (size_t at = plain_run(json, size); at < size; at += plain_run(json + at, size - at)) {
        uint32_t point = 0;
        size_t length = yk_utf8_next(json + at, size - at, &point);

        if (is_hidden(point)) {
            fwrite(json + written, 1, at - written, out);
            print_json_escape(out, point);
            written = at + length;
        }
        at += length == 0 ? 1 : length;
    }
    fwrite(json + written, 1, size - written, out);
}
