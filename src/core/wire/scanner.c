#include "core/wire/scanner.h"

#include <string.h>

static void skip(struct yk_slice *text, size_t size)
{
    text->data += size;
    text->size -= size;
}

bool yk_scan_word(struct yk_slice *text, const char *word)
{
    size_t size = strlen(word);

    if (text->size < size || memcmp(text->data, word, size) != 0) {
        return false;
    }
    skip(text, size);
    return true;
}

bool yk_scan_number(struct yk_slice *text, uint64_t most, uint64_t *number)
{
    size_t digits = 0;

    *number = 0;
    for (; text->size > 0 && (unsigned)text->data[0] - '0' <= 9; digits++) {
        unsigned digit = (unsigned)text->data[0] - '0';

        if ((digits > 0 && *number == 0) || *number > most / 10 || *number * 10 + digit > most) {
            return false;
        }
        *number = *number * 10 + digit;
        skip(text, 1);
    }
    return digits > 0;
}

bool yk_scan_byte(struct yk_slice *text, uint8_t most, uint8_t *number)
{
    uint64_t wide;
    bool is_valid = yk_scan_number(text, most, &wide);

    *number = (uint8_t)wide;
    return is_valid;
}

bool yk_scan_ipv4(struct yk_slice *text, uint8_t out[4])
{
    for (int i = 0; i < 4; i++) {
        if ((i > 0 && !yk_scan_word(text, ".")) || !yk_scan_byte(text, UINT8_MAX, &out[i])) {
            return false;
        }
    }
    return true;
}
