/* auth.h - signs and verifies frames with the site's key (docs/protocol.md#signature). */
#pragma once

#include "core/wire/hash.h"

#define YK_SIG_SIZE (2 * YK_DIGEST_SIZE)
#define YK_FINGERPRINT_SIZE 9 /* eight hex digits and the terminator */

/* A hash of the signed bytes: HMAC-SHA256 with a key, SHA-256 in open mode. For one receiver, two
 * frames have the same digest only if their canonical bytes are the same. */
struct yk_digest {
    uint8_t bytes[YK_DIGEST_SIZE];
};

/* A key, as the two hash states that HMAC starts from. Only auth.c uses them. */
struct yk_key {
    bool set;                              /* false: no key, open mode */
    char fingerprint[YK_FINGERPRINT_SIZE]; /* docs/protocol.md#signature; "" when open */
    struct yk_hash_state inner, outer;     /* after the block made of the key */
};

struct yk_auth {
    struct yk_key key;  /* signs and verifies */
    struct yk_key next; /* only verifies, while the key is being replaced */
};

/* An empty `key` means open mode; `next` is then ignored. An empty `next` means that there is no
 * second key. The bytes are not kept. */
void yk_auth_init(struct yk_auth *auth, struct yk_slice key, struct yk_slice next);
/* Erases the keys from memory. */
void yk_auth_fini(struct yk_auth *auth);

/* Derives a key for another purpose from a key that is set: HKDF-Expand with SHA-256 (RFC 5869),
 * with `label` as its info. Its input ends with the byte 1, so it is no frame's signature. */
void yk_key_derive(const struct yk_key *key, const char *label, uint8_t out[YK_DIGEST_SIZE]);

/* Writes the signature over `parts` in lower-case hex. Gives its size:
 * YK_SIG_SIZE, or 0 in open mode. */
size_t yk_auth_sign(const struct yk_auth *auth, const struct yk_slice parts[2],
                    char sig[YK_SIG_SIZE]);

/* True when `sig` is the signature over `parts` with either key; in open mode, when it is empty.
 * `sig` may be any string; the comparison takes constant time. On success `digest` is filled.
 * `signer` may be NULL; otherwise it gets the key that verified, or NULL in open mode. */
YK_MUST_USE bool yk_auth_verify(const struct yk_auth *auth, const struct yk_slice parts[2],
                                struct yk_slice sig, struct yk_digest *digest,
                                const struct yk_key **signer);
