/* The bytes of markers and repair datagrams (docs/api/stream-format.md), and pacing. */
#include "lib/suite.h"
#include "media/erasure.h"
#include "media/pacer.h"

START_TEST(a_marker_has_the_documented_bytes)
{
    struct yk_marker marker = {.has_whole_frames = true, .hold_ms = 300};
    uint8_t packet[YK_TS_SIZE];

    yk_marker_write(packet, marker);
    ck_assert_mem_eq(packet, "\x47\x1f\xff\x10yoke\1\1\1\x2c\xff", 13);
    packet[3] = 0x17; /* a multiplexer may count null packets */
    packet[9] = 0xfe; /* with flags of the future */
    ck_assert(yk_marker_read(&marker, packet));
    ck_assert(!marker.has_whole_frames && marker.sends_key_frames && marker.hold_ms == 300);
    ck_assert(marker.has_own_shape);
    yk_marker_write(packet, (struct yk_marker){.has_own_shape = true});
    ck_assert_uint_eq(packet[9], 4);
    packet[8] = 3;
    ck_assert(!yk_marker_read(&marker, packet));
}
END_TEST

static size_t write_example(uint8_t datagram[YK_REPAIR_SIZE])
{
    struct yk_repair_datagram repair = {.block = {2, 3, 1, {0x01020304, 0xa0b0c0d0}}, .index = 2};

    memset(repair.symbol, 0x55, sizeof repair.symbol);
    yk_repair_write(datagram, &repair);
    return yk_repair_size(&repair.block);
}

START_TEST(a_repair_datagram_has_the_documented_bytes)
{
    uint8_t datagram[YK_REPAIR_SIZE];
    struct yk_repair_datagram repair;

    ck_assert_uint_eq(write_example(datagram), 2 * YK_TS_SIZE);
    ck_assert_mem_eq(datagram, "\x47\x1f\xff\x10yoke\2\2\3\2\1\1\2\3\4\xa0\xb0\xc0\xd0\x55", 22);
    ck_assert_mem_eq(datagram + YK_TS_SIZE, "\x47\x1f\xff\x10\x55", 5);
    ck_assert(yk_repair_read(&repair, (struct yk_slice){datagram, (size_t)2 * YK_TS_SIZE}));
    ck_assert_uint_eq(repair.block.checksums[1], 0xa0b0c0d0);
    ck_assert_uint_eq(yk_erasure_checksum(yk_slice_of("123456789")), 0xcbf43926);
}
END_TEST

START_TEST(malformed_repair_datagrams_are_rejected)
{
    static const uint8_t edits[][2] = {{4, 'Y'}, {9, 0},  {9, 33}, {10, 2},
                                       {10, 9},  {12, 0}, {12, 2}, {YK_TS_SIZE + 2, 0}};
    uint8_t datagram[YK_REPAIR_SIZE];
    struct yk_repair_datagram repair;
    size_t size = write_example(datagram);

    for (size_t other = 0; other <= sizeof datagram; other++) {
        ck_assert(yk_repair_read(&repair, (struct yk_slice){datagram, other}) == (other == size));
    }
    for (size_t i = 0; i < sizeof edits / sizeof *edits; i++) {
        write_example(datagram);
        datagram[edits[i][0]] = edits[i][1];
        ck_assert(!yk_repair_read(&repair, (struct yk_slice){datagram, size}));
    }
}
END_TEST

/* In GF(256) with the polynomial 0x11d, 1/2 is 0x8e and 1/3 is 0xf4. */
START_TEST(repair_symbols_use_the_documented_coefficients)
{
    static struct yk_symbols symbols;

    symbols.bytes[0][0] = symbols.bytes[1][1] = 1;
    yk_erasure_encode(&(struct yk_block){.media_count = 2, .repair_count = 2, .packets = 1},
                      &symbols);
    ck_assert_mem_eq(symbols.bytes[2], "\x8e\xf4\0", 3);
    ck_assert_mem_eq(symbols.bytes[3], "\xf4\x8e\0", 3);
}
END_TEST

START_TEST(any_loss_up_to_the_number_of_repair_symbols_is_restored)
{
    static struct yk_symbols sent, received;
    unsigned seed = 1;

    for (int round = 0; round < 300; round++) {
        struct yk_block block = {.media_count = 1 + round % YK_BLOCK_MEDIA_MAX,
                                 .repair_count = 1 + rand_r(&seed) % YK_BLOCK_REPAIRS_MAX,
                                 .packets = 1};
        int total = block.media_count + block.repair_count, lost = 0;
        int losses = rand_r(&seed) % (block.repair_count + 2);

        for (int i = 0; i < total; i++) {
            sent.is_present[i] = true;
            for (size_t j = 0; j < YK_SYMBOL_SIZE(1); j++) {
                sent.bytes[i][j] = (uint8_t)rand_r(&seed);
            }
        }
        yk_erasure_encode(&block, &sent);
        received = sent;
        while (lost < losses) {
            int i = rand_r(&seed) % total;

            lost += received.is_present[i];
            received.is_present[i] = false;
            memset(received.bytes[i], 0x55, YK_SYMBOL_SIZE(1));
        }
        ck_assert(yk_erasure_decode(&block, &received) == (lost <= block.repair_count));
        for (int i = 0; i < block.media_count && lost <= block.repair_count; i++) {
            ck_assert_mem_eq(received.bytes[i], sent.bytes[i], YK_SYMBOL_SIZE(1));
        }
    }
}
END_TEST

/* Sends a second of frames as fast as the pacer allows. Returns when the last one was sent. */
static int64_t send_frames(struct yk_pacer *pacer, int64_t now, int datagrams, size_t *most_per_ms)
{
    static int64_t times[30 * 1000];
    size_t count = 0, oldest = 0;

    for (int64_t frame = 0, start = now; frame < 30; frame++) {
        now = now > start + frame * 33333 ? now : start + frame * 33333;
        for (int i = 0; i < datagrams; i++, now += 5) {
            now =
                yk_pacer_due(pacer, YK_MEDIA_SIZE) > now ? yk_pacer_due(pacer, YK_MEDIA_SIZE) : now;
            yk_pacer_sent(pacer, YK_MEDIA_SIZE, now, now + 5);
            times[count++] = now;
            while (times[oldest] < now - 1000) {
                oldest++;
            }
            if ((count - oldest) * YK_MEDIA_SIZE > *most_per_ms) {
                *most_per_ms = (count - oldest) * YK_MEDIA_SIZE;
            }
        }
    }
    return now;
}

START_TEST(bursts_are_limited_without_throttling_a_fast_stream)
{
    struct yk_pacer pacer = {0};
    size_t most = 0;

    ck_assert_int_lt(send_frames(&pacer, 1000000, 90, &most), 2000000); /* 24 Mbit/s */
    ck_assert_uint_le(most, 16384);
    ck_assert_int_lt(send_frames(&pacer, 2000000, 600, &most), 3000000); /* 162 Mbit/s */
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_marker_has_the_documented_bytes,
                                  a_repair_datagram_has_the_documented_bytes,
                                  malformed_repair_datagrams_are_rejected,
                                  repair_symbols_use_the_documented_coefficients,
                                  any_loss_up_to_the_number_of_repair_symbols_is_restored,
                                  bursts_are_limited_without_throttling_a_fast_stream,
                                  NULL};

    return suite_main("stream format", tests);
}
