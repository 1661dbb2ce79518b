#include "media/cipher.h"

#include <assert.h>
#include <endian.h>
#include <openssl/evp.h>

#define COUNTER_SIZE 8
#define NONCE_SIZE 12
#define TAG_SIZE 16
_Static_assert(COUNTER_SIZE + TAG_SIZE == YK_CIPHER_OVERHEAD, "a datagram has nothing else");

enum direction { DECRYPT, ENCRYPT }; /* as EVP_CipherInit_ex2 numbers them */

static EVP_CIPHER *cipher;

bool yk_cipher_load(void)
{
    if (cipher == NULL) {
        cipher = EVP_CIPHER_fetch(NULL, "ChaCha20-Poly1305", NULL);
    }
    return cipher != NULL;
}

/* Writes `tag` when it encrypts, and checks it when it decrypts. */
static bool transform(enum direction direction, const uint8_t key[YK_DIGEST_SIZE],
                      const uint8_t counter[COUNTER_SIZE], struct yk_slice in, uint8_t *out,
                      uint8_t tag[TAG_SIZE])
{
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    uint8_t nonce[NONCE_SIZE] = {0};
    int size;
    bool ok;

    assert(in.size <= YK_PLAIN_MAX);
    memcpy(nonce + NONCE_SIZE - COUNTER_SIZE, counter, COUNTER_SIZE);
    ok = context != NULL && cipher != NULL &&
         EVP_CipherInit_ex2(context, cipher, key, nonce, (int)direction, NULL) == 1 &&
         (direction == ENCRYPT ||
          EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_SET_TAG, TAG_SIZE, tag) == 1) &&
         EVP_CipherUpdate(context, out, &size, in.data, (int)in.size) == 1 &&
         EVP_CipherFinal_ex(context, out + size, &size) == 1 &&
         (direction == DECRYPT ||
          EVP_CIPHER_CTX_ctrl(context, EVP_CTRL_AEAD_GET_TAG, TAG_SIZE, tag) == 1);
    EVP_CIPHER_CTX_free(context);
    return ok;
}

size_t yk_cipher_seal(struct yk_sealer *sealer, uint8_t out[YK_SEALED_MAX], struct yk_slice plain)
{
    uint8_t *body = out + COUNTER_SIZE;
    uint64_t counter = htobe64(sealer->counter);

    if (sealer->counter >= sealer->end) {
        return 0;
    }
    sealer->counter++;
    memcpy(out, &counter, COUNTER_SIZE);
    return transform(ENCRYPT, sealer->key, out, plain, body, body + plain.size)
               ? plain.size + YK_CIPHER_OVERHEAD
               : 0;
}

static bool is_new(const struct yk_unsealer *unsealer, uint64_t counter)
{
    return counter > unsealer->newest ||
           (unsealer->newest - counter < YK_REPLAY_WINDOW &&
            unsealer->seen[counter % YK_REPLAY_WINDOW] != counter + 1);
}

size_t yk_cipher_unseal(struct yk_unsealer *unsealer, uint8_t out[YK_PLAIN_MAX],
                        struct yk_slice sealed)
{
    struct yk_slice body;
    uint8_t tag[TAG_SIZE];
    uint64_t counter;

    assert(unsealer->key.is_set);
    if (sealed.size <= YK_CIPHER_OVERHEAD || sealed.size > YK_SEALED_MAX) {
        return 0;
    }
    body = (struct yk_slice){sealed.data + COUNTER_SIZE, sealed.size - YK_CIPHER_OVERHEAD};
    memcpy(tag, body.data + body.size, TAG_SIZE);
    memcpy(&counter, sealed.data, COUNTER_SIZE);
    counter = be64toh(counter);
    if (!is_new(unsealer, counter) ||
        !transform(DECRYPT, unsealer->key.bytes, sealed.data, body, out, tag)) {
        return 0;
    }
    unsealer->seen[counter % YK_REPLAY_WINDOW] = counter + 1;
    unsealer->newest = counter > unsealer->newest ? counter : unsealer->newest;
    return body.size;
}
