#include <stdio.h>

#include "lib/suite.h"
#include "screen/receiver.h"

#define VIDEO 0x100
#define AUDIO 0x101
#define KEY 0x40           /* the flag of a packet where a decoder can begin */
#define DISCONTINUITY 0x80 /* the flag of one whose counter begins again */

static struct yk_receiver receiver; /* zeroed for each test: each runs in a process of its own */
static const struct yk_address encoder = {{10, 0, 0, 7}, 5000}, other = {{10, 0, 0, 8}, 5000};
static yk_time now = 100 * YK_SECOND;
static uint8_t counters[YK_TS_PIDS];
static uint8_t datagram[7 * YK_TS_SIZE];

/* A packet that begins a unit with `payload`, or goes on with one when that is NULL. */
static struct yk_slice packet(size_t pid, uint8_t flags, const char *payload, size_t size)
{
    memset(datagram, 0xff, YK_TS_SIZE);
    datagram[0] = 0x47;
    datagram[1] = (uint8_t)(pid >> 8 | (payload != NULL ? 0x40 : 0));
    datagram[2] = (uint8_t)pid;
    datagram[3] = 0x30 | (counters[pid]++ & 0x0f);
    datagram[4] = 1;
    datagram[5] = flags;
    if (payload != NULL) {
        memcpy(datagram + 6, payload, size);
    }
    return (struct yk_slice){datagram, YK_TS_SIZE};
}

#define UNIT(pid, flags, bytes) packet(pid, flags, bytes, sizeof(bytes) - 1)
#define PICTURE "\0\0\1\xe0\0\0\x80\0\0\0\0\1\x09\xf0\0\0\1\x41"
#define SOUND "\0\0\1\xc0"
/* Tables, behind the byte that says how far away they begin: the streams are listed at 0x20; there is sound, and
 * what `codec` says at 0x100. The checksums are left out. */
#define PROGRAMS "\0\0\xb0\x0d\0\1\xc1\0\0\0\1\xe0\x20...."
#define STREAMS(codec) \
    "\0\2\xb0\x17\0\1\xc1\0\0\xe1\0\xf0\0\x0f\xe1\1\xf0\0" codec "\xe1\0\xf0\0...."

static bool take(struct yk_slice bytes)
{
    return yk_receiver_handle(&receiver, encoder, bytes, now);
}

/* A stream that has begun, but for its pictures. */
static void start(void)
{
    yk_receiver_start(&receiver);
    take(UNIT(0, 0, PROGRAMS));
    take(UNIT(0x20, 0, STREAMS("\x1b")));
}

/* Packets that can be read now. */
static size_t read_packets(void)
{
    static uint8_t out[YK_RING_SIZE];
    size_t size = yk_receiver_read(&receiver, out, sizeof out);

    ck_assert_uint_eq(size % YK_TS_SIZE, 0);
    for (size_t i = 0; i < size; i += YK_TS_SIZE) {
        ck_assert_uint_eq(out[i], 0x47);
    }
    return size / YK_TS_SIZE;
}

static struct yk_screen_facts facts(void)
{
    struct yk_screen_facts reported = {0};

    yk_receiver_report(&receiver, &reported, now, now);
    return reported;
}

START_TEST(a_stream_begins_with_a_key_frame_and_its_tables_before)
{
    start();
    take(UNIT(VIDEO, 0, PICTURE));
    take(UNIT(AUDIO, KEY, SOUND));
    ck_assert_uint_eq(read_packets(), 0);
    now += 40 * YK_MS;
    ck_assert_uint_eq(facts().waiting_ms, 40);
    take(UNIT(VIDEO, KEY, PICTURE));
    take(packet(VIDEO, 0, NULL, 0));
    take(UNIT(AUDIO, KEY, SOUND));
    ck_assert_uint_eq(read_packets(), 2 + 3);
    ck_assert_uint_eq(facts().waiting_ms, 0);
    now += 480 * YK_MS;
    take(UNIT(VIDEO, KEY, PICTURE));
    ck_assert_uint_eq(facts().key_frame_ms, 480);
}
END_TEST

START_TEST(a_key_frame_that_is_not_marked_is_found_after_two_seconds)
{
    static const struct {
        const char *bytes;
        bool is_key;
    } units[] = {
        {"\0\0\1\xe0\0\0\x80\0\0\0\0\1\x09\xf0\0\0\1\x67", true},  /* H.264: parameters */
        {"\0\0\1\xe0\0\0\x80\0\0\0\0\1\x09\xf0\0\0\1\x41", false}, /* a picture like others */
        {"\0\0\1\xe0\0\0\x80\0\0\0\0\1\x46\x01\0\0\1\x40", true},  /* HEVC: parameters */
        {"\0\0\1\xe0\0\0\x80\0\0\0\0\1\x46\x01\0\0\1\x02", false},
        {"\0\0\1\xe0\0\0\x80\0\0\0\0\1\xb3\xf0\0\0\1\x00", true}, /* MPEG-2: a sequence */
    };

    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        start();
        take(packet(VIDEO, 0, units[i].bytes, 18));
        now += 1999 * YK_MS;
        take(packet(VIDEO, 0, units[i].bytes, 18));
        ck_assert_uint_eq(read_packets(), 0);
        now += YK_MS;
        take(packet(VIDEO, 0, units[i].bytes, 18));
        ck_assert_msg((read_packets() > 0) == units[i].is_key, "unit %zu", i);
    }
}
END_TEST

START_TEST(a_stream_without_key_frames_begins_after_three_seconds)
{
    start();
    take(UNIT(VIDEO, 0, PICTURE));
    now += 3 * YK_SECOND;
    take(UNIT(VIDEO, 0, PICTURE));
    ck_assert_uint_eq(read_packets(), 2 + 1);
}
END_TEST

START_TEST(a_stream_without_pictures_that_can_be_decoded_does_not_begin)
{
    yk_receiver_start(&receiver);
    take(UNIT(0, 0, PROGRAMS));
    for (int i = 0; i < 10; i++) {
        take(UNIT(0x20, 0, STREAMS("\x06")));
        take(UNIT(AUDIO, KEY, SOUND));
        take(UNIT(VIDEO, KEY, PICTURE));
        now += YK_SECOND;
    }
    ck_assert_uint_eq(read_packets(), 0);
    ck_assert_uint_eq(facts().waiting_ms, 10000);
}
END_TEST

START_TEST(pictures_of_another_codec_are_another_stream)
{
    start();
    take(UNIT(VIDEO, KEY, PICTURE));
    ck_assert(!take(UNIT(0x20, 0, STREAMS("\x1b"))));
    ck_assert(take(UNIT(0x20, 0, STREAMS("\x24"))));
    take(UNIT(VIDEO, KEY, PICTURE));
    ck_assert_uint_eq(read_packets(), 0); /* the demuxer needs the tables again */
    take(UNIT(0, 0, PROGRAMS));
    take(UNIT(0x20, 0, STREAMS("\x24")));
    take(UNIT(VIDEO, KEY, PICTURE));
    ck_assert(read_packets() > 2);
}
END_TEST

START_TEST(a_table_may_be_longer_than_a_packet)
{
    /* 200 bytes of descriptors come before the streams. */
    static const char head[] = "\0\2\xb0\xda\0\1\xc1\0\0\xe1\0\xf0\xc8";
    char tail[YK_TS_SIZE];
    struct yk_slice rest;

    yk_receiver_start(&receiver);
    take(UNIT(0, 0, PROGRAMS));
    take(UNIT(0x20, 0, head));
    memset(tail, 0, sizeof tail);
    memcpy(tail + 200 - (YK_TS_SIZE - 6 - (sizeof head - 1)), "\x1b\xe1\0\xf0\0....", 9);
    rest = packet(0x20, 0, NULL, 0);
    memcpy(datagram + 6, tail, YK_TS_SIZE - 6);
    take(rest);
    take(UNIT(VIDEO, KEY, PICTURE));
    ck_assert_uint_eq(read_packets(), 3 + 1);
}
END_TEST

START_TEST(what_is_missing_is_counted)
{
    start();
    take(UNIT(VIDEO, KEY, PICTURE));
    take(packet(VIDEO, 0, NULL, 0));
    counters[VIDEO]--; /* one may come twice */
    take(packet(VIDEO, 0, NULL, 0));
    ck_assert_uint_eq(facts().lost, 0);
    counters[VIDEO] += 3;
    take(packet(VIDEO, 0, NULL, 0));
    ck_assert_uint_eq(facts().lost, 3);
    counters[VIDEO] += 5;
    take(packet(VIDEO, DISCONTINUITY, NULL, 0));
    ck_assert_uint_eq(facts().lost, 3);
    ck_assert_uint_eq(facts().packets, 2 + 5);
}
END_TEST

START_TEST(a_packet_may_come_in_two_datagrams_or_in_rtp)
{
    uint8_t rtp[12 + YK_TS_SIZE] = {0x80, 33, 0x47};
    struct yk_slice whole;

    start();
    take(UNIT(VIDEO, KEY, PICTURE));
    whole = packet(VIDEO, 0, NULL, 0);
    take((struct yk_slice){whole.data, 100});
    take((struct yk_slice){whole.data + 100, whole.size - 100});
    memcpy(rtp + 12, packet(VIDEO, 0, NULL, 0).data, YK_TS_SIZE);
    take((struct yk_slice){rtp, sizeof rtp});
    ck_assert_uint_eq(read_packets(), 2 + 3);
    ck_assert_uint_eq(facts().lost, 0);
}
END_TEST

START_TEST(a_torn_packet_is_left_out)
{
    uint8_t two[2 * YK_TS_SIZE];

    start();
    take(UNIT(VIDEO, KEY, PICTURE));
    take((struct yk_slice){packet(VIDEO, 0, NULL, 0).data, 100});
    memcpy(two, packet(VIDEO, 0, NULL, 0).data, YK_TS_SIZE);
    memcpy(two + YK_TS_SIZE, packet(VIDEO, 0, NULL, 0).data, YK_TS_SIZE);
    take((struct yk_slice){two, sizeof two});
    ck_assert_uint_eq(read_packets(), 2 + 3);
    ck_assert_uint_eq(facts().lost, 1);
}
END_TEST

START_TEST(a_second_sender_waits_until_the_first_is_silent)
{
    start();
    take(UNIT(VIDEO, KEY, PICTURE));
    now += 499 * YK_MS;
    ck_assert(!yk_receiver_handle(&receiver, other, UNIT(VIDEO, KEY, PICTURE), now));
    ck_assert_uint_eq(read_packets(), 2 + 1);
    ck_assert_str_eq(facts().sender, "10.0.0.7:5000");
    ck_assert_str_eq(facts().second_sender, "10.0.0.8:5000");
    now += YK_MS;
    ck_assert(yk_receiver_handle(&receiver, other, UNIT(VIDEO, 0, PICTURE), now));
    ck_assert_uint_eq(read_packets(), 0);
    ck_assert_str_eq(facts().sender, "10.0.0.8:5000");
    now += 11 * YK_SECOND;
    ck_assert_str_eq(facts().second_sender, "");
}
END_TEST

START_TEST(after_a_first_sender_without_pictures_comes_whoever_sends_next)
{
    start();
    yk_receiver_cut_sender(&receiver);
    yk_receiver_handle(&receiver, other, UNIT(VIDEO, KEY, PICTURE), now);
    ck_assert_str_eq(facts().sender, "10.0.0.8:5000");
}
END_TEST

START_TEST(a_sender_without_pictures_gives_way_to_one_with_a_stream)
{
    static const struct yk_address stranger = {{10, 0, 0, 9}, 5000};
    const struct yk_slice junk = {(const uint8_t *)"G", 1};

    yk_receiver_start(&receiver);
    for (int i = 0; i < 200; i++, now += 10 * YK_MS) {
        yk_receiver_handle(&receiver, other, junk, now);
        ck_assert(!take(UNIT(0, 0, PROGRAMS)));
    }
    yk_receiver_handle(&receiver, stranger, junk, now);
    ck_assert_str_eq(facts().sender, "10.0.0.8:5000");
    ck_assert(take(UNIT(0, 0, PROGRAMS)));
    take(UNIT(0x20, 0, STREAMS("\x1b")));
    for (int i = 0; i < 300; i++, now += 10 * YK_MS) {
        take(UNIT(VIDEO, KEY, PICTURE));
        ck_assert(!yk_receiver_handle(&receiver, other, UNIT(AUDIO, 0, SOUND), now));
    }
    ck_assert_str_eq(facts().sender, "10.0.0.7:5000");
}
END_TEST

START_TEST(where_nobody_reads_it_goes_on_with_a_later_key_frame)
{
    start();
    take(UNIT(VIDEO, KEY, PICTURE));
    for (size_t i = 0; i < YK_RING_SIZE / YK_TS_SIZE; i++) {
        take(packet(VIDEO, 0, NULL, 0));
    }
    ck_assert_uint_eq(read_packets(), 0);
    take(UNIT(0, 0, PROGRAMS));
    take(UNIT(0x20, 0, STREAMS("\x1b")));
    take(UNIT(VIDEO, KEY, PICTURE));
    ck_assert_uint_eq(read_packets(), 2 + 1);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_stream_begins_with_a_key_frame_and_its_tables_before,
                                  a_key_frame_that_is_not_marked_is_found_after_two_seconds,
                                  a_stream_without_key_frames_begins_after_three_seconds,
                                  a_stream_without_pictures_that_can_be_decoded_does_not_begin,
                                  pictures_of_another_codec_are_another_stream,
                                  a_table_may_be_longer_than_a_packet,
                                  what_is_missing_is_counted,
                                  a_packet_may_come_in_two_datagrams_or_in_rtp,
                                  a_torn_packet_is_left_out,
                                  a_second_sender_waits_until_the_first_is_silent,
                                  after_a_first_sender_without_pictures_comes_whoever_sends_next,
                                  a_sender_without_pictures_gives_way_to_one_with_a_stream,
                                  where_nobody_reads_it_goes_on_with_a_later_key_frame,
                                  NULL};

    return suite_main("screen receiver", tests);
}
