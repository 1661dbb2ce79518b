/* code.h - a box's adoption code, and the key that replaces it (docs/reference/boxes.md). */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/box_id.h"
#include "base/refusal.h"

#define YK_BOX_CODE_LENGTH 12
#define YK_BOX_CODE_TEXT_SIZE sizeof "7KQ2-M9XD-4TFB"
#define YK_BOX_KEY_BYTES 32
#define YK_BOX_KEY_SIZE (2 * YK_BOX_KEY_BYTES + 1)

/* Crockford's base 32, in upper case and without hyphens. "": no code. */
struct yk_box_code {
    char text[YK_BOX_CODE_LENGTH + 1];
};

/* Lower-case hex digits. "": no key. */
struct yk_box_key {
    char hex[YK_BOX_KEY_SIZE];
};

bool yk_box_code_make(struct yk_box_code *code, struct yk_refusal *why);
/* Reads a code as people type or paste it. A refusal begins with `place`, has the status
 * YK_EXIT_USAGE, and does not repeat the code. */
bool yk_box_code_parse(struct yk_box_code *code, const char *text, const char *place,
                       struct yk_refusal *why);
/* The same for a code of `wanted` characters, which is 12 or 24. */
bool yk_box_code_read(char *out, size_t wanted, const char *text, const char *place,
                      struct yk_refusal *why);
char yk_box_code_letter(uint8_t random);
/* Writes the code in groups of four, and returns `out`. */
const char *yk_box_code_format(char out[YK_BOX_CODE_TEXT_SIZE], const struct yk_box_code *code);

/* Makes a random key, such as the control server's secret. */
bool yk_box_key_make(struct yk_box_key *key, struct yk_refusal *why);
/* Derives the key of the box `id` from the control server's secret. */
bool yk_box_key_derive(struct yk_box_key *key, const struct yk_box_key *secret, const char *id,
                       struct yk_refusal *why);
bool yk_box_key_is_valid(const char *text);

/* Compares a code or key in constant time. An empty `secret` matches nothing. */
bool yk_box_proof_matches(const char *proof, const char *secret);
