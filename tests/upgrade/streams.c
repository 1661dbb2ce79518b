/* Decrypts a recorded stream without a player, and encrypts it again.
 *
 *   streams SITE_KEY SEAL DATAGRAM...
 *
 * For each datagram, which is in hex, it prints the size and CRC-32 of the plaintext, and whether
 * encrypting that with the same counter gives the same datagram.
 */
#include <openssl/crypto.h>
#include <stdio.h>
#include <string.h>
#include <zlib.h>

#include "media/cipher.h"

static void print_datagram(struct yk_unsealer *unsealer, struct yk_slice sealed)
{
    uint8_t plain[YK_PLAIN_MAX], again[YK_SEALED_MAX];
    size_t size = yk_cipher_unseal(unsealer, plain, sealed);
    struct yk_sealer sealer = {.counter = unsealer->newest, .end = unsealer->newest + 1};

    if (size == 0) {
        puts("dropped");
        return;
    }
    memcpy(sealer.key, unsealer->key.bytes, sizeof sealer.key);

    bool is_same = yk_cipher_seal(&sealer, again, (struct yk_slice){plain, size}) == sealed.size &&
                   memcmp(again, sealed.data, sealed.size) == 0;

    printf("%zu %08lx %s\n", size, crc32(0, plain, (uInt)size), is_same ? "same" : "different");
}

int main(int argc, char **argv)
{
    static struct yk_unsealer unsealer;
    struct yk_auth auth;
    struct yk_refusal why = {.text = "not a seal, or no cipher"};

    if (argc < 4) {
        (void)fputs("usage: streams SITE_KEY SEAL DATAGRAM...\n", stderr);
        return YK_EXIT_USAGE;
    }
    yk_auth_init(&auth, yk_slice_of(argv[1]), yk_slice_of(""));
    if (!yk_cipher_load() || !yk_seal_is_valid(argv[2]) ||
        !yk_seal_derive(&unsealer.key, argv[2], &auth, &why)) {
        (void)fprintf(stderr, "%s\n", why.text);
        return YK_EXIT_CONFIG;
    }
    for (int i = 3; i < argc; i++) {
        uint8_t sealed[YK_SEALED_MAX];
        size_t size = 0;

        if (OPENSSL_hexstr2buf_ex(sealed, sizeof sealed, &size, argv[i], '\0') != 1) {
            (void)fprintf(stderr, "datagram %d: not hex, or too long\n", i - 2);
            return YK_EXIT_USAGE;
        }
        print_datagram(&unsealer, (struct yk_slice){sealed, size});
    }
    return YK_EXIT_OK;
}
