#include "core/wire/auth.h"

/* Saves the hash state after one block: the padded key combined with `pad` (RFC 2104). */
static void save_pad(struct yk_hash_state *state, const uint8_t key[YK_BLOCK_SIZE], uint8_t pad)
{
    uint8_t block[YK_BLOCK_SIZE];

    for (size_t i = 0; i < YK_BLOCK_SIZE; i++) {
        block[i] = key[i] ^ pad;
    }
    yk_hash_init(state, (struct yk_slice){block, sizeof(block)});
    explicit_bzero(block, sizeof(block));
}

static void save_fingerprint(char fingerprint[YK_FINGERPRINT_SIZE], struct yk_slice key)
{
    uint8_t digest[YK_DIGEST_SIZE];

    yk_hash((struct yk_slice[]){yk_slice_of("yoke key"), key}, digest);
    yk_hex_digits(fingerprint, digest, (YK_FINGERPRINT_SIZE - 1) / 2);
    explicit_bzero(digest, sizeof(digest));
}

static void set_key(struct yk_key *key, struct yk_slice bytes)
{
    uint8_t block[YK_BLOCK_SIZE] = {0};

    memset(key, 0, sizeof(*key));
    if (bytes.size == 0) {
        return;
    }
    if (bytes.size > YK_BLOCK_SIZE) {
        yk_hash((struct yk_slice[]){bytes, {NULL, 0}}, block);
    } else {
        memcpy(block, bytes.data, bytes.size);
    }
    key->set = true;
    save_fingerprint(key->fingerprint, bytes);
    save_pad(&key->inner, block, 0x36);
    save_pad(&key->outer, block, 0x5c);
    explicit_bzero(block, sizeof(block));
}

void yk_auth_init(struct yk_auth *auth, struct yk_slice key, struct yk_slice next)
{
    set_key(&auth->key, key);
    /* In open mode all signed frames are refused, so the second key is not used either. */
    set_key(&auth->next, auth->key.set ? next : (struct yk_slice){NULL, 0});
}

void yk_auth_fini(struct yk_auth *auth)
{
    explicit_bzero(auth, sizeof(*auth));
}

static void hmac(const struct yk_key *key, const struct yk_slice parts[2],
                 uint8_t out[YK_DIGEST_SIZE])
{
    yk_hash_end(&key->inner, YK_BLOCK_SIZE, parts, out);
    yk_hash_end(&key->outer, YK_BLOCK_SIZE, (struct yk_slice[]){{out, YK_DIGEST_SIZE}, {NULL, 0}},
                out);
}

void yk_key_derive(const struct yk_key *key, const char *label, uint8_t out[YK_DIGEST_SIZE])
{
    static const uint8_t first_block = 1;

    hmac(key, (struct yk_slice[]){yk_slice_of(label), {&first_block, 1}}, out);
}

size_t yk_auth_sign(const struct yk_auth *auth, const struct yk_slice parts[2],
                    char sig[YK_SIG_SIZE])
{
    uint8_t digest[YK_DIGEST_SIZE];

    if (!auth->key.set) {
        return 0;
    }
    hmac(&auth->key, parts, digest);
    yk_hex_digits(sig, digest, YK_DIGEST_SIZE);
    return YK_SIG_SIZE;
}

bool yk_auth_verify(const struct yk_auth *auth, const struct yk_slice parts[2], struct yk_slice sig,
                    struct yk_digest *digest, const struct yk_key **signer)
{
    const struct yk_key *keys[] = {&auth->key, &auth->next}, *verified = NULL;
    char hex[YK_SIG_SIZE];

    if (sig.size != (auth->key.set ? YK_SIG_SIZE : 0)) {
        return false;
    }
    if (sig.size == 0) {
        yk_hash(parts, digest->bytes);
    }
    for (size_t i = 0; sig.size > 0 && i < 2 && verified == NULL; i++) {
        if (keys[i]->set) {
            hmac(keys[i], parts, digest->bytes);
            yk_hex_digits(hex, digest->bytes, YK_DIGEST_SIZE);
            verified = yk_hash_equal(hex, sig.data, YK_SIG_SIZE) ? keys[i] : NULL;
        }
    }
    if (signer != NULL) {
        *signer = verified;
    }
    return sig.size == 0 || verified != NULL;
}
