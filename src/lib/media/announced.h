/* announced.h - reads media as a producer announces them; they may be hostile. Configured media
 * are encoded in the same form first, so that the same functions can read them. */
#pragma once

#include "base/members.h"
#include "core/wire/json.h"

/* Indexes a canonical JSON object of at most a frame's size. False when `json` is not an object;
 * size 0 stands for null. */
YK_MUST_USE bool yk_announced_index(struct yk_json *index, struct yk_slice json);
/* Copies the value's JSON text, escaped for terminals and cut when long; "" for token 0, an
 * absent member. Returns `out`. */
const char *yk_announced_show(char out[YK_SHOWN_MAX], const struct yk_json *index, size_t token);
/* The same text in memory of the enclosing block. */
#define YK_ANNOUNCED(index, token) yk_announced_show((char[YK_SHOWN_MAX]){0}, index, token)
/* Copies a string, terminated. False when the value is not a string, has escapes or does not
 * fit. */
YK_MUST_USE bool yk_announced_string(char *out, size_t capacity, const struct yk_json *index,
                                     size_t token);
/* Reads an integer from 1 to 65535; false for anything else. */
YK_MUST_USE bool yk_announced_port(uint16_t *port, const struct yk_json *index, size_t token);
