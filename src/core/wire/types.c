#include "core/wire/types.h"

#include <string.h>

struct yk_slice yk_slice_of(const char *text)
{
    if (text == NULL) {
        text = "";
    }
    return (struct yk_slice){(const uint8_t *)text, strlen(text)};
}

void yk_hex_digits(char *out, const uint8_t *bytes, size_t size)
{
    static const char digits[] = "0123456789abcdef";

    for (size_t i = 0; i < size; i++) {
        out[2 * i] = digits[bytes[i] >> 4];
        out[2 * i + 1] = digits[bytes[i] & 15];
    }
}

const char *yk_hex(char *out, const uint8_t *bytes, size_t size)
{
    yk_hex_digits(out, bytes, size);
    out[2 * size] = '\0';
    return out;
}

/* The ASCII characters that an id may contain, one bit each: "-", "." and
 * digits, then letters and "_". */
static const uint64_t id_characters[2] = {UINT64_C(0x03ff600000000000),
                                          UINT64_C(0x07fffffe87fffffe)};

static bool is_id_character(uint8_t c)
{
    return c < 0x80 && (id_characters[c >> 6] >> (c & 63) & 1) != 0;
}

/* The number of valid characters at the start of the text. */
static size_t id_span(struct yk_slice text)
{
    size_t at = 0;

    while (at < text.size && is_id_character(text.data[at])) {
        at++;
    }
    return at;
}

bool yk_id_parse(struct yk_id *id, struct yk_slice text)
{
    memset(id, 0, sizeof(*id));
    if (text.size == 0 || text.size > YK_ID_MAX || id_span(text) != text.size ||
        strchr("._-", text.data[0]) != NULL) {
        return false;
    }
    memcpy(id->text, text.data, text.size);
    id->size = (uint8_t)text.size;
    return true;
}

bool yk_id_equal(const struct yk_id *a, const struct yk_id *b)
{
    return a->size == b->size && memcmp(a->text, b->text, a->size) == 0;
}

int yk_id_compare(const struct yk_id *a, const struct yk_id *b)
{
    /* The bytes after the end are zero, so a shorter id sorts first, as in byte order. */
    return memcmp(a->text, b->text, sizeof(a->text));
}

int yk_version_compare(const struct yk_version *a, const struct yk_version *b)
{
    if (a->n != b->n) {
        return a->n < b->n ? -1 : 1;
    }
    return yk_id_compare(&a->author, &b->author);
}
