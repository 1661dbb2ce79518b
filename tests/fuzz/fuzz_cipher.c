/* cipher - any bytes as media and as an encrypted datagram, and as the order in which authentic
 * datagrams arrive: none is accepted twice, and the newest one always is. */
#include "core/wire/stream_address.h"
#include "fuzz.h"
#include "media/cipher.h"
#include "media/multicast.h"

#define STRIDE (YK_REPLAY_WINDOW / 32) /* so that the 256 counters span several windows */

static void check_media(struct yk_slice input)
{
    struct yk_igmp_media media;
    struct yk_refusal why;

    FUZZ_CHECK(!yk_igmp_media_read(&media, input, (uint8_t[4]){0}, &why) ||
                   !yk_media_is_sealed(input) || yk_seal_is_valid(media.seal),
               "media with a seal are never read as plain");
}

static void check_datagrams(struct yk_slice input)
{
    struct yk_unsealer unsealer = {.key.is_set = true};
    uint8_t sealed[YK_SEALED_MAX], plain[YK_PLAIN_MAX];
    bool was_sent[UINT8_MAX + 1] = {false};
    int newest = 0;

    FUZZ_CHECK(yk_cipher_unseal(&unsealer, plain, input) == 0, "a forgery is rejected");
    for (size_t i = 0; i < input.size && i < YK_PLAIN_MAX; i++) {
        uint8_t number = input.data[i];
        struct yk_sealer sealer = {.counter = (uint64_t)number * STRIDE, .end = UINT64_MAX};
        size_t size = yk_cipher_seal(&sealer, sealed, (struct yk_slice){input.data, i + 1});
        bool is_new = !was_sent[number] && (newest - number) * STRIDE < YK_REPLAY_WINDOW;

        size = yk_cipher_unseal(&unsealer, plain, (struct yk_slice){sealed, size});
        FUZZ_CHECK(size == (is_new ? i + 1 : 0) && memcmp(plain, input.data, size) == 0,
                   "exactly the new datagrams pass, unchanged");
        was_sent[number] = true;
        newest = number > newest ? number : newest;
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    FUZZ_CHECK(yk_cipher_load(), "libcrypto has the cipher");
    check_media((struct yk_slice){data, size});
    check_datagrams((struct yk_slice){data, size});
    return 0;
}
