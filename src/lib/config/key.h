/* key.h - the site key's file (docs/protocol.md#signature). */
#pragma once

#include "base/refusal.h"
#include "core/wire/auth.h"

#define YK_KEY_MAX 4096 /* bytes of a key file */
#define YK_KEY_DRAWN 64 /* bytes of a new key */

/* Reads a key file without one final LF. Refuses a file that is absent, empty, only NUL bytes or
 * not a regular file (78), or that others may access (77). `warning` (YK_REFUSAL_MAX bytes) gets
 * a line when a CR, blank or NUL at either end is kept as part of the key; otherwise "". The
 * caller wipes `key`. */
bool yk_key_read(const char *path, uint8_t key[YK_KEY_MAX], size_t *size, char *warning,
                 struct yk_refusal *why);

/* Loads both key files into `auth`, and protects that memory. "" means no file (open mode, or no
 * second key). A failure leaves `auth` unchanged. `warn` is called once for each warning. */
bool yk_key_load(struct yk_auth *auth, const char *psk_file, const char *psk_file_next,
                 void (*warn)(const char *line), struct yk_refusal *why);

/* "key 1a2b3c4d, second key none", for a log. Valid until the next call. */
const char *yk_key_text(const struct yk_auth *auth);

/* Protects memory into which a loaded `auth` will be copied. */
void yk_key_guard(const struct yk_auth *auth, void (*warn)(const char *line));

/* Draws a key as yk_key_generate writes it: YK_KEY_DRAWN hex digits. The caller wipes it. */
bool yk_key_draw(char key[YK_KEY_DRAWN], struct yk_refusal *why);

/* Reads a key file that a configuration names, like yk_key_read, with the rights of its owner. */
bool yk_key_read_named(const char *path, uint8_t key[YK_KEY_MAX], size_t *size, char *warning,
                       struct yk_refusal *why);

/* Creates a random key file with mode 0600: 64 hex digits and LF. Refuses to replace an existing
 * file (73). `fingerprint` gets the new key's fingerprint. */
bool yk_key_generate(const char *path, char fingerprint[YK_FINGERPRINT_SIZE],
                     struct yk_refusal *why);
