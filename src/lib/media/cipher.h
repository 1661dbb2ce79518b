/* cipher.h - encrypts and decrypts the datagrams of a stream with libcrypto's ChaCha20-Poly1305,
 * and rejects repeated ones (docs/spec/extensions.md#encrypted-video). */
#pragma once

#include "media/inband.h"
#include "media/seal.h"

#define YK_CIPHER_OVERHEAD 24 /* the counter and the tag */
#define YK_PLAIN_MAX YK_REPAIR_SIZE
#define YK_SEALED_MAX (YK_PLAIN_MAX + YK_CIPHER_OVERHEAD)
#define YK_REPLAY_WINDOW 1024 /* datagrams by which one may be overtaken */

/* Zero this, then set `key`. */
struct yk_unsealer {
    struct yk_stream_key key;
    uint64_t newest;                 /* the highest accepted counter */
    uint64_t seen[YK_REPLAY_WINDOW]; /* accepted counters plus 1, at their remainders */
};

/* Call this before the sandbox and before any thread starts. If it fails, so do the other two. */
bool yk_cipher_load(void);
/* Uses up one counter, and returns the size; 0 if none is left or libcrypto fails. */
size_t yk_cipher_seal(struct yk_sealer *sealer, uint8_t out[YK_SEALED_MAX], struct yk_slice plain);
/* Accepts any bytes. Returns the size; 0 unless the datagram is authentic and new. */
size_t yk_cipher_unseal(struct yk_unsealer *unsealer, uint8_t out[YK_PLAIN_MAX],
                        struct yk_slice sealed);
