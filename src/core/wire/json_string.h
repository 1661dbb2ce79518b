/* json_string.h - characters, escapes and order of JSON strings, and the syntax of numbers. Only
 * for core/wire. */
#pragma once

#include "core/wire/json.h"

#define YK_UTF8_MAX 4        /* bytes of one character */
#define YK_JSON_ESCAPE_MAX 6 /* bytes of one canonical escape, "\u00xx" */

/* The end of the plain characters that start at `at`: ASCII without control characters,
 * quotes and backslashes. */
const uint8_t *yk_json_plain_end(const uint8_t *at, const uint8_t *end);
/* Finds the closing quote of the string whose content starts at `at`. NULL when the
 * string is malformed or, if `canonical` is true, not in canonical form. Sets `escaped`
 * when it contains a backslash. */
const uint8_t *yk_json_string_end(const uint8_t *at, const uint8_t *end, bool canonical,
                                  bool *escaped);

/* The end of the number at `at`; NULL when it is malformed. `real` is set to whether it has a
 * fraction or an exponent. */
const uint8_t *yk_json_number_end(const uint8_t *at, const uint8_t *end, bool *real);

/* The size of the character at `at`; 0 when it is not valid UTF-8
 * (overlong, surrogate, cut off). */
size_t yk_utf8_size(const uint8_t *at, const uint8_t *end);
/* The size of the run of non-ASCII characters at `at`, which must start with one; 0 when
 * one of them is invalid. */
size_t yk_utf8_run(const uint8_t *at, const uint8_t *end);
size_t yk_utf8_write(uint32_t point, uint8_t out[YK_UTF8_MAX]);

/* The size of the escape at `at`, which is a backslash; 0 when it is invalid. A
 * surrogate pair is one escape. */
size_t yk_json_escape_size(const uint8_t *at, const uint8_t *end);
/* Like yk_json_escape_size, but also 0 when the canonical form writes the
 * character in another way. */
size_t yk_json_escape_size_canonical(const uint8_t *at, const uint8_t *end);
/* Writes an ASCII character as it is in a canonical string. Gives the size. */
size_t yk_json_escape_write(uint8_t c, uint8_t out[YK_JSON_ESCAPE_MAX]);

/* The functions below read the content of a valid JSON string. */

/* Reads the character at `*at`, escaped or not, and moves `*at` past it. Gives its code point. */
uint32_t yk_json_point(const uint8_t **at);
/* Compares two string tokens by code points: negative, 0 or positive. */
int yk_json_string_compare(const struct yk_json *json, size_t a, size_t b);
