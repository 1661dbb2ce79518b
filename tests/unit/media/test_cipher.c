/* Encrypted video. The vector was computed with Python's hmac and with libsodium. */
#include <stdio.h>

#include "core/wire/stream_address.h"
#include "lib/suite.h"
#include "media/multicast.h"
#include "unit/mux_rig.h"

#define SITE_KEY "a site key for tests only"
#define SEAL "168174eb-000102030405060708090a0b0c0d0e0f"
#define NOTICE SEAL "-dc7a57c773bf5c6cd00682eb499b8f9a"

static struct yk_auth auth;
static struct yk_refusal why;
static struct yk_sealer sealer;
static struct yk_unsealer unsealer;
static uint8_t sealed[YK_SEALED_MAX + 1], plain[YK_PLAIN_MAX];

static void start(uint64_t counter)
{
    yk_auth_init(&auth, BYTES(SITE_KEY), BYTES(""));
    unsealer = (struct yk_unsealer){0};
    ck_assert(yk_cipher_load() && yk_seal_derive(&unsealer.key, SEAL, &auth, &why));
    sealer = (struct yk_sealer){.counter = counter, .end = UINT64_MAX};
    memcpy(sealer.key, unsealer.key.bytes, sizeof sealer.key);
}

static void start_receiver(void)
{
    start(0);
    mux_start();
    mux.receiver.decryption = (struct yk_decryption){0};
    yk_receiver_start(&mux.receiver, (struct yk_preferences){.selection.key = unsealer.key});
}

static struct yk_slice seal(struct yk_slice content)
{
    return (struct yk_slice){sealed, yk_cipher_seal(&sealer, sealed, content)};
}

static bool accepts(struct yk_slice datagram)
{
    return yk_cipher_unseal(&unsealer, plain, datagram) > 0;
}

/* A copy from another address overtakes every third datagram. */
static void send_sealed(struct yk_slice packet)
{
    struct yk_slice datagram = seal(packet);

    if (sealer.counter % 3 == 0) {
        yk_receiver_handle(&mux.receiver, (struct yk_address){.port = 9}, datagram, mux.now);
    }
    yk_receiver_handle(&mux.receiver, mux.from, datagram, mux.now);
}

START_TEST(the_vector_of_the_protocol_matches)
{
    struct yk_slice wanted =
        BYTES("\x00\x00\x01\x00\x00\x00\x00\x02"
              "\xfe\x9d\x73\xb5\xbc"
              "\xe7\x71\x48\x6d\x42\xa8\x2a\xac\xf4\x95\x5b\x7f\x9e\x7d\x7e\x4c");
    char text[YK_STREAM_KEY_TEXT_SIZE];

    start(YK_COUNTERS_PER_RUN + 2);
    yk_stream_key_format(text, &unsealer.key);
    ck_assert_str_eq(text, "87e0a5b726a0144b88ca73beb081d18fabc99ab82a9bf84569c15f32119bbd04");
    ck_assert(yk_slice_equal(seal(BYTES("video")), wanted));
    ck_assert_uint_eq(yk_cipher_unseal(&unsealer, plain, wanted), 5);
    ck_assert_mem_eq(plain, "video", 5);
}
END_TEST

START_TEST(a_seal_selects_one_of_the_two_site_keys)
{
    struct yk_stream_key key = {0};
    char one[YK_SEAL_SIZE], other[YK_SEAL_SIZE];

    start(0);
    yk_auth_init(&auth, BYTES("new"), BYTES(SITE_KEY));
    ck_assert(yk_seal_derive(&key, SEAL, &auth, &why));
    ck_assert_mem_eq(&key, &unsealer.key, sizeof key);
    yk_auth_init(&auth, BYTES("new"), BYTES(""));
    ck_assert(!yk_seal_derive(&key, SEAL, &auth, &why));
    ck_assert(yk_seal_draw(one, &auth.key, 7, &why) && yk_seal_draw(other, &auth.key, 7, &why));
    ck_assert_uint_eq(yk_seal_number(one), 7);
    ck_assert_str_ne(one, other);
    ck_assert(yk_seal_derive(&key, one, &auth, &why));
    ck_assert(!yk_seal_draw(one, &auth.next, 7, &why));
}
END_TEST

START_TEST(a_notice_is_valid_only_unchanged_and_for_its_source_and_viewers)
{
    char notice[YK_SEAL_NOTICE_SIZE], seal[YK_SEAL_SIZE];

    start(0);
    yk_seal_notice_write(notice, SEAL, &auth.key, "menu", true);
    ck_assert_str_eq(notice, NOTICE);
    ck_assert(yk_seal_notice_read(seal, NOTICE, &auth, "menu", true));
    ck_assert_str_eq(seal, SEAL);
    ck_assert(!yk_seal_notice_read(seal, NOTICE, &auth, "menu", false));
    ck_assert(!yk_seal_notice_read(seal, NOTICE, &auth, "news", true));
    ck_assert(!yk_seal_notice_read(seal, NOTICE "0", &auth, "menu", true));
    for (size_t i = 0; i < sizeof notice - 1; i++) {
        notice[i] = notice[i] == '0' ? '1' : '0';
        ck_assert(!yk_seal_notice_read(seal, notice, &auth, "menu", true));
        notice[i] = '\0';
        ck_assert(!yk_seal_notice_read(seal, notice, &auth, "menu", true));
        notice[i] = NOTICE[i];
    }
    yk_auth_init(&auth, BYTES("new"), BYTES(SITE_KEY));
    ck_assert(yk_seal_notice_read(seal, NOTICE, &auth, "menu", true));
    yk_auth_init(&auth, BYTES("new"), BYTES(""));
    ck_assert(!yk_seal_notice_read(seal, NOTICE, &auth, "menu", true));
}
END_TEST

START_TEST(an_invalid_seal_or_key_is_never_taken_for_a_plain_stream)
{
    static const char *const values[] = {"null", "true", "\"\"", "\"0123abcd\"", ("\"" SEAL "0\"")};
    struct yk_screen_request request;
    struct yk_igmp_media media;
    char text[200];

    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        snprintf(text, sizeof text, "{\"group\":\"239.1.1.1\",\"port\":1,\"seal\":%s}", values[i]);
        ck_assert(yk_media_is_sealed(yk_slice_of(text)));
        ck_assert(!yk_igmp_media_read(&media, yk_slice_of(text), (uint8_t[4]){0}, &why));
        ck_assert_ptr_nonnull(strstr(why.text, "media.seal"));
        snprintf(text, sizeof text, "{\"key\":%s,\"order\":\"decrypt\"}", values[i]);
        ck_assert(!yk_screen_request_read(&request, yk_slice_of(text)));
    }
    ck_assert(!yk_media_is_sealed(BYTES("{}")) && !yk_media_is_sealed(BYTES("")));
}
END_TEST

START_TEST(altered_and_truncated_datagrams_leave_no_trace)
{
    struct yk_slice datagram;

    start(0);
    datagram = seal((struct yk_slice){plain, sizeof plain});
    for (size_t i = 0; i < datagram.size; i++) {
        ck_assert(!accepts((struct yk_slice){sealed, i}));
        sealed[i] ^= 1;
        ck_assert(!accepts(datagram));
        sealed[i] ^= 1;
    }
    ck_assert(!accepts((struct yk_slice){sealed, sizeof sealed}));
    ck_assert(accepts(datagram));
}
END_TEST

START_TEST(each_counter_is_accepted_once_within_the_window)
{
    static const struct {
        uint64_t counter;
        bool is_accepted;
    } steps[] = {{0, true},
                 {0, false},
                 {2, true},
                 {1, true},
                 {2, false},
                 {1027, true},
                 {3, false},
                 {4, true},
                 {1026, true},
                 {2, false},
                 {YK_COUNTERS_PER_RUN, true},
                 {1028, false}};

    start(0);
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        sealer.counter = steps[i].counter;
        ck_assert_msg(accepts(seal(BYTES("x"))) == steps[i].is_accepted, "step %zu", i);
    }
}
END_TEST

START_TEST(a_sealer_stops_at_the_end_of_its_range)
{
    start(7);
    sealer.end = 8;
    ck_assert(accepts(seal(BYTES("x"))));
    ck_assert_uint_eq(seal(BYTES("x")).size, 0);
}
END_TEST

START_TEST(a_receiver_names_plain_datagrams_and_plays_sealed_ones)
{
    start_receiver();
    mux_play(3000);
    ck_assert_uint_eq(mux_read(), 0);
    ck_assert_str_eq(mux_facts()->cause, "decryption-failed");
    mux.intercept = send_sealed;
    mux_play(1000);
    ck_assert_uint_gt(mux_read(), 0);
    ck_assert_str_eq(mux_facts()->cause, "");
    ck_assert_uint_eq(mux_facts()->lost, 0);
}
END_TEST

START_TEST(a_replay_is_rejected_after_a_time_on_another_stream)
{
    start_receiver();
    mux.intercept = send_sealed;
    mux_play(3000);
    yk_receiver_start(&mux.receiver, (struct yk_preferences){0});
    yk_receiver_start(&mux.receiver, (struct yk_preferences){.selection.key = unsealer.key});
    sealer.counter = 0;
    mux_play(2000);
    ck_assert_uint_eq(mux_read(), 0);
    ck_assert_str_eq(mux_facts()->cause, "decryption-failed");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_vector_of_the_protocol_matches,
                                  a_seal_selects_one_of_the_two_site_keys,
                                  a_notice_is_valid_only_unchanged_and_for_its_source_and_viewers,
                                  an_invalid_seal_or_key_is_never_taken_for_a_plain_stream,
                                  altered_and_truncated_datagrams_leave_no_trace,
                                  each_counter_is_accepted_once_within_the_window,
                                  a_sealer_stops_at_the_end_of_its_range,
                                  a_receiver_names_plain_datagrams_and_plays_sealed_ones,
                                  a_replay_is_rejected_after_a_time_on_another_stream,
                                  NULL};

    return suite_main("cipher", tests);
}
