/* Packet sizes, RTP, and seeded histories of duplicated, reordered and lost datagrams. */
#include "lib/suite.h"
#include "unit/mux_rig.h"

#define DATAGRAMS 200
#define BATCH 7 /* packets per datagram */
#define PACKETS ((size_t)DATAGRAMS * BATCH)
#define SEEDS 24

static uint8_t packets[PACKETS][YK_TS_SIZE];
static unsigned state;
static bool is_rtp;
/* Plain UDP with several tracks: beyond a short distance, several orders can fit the counters. */
static bool is_ambiguous;
static uint16_t first_sequence;
static uint8_t source;

static size_t pick(size_t count)
{
    return (size_t)rand_r(&state) % count;
}

/* Opens a stream and generates its next packets. Odd seeds use RTP; half of the seeds have audio. */
static void start(unsigned seed)
{
    state = seed;
    is_rtp = seed % 2 != 0;
    is_ambiguous = seed % 4 == 2;
    first_sequence = (uint16_t)(UINT16_MAX - pick(DATAGRAMS));
    mux_start();
    mux_play(40);
    mux_read();
    for (size_t i = 0; i < PACKETS; i++) {
        uint16_t pid = seed % 4 >= 2 && pick(10) == 0 ? 0x101 : 0x100;

        memcpy(packets[i], mux_packet(pid, false, (struct yk_slice){(uint8_t *)&i, sizeof i}).data,
               YK_TS_SIZE);
    }
}

/* RTP gets random CSRCs, extension and padding, all filled with sync bytes. */
static void send_bytes(const uint8_t *bytes, size_t size, size_t index)
{
    size_t sources = pick(16), words = pick(4), padding = is_rtp ? pick(3) * 94 : 0;
    size_t sequence = first_sequence + index, header = 0;
    uint8_t out[2048];

    memset(out, 0x47, sizeof out);
    if (is_rtp) {
        out[0] =
            (uint8_t)(0x80 | (padding > 0 ? 0x20 : 0) | (words > 0 ? 0x10 : 0) | (uint8_t)sources);
        memcpy(out + 1, (uint8_t[]){33, (uint8_t)(sequence >> 8), (uint8_t)sequence}, 3);
        out[11] = source;
        memcpy(out + 14 + 4 * sources, (uint8_t[]){0, (uint8_t)(words - 1)}, 2);
        header = 12 + 4 * (sources + words);
        out[header + size + padding - 1] = (uint8_t)padding;
    }
    memcpy(out + header, bytes, size);
    mux.now += YK_MS;
    mux_send((struct yk_slice){out, header + size + padding});
}

static void send_datagram(size_t index)
{
    send_bytes((const uint8_t *)packets + index * BATCH * YK_TS_SIZE, BATCH * sizeof *packets,
               index);
}

static void assert_intact(unsigned seed)
{
    size_t count = mux_read();

    ck_assert_msg(count == PACKETS, "seed %u: %zu packets", seed, count);
    ck_assert_msg(memcmp(mux.output, packets, sizeof packets) == 0, "seed %u: wrong data", seed);
    ck_assert_uint_eq(mux_facts()->lost, 0);
}

START_TEST(ordered_datagrams_are_not_delayed)
{
    for (unsigned seed = 0; seed < 4; seed++) {
        start(seed);
        for (size_t i = 0; i < DATAGRAMS; i++) {
            send_datagram(i);
            ck_assert_uint_eq(mux_read(), BATCH);
        }
    }
}
END_TEST

START_TEST(every_packet_size_plays_whole_or_split)
{
    static const size_t strides[] = {188, 192, 204, 208};
    static uint8_t bytes[PACKETS * 208];

    for (unsigned seed = 0; seed < 32; seed++) {
        size_t stride = strides[seed / 2 % 4], total = PACKETS * stride;
        size_t size = (size_t[]){stride, BATCH * stride, 1316, 1472}[seed / 8];

        start(seed);
        memset(bytes, 0x80, sizeof bytes); /* looks like RTP */
        for (size_t i = 0; i < PACKETS; i++) {
            memcpy(bytes + i * stride + (stride == 192 ? 4 : 0), packets[i], YK_TS_SIZE);
        }
        for (size_t at = 0; at < total; at += size) {
            send_bytes(bytes + at, total - at < size ? total - at : size, at / size);
        }
        assert_intact(seed);
    }
}
END_TEST

START_TEST(duplicates_are_dropped)
{
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        start(seed);
        for (size_t i = 0; i < DATAGRAMS; i++) {
            send_datagram(i);
            /* In plain UDP, a first duplicate whose counters fit passes as repeated content. */
            if (i == 0) {
                send_datagram(i);
            } else if (i >= seed / 4 * 3 && pick(3) == 0) {
                send_datagram(i - seed / 4 * 3);
            }
        }
        assert_intact(seed);
    }
}
END_TEST

START_TEST(late_datagrams_are_put_back_in_order)
{
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        start(seed);
        for (size_t i = 0, late; i < DATAGRAMS; i += late + 1) {
            late = i > 0 && i + 20 < DATAGRAMS ? pick(is_rtp ? 20 : is_ambiguous ? 3 : 7) : 0;
            for (size_t ahead = 1; ahead <= late; ahead++) {
                send_datagram(i + ahead);
            }
            send_datagram(i);
        }
        assert_intact(seed);
    }
}
END_TEST

START_TEST(shuffled_datagrams_are_put_back_in_order)
{
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        start(seed);
        for (size_t i = 0; i < DATAGRAMS; i += 4) {
            size_t mask = i > 0 ? pick(is_ambiguous ? 2 : 4) : 0;

            for (size_t j = 0; j < 4; j++) {
                send_datagram(i + (j ^ mask));
            }
        }
        assert_intact(seed);
    }
}
END_TEST

START_TEST(loss_is_counted_and_does_not_stall_or_reorder_the_rest)
{
    for (unsigned seed = 0; seed < SEEDS; seed++) {
        size_t kept = 0;

        start(seed);
        for (size_t i = 0, lost = 5; i < DATAGRAMS; i++) {
            if (i == lost && i + 40 < DATAGRAMS) {
                lost += 2 + pick(12);
                continue;
            }
            send_datagram(i);
            memmove(packets + kept, packets + i * BATCH, BATCH * sizeof *packets);
            kept += BATCH;
        }
        ck_assert_uint_eq(mux_read(), kept);
        ck_assert_msg(is_ambiguous || memcmp(mux.output, packets, mux.size) == 0, "seed %u", seed);
        ck_assert_uint_eq(mux_facts()->lost, PACKETS - kept);
    }
}
END_TEST

START_TEST(reordering_is_repaired_soon_after_loss)
{
    start(0);
    for (size_t i = 0; i < DATAGRAMS; i++) {
        if (i > 60 || i % 20 != 10) {
            send_datagram(i >= 80 && i % 10 < 2 ? i ^ 1 : i);
        }
        if (i == 99) {
            mux_read();
        }
    }
    ck_assert_uint_eq(mux_read(), PACKETS / 2);
    ck_assert(memcmp(mux.output, packets + PACKETS / 2, mux.size) == 0);
}
END_TEST

START_TEST(a_restarted_rtp_sender_loses_nothing)
{
    static const int jumps[] = {-100, -1, 50, 500, 30000, -30000};

    for (unsigned seed = 0; seed < 2 * sizeof jumps / sizeof *jumps; seed++) {
        start(1);
        for (size_t i = 0; i < DATAGRAMS; i++) {
            if (i == 100) {
                first_sequence = (uint16_t)(first_sequence + jumps[seed / 2]);
                source = (uint8_t)(source + seed % 2);
            }
            send_datagram(i);
        }
        assert_intact(seed);
    }
}
END_TEST

START_TEST(stray_datagrams_do_not_disturb_reordering)
{
    for (unsigned seed = 0; seed < 4; seed++) {
        start(seed);
        for (size_t i = 0; i < DATAGRAMS; i++) {
            send_datagram(i < 2 ? i : i ^ 1);
            mux_send(i % 3 == 0 ? BYTES("") : BYTES("\x80\xc9\0\1RTCP"));
        }
        assert_intact(seed);
    }
}
END_TEST

START_TEST(repeated_content_is_not_a_duplicate)
{
    for (size_t size = 1316; size <= 1472; size += 156) {
        start(0);
        for (size_t i = 16; i < PACKETS; i++) {
            memcpy(packets[i], packets[i % 16], YK_TS_SIZE);
        }
        for (size_t at = 0, total = sizeof packets; at < total; at += size) {
            send_bytes((const uint8_t *)packets + at, total - at < size ? total - at : size, 0);
        }
        assert_intact(0);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {ordered_datagrams_are_not_delayed,
                                  every_packet_size_plays_whole_or_split,
                                  duplicates_are_dropped,
                                  late_datagrams_are_put_back_in_order,
                                  shuffled_datagrams_are_put_back_in_order,
                                  loss_is_counted_and_does_not_stall_or_reorder_the_rest,
                                  reordering_is_repaired_soon_after_loss,
                                  a_restarted_rtp_sender_loses_nothing,
                                  stray_datagrams_do_not_disturb_reordering,
                                  repeated_content_is_not_a_duplicate,
                                  NULL};

    return suite_main("screen datagrams", tests);
}
