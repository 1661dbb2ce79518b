/* cipher - any bytes as media and as an encrypted datagram, and as the order in which authentic
 * datagrams arrive: none is accepted twice, and the newest one always is. The same bytes as a notice,
 * and as a sequence of notices: a screen follows only its source's own, and only to a newer seal. */
#include <inttypes.h>
#include <stdio.h>

#include "core/wire/stream_address.h"
#include "drivers/igmp/igmp_internal.h"
#include "fuzz.h"
#include "media/cipher.h"
#include "media/multicast.h"
#include "screen/ts/decryption.h"

#define STRIDE (YK_REPLAY_WINDOW / 32) /* so that the 256 counters span several windows */
#define SOURCE "menu"

constexpr size_t NOTICES_MAX = 16;
constexpr uint8_t ANNOUNCED_NUMBER = 8;

/* Four bytes of the input. */
struct step {
    uint8_t how, number;
    uint8_t place, flipped_bits; /* the damage to the notice */
};
enum { NEXT_KEY = 1, OTHER_SITE = 2, OTHER_SOURCE = 4, OTHER_VIEWERS = 8, LIVE = 16, DAMAGED = 32 };

static struct yk_auth site, other_site;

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

static struct yk_driver_credentials credentials(void *)
{
    return (struct yk_driver_credentials){.auth = &site};
}

static void ignore_line(void *, enum yk_log_level, const char *, ...)
{
}

static const struct yk_igmp screen = {.env = {.credentials = credentials, .log = ignore_line}};

/* The byte is repeated, so that the number has all 64 bits. */
static void write_seal(char seal[YK_SEAL_SIZE], const struct yk_key *key, uint8_t number)
{
    snprintf(seal, YK_SEAL_SIZE, "%s-%016" PRIx64 "0123456789abcdef", key->fingerprint,
             number * (UINT64_MAX / UINT8_MAX));
}

static struct yk_stream_key key_of(const char *seal)
{
    struct yk_stream_key key = {};

    FUZZ_CHECK(yk_seal_derive(&key, seal, &site, &(struct yk_refusal){}), "the seal is the site's");
    return key;
}

/* Returns what the agent hears from a player that gets `datagram` in a stream with another key. */
static struct yk_screen_facts report_of(struct yk_slice datagram)
{
    const struct yk_slice arrivals[] = {yk_slice_of("video"), datagram, yk_slice_of("video")};
    struct yk_decryption decryption = {};
    struct yk_screen_facts facts = {}, heard = {};
    uint8_t message[YK_SCREEN_MESSAGE_MAX];
    yk_time now = 0;

    yk_decryption_start(&decryption, &(struct yk_stream_key){.is_set = true});
    for (size_t i = 0; i < sizeof arrivals / sizeof *arrivals; i++) {
        struct yk_slice arrival = arrivals[i];

        now += YK_SECOND;
        FUZZ_CHECK(!yk_decryption_handle(&decryption, &(struct yk_address){}, &arrival, now),
                   "neither a notice nor a forgery is played");
    }
    yk_decryption_report(&decryption, &facts, now);

    const struct yk_slice sent = {message, yk_screen_facts_write(&facts, message)};

    FUZZ_CHECK(yk_screen_facts_read(&heard, sent), "the agent can read the report");
    FUZZ_CHECK(heard.notice[0] == '\0' || yk_slice_equal(yk_slice_of(heard.notice), datagram),
               "a notice arrives unchanged");
    FUZZ_CHECK(heard.datagrams == (heard.notice[0] == '\0' ? 3U : 2U), "a notice is no damage");
    return heard;
}

/* A player may report any text. This target signs nothing for that source. */
static void check_forged_notice(struct yk_slice input)
{
    char seal[YK_SEAL_SIZE], text[2 * YK_SEAL_NOTICE_SIZE];

    (void)report_of(input);
    snprintf(text, sizeof text, "%.*s", (int)input.size, (const char *)input.data);
    FUZZ_CHECK(!yk_seal_notice_read(seal, text, &site, "silent", true),
               "a forged notice is rejected");
}

static void check_step(struct yk_igmp_media *media, struct step step)
{
    const struct yk_auth *signer = step.how & OTHER_SITE ? &other_site : &site;
    const struct yk_key *key = step.how & NEXT_KEY ? &signer->next : &signer->key;
    const uint8_t damage = step.how & DAMAGED ? step.flipped_bits : 0;
    const bool is_genuine = !(step.how & (OTHER_SITE | OTHER_SOURCE | OTHER_VIEWERS)) && !damage;
    const struct yk_igmp_media before = *media;
    const char *expected = step.how & LIVE ? before.seal : before.key_seal;
    char seal[YK_SEAL_SIZE];
    uint8_t notice[YK_SEAL_NOTICE_SIZE];

    write_seal(seal, key, step.number);
    yk_seal_notice_write((char *)notice, seal, key, step.how & OTHER_SOURCE ? SOURCE "-2" : SOURCE,
                         media->admits_browsers != ((step.how & OTHER_VIEWERS) != 0));
    notice[step.place % (sizeof notice - 1)] ^= damage;
    if (is_genuine && strcmp(strchr(seal, '-'), strchr(before.key_seal, '-')) > 0) {
        expected = seal;
    }

    const struct yk_screen_facts facts = report_of((struct yk_slice){notice, sizeof notice - 1});
    const bool has_changed =
        yk_igmp_sealing_follow(&screen, media, SOURCE, step.how & LIVE, facts.notice);
    const struct yk_stream_key expected_key = key_of(expected);

    FUZZ_CHECK(strcmp(media->key_seal, expected) == 0,
               "exactly the genuine notices of newer seals are followed");
    FUZZ_CHECK(memcmp(media->key.bytes, expected_key.bytes, sizeof expected_key.bytes) == 0 &&
                   has_changed == (strcmp(expected, before.key_seal) != 0),
               "the key is that of the seal, and a change is reported");
}

static void check_notices(struct yk_slice input)
{
    struct yk_igmp_media media = {.admits_browsers = input.size % 2 == 1};
    struct step step;

    write_seal(media.seal, &site.key, ANNOUNCED_NUMBER);
    memcpy(media.key_seal, media.seal, sizeof media.seal);
    media.key = key_of(media.seal);
    for (size_t i = 0; i < input.size / sizeof step && i < NOTICES_MAX; i++) {
        memcpy(&step, input.data + i * sizeof step, sizeof step);
        check_step(&media, step);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    yk_auth_init(&site, yk_slice_of("vector-key"), yk_slice_of("next-key"));
    yk_auth_init(&other_site, yk_slice_of("other-key"), yk_slice_of("other-next-key"));
    FUZZ_CHECK(yk_cipher_load(), "libcrypto has the cipher");
    check_media((struct yk_slice){data, size});
    check_datagrams((struct yk_slice){data, size});
    check_forged_notice((struct yk_slice){data, size});
    check_notices((struct yk_slice){data, size});
    return 0;
}
