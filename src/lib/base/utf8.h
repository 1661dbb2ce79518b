/* utf8.h - reads characters from bytes that may not be valid UTF-8. */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* Reads the character at the start of `size` bytes (at least 1). Fills `point` and gives its size,
 * or 0 when the bytes are not valid UTF-8 (overlong, surrogate, above U+10FFFF, cut off). */
size_t yk_utf8_next(const char *text, size_t size, uint32_t *point);

/* Copies the plain characters at the start of `text` (ASCII without controls and backslash) as a
 * fast path. Appends them to `out`, which has `used` bytes, as far as they fit before the
 * terminator. Gives the number of plain characters. */
size_t yk_plain_copy(char *out, size_t capacity, size_t *used, const char *text, size_t size);
