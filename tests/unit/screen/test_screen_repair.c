/* The encoder's packer, a faulty network and a screen's receiver together. */
#include "lib/suite.h"
#include "media/packer.h"
#include "screen/damage.h"
#include "unit/mux_rig.h"

#define PERIOD (33 * YK_MS)
#define FRAME_SIZE 16000 /* 4 Mbit/s */

enum fate { DELIVER, LOSE, DUPLICATE, DELAY, CORRUPT };

static struct yk_packer packer;
static struct yk_marker marker = {.has_whole_frames = true, .sends_key_frames = true};
static enum fate (*choose_fate)(bool is_repair);
static unsigned media_count, repair_count; /* datagrams, with the one that is being sent */
static size_t media_bytes, repair_bytes;
static uint64_t network_seed, content_seed;
static uint64_t digests[2]; /* of the output's video and audio packets */

static uint32_t draw(uint64_t *seed)
{
    *seed = *seed * UINT64_C(6364136223846793005) + 1;
    return (uint32_t)(*seed >> 33);
}

static void deliver(struct yk_slice datagram)
{
    mux.ended += yk_receiver_handle(&mux.receiver, mux.from, datagram, mux.now);
}

static void transmit(void *context, struct yk_slice datagram)
{
    static uint8_t delayed[YK_REPAIR_SIZE], copy[YK_REPAIR_SIZE];
    static size_t delayed_size;
    struct yk_repair_datagram repair;
    bool is_repair = yk_repair_read(&repair, datagram);
    enum fate fate;

    (void)context;
    *(is_repair ? &repair_count : &media_count) += 1;
    *(is_repair ? &repair_bytes : &media_bytes) += datagram.size;
    fate = choose_fate != NULL ? choose_fate(is_repair) : DELIVER;
    if (fate == DELAY && delayed_size == 0) {
        memcpy(delayed, datagram.data, delayed_size = datagram.size);
        return;
    }
    memcpy(copy, datagram.data, datagram.size);
    copy[datagram.size / 2 + 5] ^= fate == CORRUPT;
    for (int i = 0; i < (fate == LOSE ? 0 : fate == DUPLICATE ? 2 : 1); i++) {
        deliver((struct yk_slice){copy, datagram.size});
    }
    if (delayed_size > 0) {
        deliver((struct yk_slice){delayed, delayed_size});
        delayed_size = 0;
    }
}

static void pack(struct yk_slice packet)
{
    yk_packer_add(&packer, packet.data);
}

static void send_video(size_t size, bool is_key)
{
    static uint8_t frame[290000];
    struct yk_slice start = is_key ? BYTES(H264_KEY) : BYTES(H264_DELTA);
    uint8_t packet[YK_TS_SIZE];

    for (size_t i = 0; i < size; i++) {
        frame[i] = i < start.size ? start.data[i] : (uint8_t)(draw(&content_seed) | 0x80);
    }
    if (is_key) {
        yk_marker_write(packet, marker);
        yk_packer_add(&packer, packet);
        mux_send_tables();
    }
    mux_send_frame((struct mux_track){.pid = 0x100, .frame = {frame, size}});
    yk_packer_end_frame(&packer, marker, mux.now);
}

static void read_output(void)
{
    for (size_t i = 0, count = mux_read(); i < count; i++) {
        const uint8_t *packet = mux.output + i * YK_TS_SIZE;
        uint64_t *digest = &digests[packet[2] & 1];

        *digest = *digest * 31 + yk_ts_hash((struct yk_slice){packet, YK_TS_SIZE});
    }
}

/* Frames of varying size around `size`, each with an audio frame. */
static void play(unsigned frames, size_t size)
{
    for (unsigned i = 0; i < frames; i++) {
        mux.now += PERIOD;
        send_video(size / 2 + draw(&content_seed) % size, false);
        mux_send_frame(mux.programs[0].tracks[1]);
        yk_packer_flush(&packer, mux.now);
        read_output();
    }
}

static void start(void)
{
    mux_start();
    memset(mux.counters, 0, sizeof mux.counters);
    mux.intercept = pack;
    packer = (struct yk_packer){.send = transmit};
    choose_fate = NULL;
    network_seed = content_seed = 1;
    for (int i = 0; i < 3; i++) {
        mux.now += PERIOD;
        send_video(FRAME_SIZE, true);
        play(1, FRAME_SIZE);
    }
    media_count = repair_count = 0;
    media_bytes = repair_bytes = 0;
    digests[0] = digests[1] = 0;
}

static bool wants_key_frame(void)
{
    return yk_receiver_supply(&mux.receiver, mux.now).wants_key_frame;
}

/* The player gets the same bytes as without faults. Returns the number of repaired packets. */
static uint64_t expect_intact(enum fate (*fate)(bool is_repair), unsigned frames, size_t size)
{
    uint64_t expected[2];

    for (int round = 0; round < 2; round++) {
        memcpy(expected, digests, sizeof expected);
        start();
        choose_fate = round == 0 ? NULL : fate;
        play(frames, size);
        choose_fate = NULL;
        play(4, size);
    }
    ck_assert_mem_eq(digests, expected, sizeof expected);
    ck_assert_uint_eq(mux_facts()->lost, 0);
    ck_assert(!wants_key_frame());
    return mux_facts()->repaired;
}

static unsigned first_lost, lost_count;

static enum fate lose_run(bool is_repair)
{
    return !is_repair && media_count - first_lost < lost_count ? LOSE : DELIVER;
}

START_TEST(any_single_datagram_is_restored)
{
    static const size_t sizes[] = {100, 2000, FRAME_SIZE};

    lost_count = 1;
    for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
        for (first_lost = 1; first_lost <= 40; first_lost++) {
            ck_assert_uint_gt(expect_intact(lose_run, i == 0 ? 20 : i == 1 ? 16 : 5, sizes[i]), 0);
        }
    }
}
END_TEST

START_TEST(a_burst_in_a_large_frame_is_restored)
{
    first_lost = 70;
    lost_count = 5;
    ck_assert_uint_eq(expect_intact(lose_run, 1, 190000), 5 * YK_MEDIA_PACKETS);
}
END_TEST

/* The same keyframe each time, and then frames of one packet, five per second. */
static void play_still(unsigned repeats)
{
    content_seed = 1;
    for (unsigned i = 0; i <= repeats; i++) {
        mux.now += 200 * YK_MS;
        send_video(i == 0 ? FRAME_SIZE : 20, i == 0);
        read_output();
    }
}

/* With one of these counts, the counters repeat too, and so do whole datagrams. */
START_TEST(a_datagram_that_equals_one_of_the_last_keyframe_is_restored)
{
    lost_count = 1;
    for (unsigned repeats = 5; repeats < 5 + 16; repeats++) {
        for (first_lost = 1; first_lost <= 13; first_lost++) {
            start();
            play_still(repeats);
            media_count = 0;
            choose_fate = lose_run;
            play_still(repeats);
            ck_assert_uint_eq(mux_facts()->lost, 0);
            ck_assert_uint_gt(mux_facts()->repaired, 0);
            ck_assert(!wants_key_frame());
        }
    }
}
END_TEST

static enum fate lose_one_percent(bool is_repair)
{
    (void)is_repair;
    return draw(&network_seed) % 100 == 0 ? LOSE : DELIVER;
}

START_TEST(one_percent_loss_rarely_damages_the_picture)
{
    unsigned damages = 0;

    start();
    choose_fate = lose_one_percent;
    for (int frame = 0; frame < 1800; frame++) {
        play(1, FRAME_SIZE);
        if (wants_key_frame()) {
            damages++;
            send_video(FRAME_SIZE, true);
        }
    }
    ck_assert_uint_gt(mux_facts()->repaired, 1000);
    ck_assert_uint_le(damages, 3); /* in a minute */
}
END_TEST

START_TEST(repair_data_stays_within_its_share)
{
    for (size_t size = 2500; size < 200000; size *= 2) {
        start();
        play(size < FRAME_SIZE ? 100 : 20, size);
        ck_assert_uint_gt(repair_bytes * 100, media_bytes * (YK_REPAIR_PERCENT - 2));
        ck_assert_uint_le(repair_bytes * 100, media_bytes * (YK_REPAIR_PERCENT + 2));
    }
}
END_TEST

static enum fate shuffle(bool is_repair)
{
    unsigned luck = draw(&network_seed) % 10;

    (void)is_repair;
    return luck == 0 ? DELAY : luck == 1 ? DUPLICATE : DELIVER;
}

START_TEST(reordered_and_duplicated_datagrams_are_no_loss)
{
    expect_intact(shuffle, 100, FRAME_SIZE);
}
END_TEST

static enum fate block_repairs(bool is_repair)
{
    return is_repair ? LOSE : DELIVER;
}

START_TEST(blocked_repair_data_costs_only_the_repair)
{
    ck_assert_uint_eq(expect_intact(block_repairs, 100, FRAME_SIZE), 0);
    start();
    choose_fate = block_repairs;
    for (int frame = 0; frame < 100; frame++) {
        mux.now += PERIOD;
        send_video(FRAME_SIZE, false);
        ck_assert_uint_gt(mux_read(), FRAME_SIZE / YK_TS_SIZE); /* nothing waits */
    }
}
END_TEST

START_TEST(unrepaired_loss_asks_for_a_keyframe_until_one_arrives)
{
    /* The second run loses 48 packets, which the continuity counters do not show. */
    for (lost_count = 7; lost_count <= 8; lost_count++) {
        start();
        first_lost = 3;
        choose_fate = lose_run;
        mux.now += PERIOD;
        send_video(FRAME_SIZE, false);
        ck_assert(wants_key_frame());
        ck_assert_uint_eq(mux_facts()->lost, lost_count * YK_MEDIA_PACKETS % 16);
        ck_assert(yk_receiver_supply(&mux.receiver, mux.now).is_disturbed);
        ck_assert_uint_gt(mux_read(), 30); /* the rest does not wait */
        play(10, FRAME_SIZE);
        ck_assert(wants_key_frame());
        mux.now += PERIOD;
        send_video(FRAME_SIZE, true);
        ck_assert(!wants_key_frame());
    }
}
END_TEST

START_TEST(a_sender_that_copies_its_video_is_not_asked)
{
    marker.sends_key_frames = false;
    start();
    first_lost = 3;
    lost_count = 7;
    choose_fate = lose_run;
    play(5, FRAME_SIZE);
    ck_assert_uint_gt(mux_facts()->lost, 0);
    ck_assert(!wants_key_frame());
}
END_TEST

static enum fate corrupt_repairs(bool is_repair)
{
    return is_repair ? CORRUPT : lose_run(false);
}

START_TEST(wrong_repair_data_restores_nothing)
{
    start();
    first_lost = 3;
    lost_count = 1;
    choose_fate = corrupt_repairs;
    play(5, FRAME_SIZE);
    ck_assert_uint_eq(mux_facts()->repaired, 0);
    ck_assert_uint_eq(mux_facts()->lost, YK_MEDIA_PACKETS);
}
END_TEST

static enum fate lose_run_and_repairs(bool is_repair)
{
    return is_repair ? LOSE : lose_run(false);
}

START_TEST(datagrams_wait_for_repair_data_only_briefly)
{
    start();
    first_lost = 3;
    lost_count = 1;
    choose_fate = lose_run_and_repairs;
    send_video(FRAME_SIZE, false);
    ck_assert_uint_eq(mux_read(), 2 * YK_MEDIA_PACKETS);
    yk_receiver_tick(&mux.receiver, mux.now + YK_REPAIR_WAIT);
    ck_assert_uint_gt(mux_read(), 60);
}
END_TEST

/* The demuxer's extra packet is the last, starts a unit and repeats the counter. */
START_TEST(a_marker_completes_a_frame_of_any_size)
{
    start();
    for (size_t size = 50; size < 290000; size += size < 3000 ? 91 : size) {
        const uint8_t *last;

        mux.now += PERIOD;
        send_video(size, false);
        last = mux.output + (mux_read() - 1) * YK_TS_SIZE;
        ck_assert(last[1] == 0x41 && last[2] == 0 && last[4] == 182 && last[5] == 0x80);
        ck_assert_uint_eq(last[3] & 0xf, last[3 - YK_TS_SIZE] & 0xf);
    }
    ck_assert(yk_receiver_supply(&mux.receiver, mux.now).has_whole_frames);
    marker.has_whole_frames = false;
    send_video(FRAME_SIZE, true);
    ck_assert_uint_eq(mux.ended, 1);
    ck_assert(!yk_receiver_supply(&mux.receiver, mux.now).has_whole_frames);
}
END_TEST

START_TEST(an_urgent_block_ends_within_30_ms_with_three_repair_datagrams)
{
    start();
    yk_packer_flush(&packer, mux.now += 2 * YK_BLOCK_TIME);
    packer.is_urgent = true;
    repair_count = 0;
    for (unsigned period = 1; period <= 12; period++) {
        mux_send_frame(mux.programs[0].tracks[1]);
        yk_packer_flush(&packer, mux.now += 10 * YK_MS);
        ck_assert_uint_eq(repair_count, period / 4 * 3);
    }
}
END_TEST

START_TEST(a_screen_with_a_bad_cable_asks_once_in_five_seconds)
{
    struct yk_damage damage = {0};
    yk_time now = YK_HOUR;

    ck_assert(!yk_damage_check(&damage, false, now));
    for (; now < YK_HOUR + 2 * YK_SECOND; now += 10 * YK_MS) {
        yk_damage_check(&damage, true, now);
    }
    ck_assert_uint_eq(damage.requests, 3);
    for (; now < YK_HOUR + 62 * YK_SECOND; now += 10 * YK_MS) {
        yk_damage_check(&damage, true, now);
    }
    ck_assert_uint_eq(damage.requests, 3 + 12);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {any_single_datagram_is_restored,
                                  a_burst_in_a_large_frame_is_restored,
                                  a_datagram_that_equals_one_of_the_last_keyframe_is_restored,
                                  one_percent_loss_rarely_damages_the_picture,
                                  repair_data_stays_within_its_share,
                                  reordered_and_duplicated_datagrams_are_no_loss,
                                  blocked_repair_data_costs_only_the_repair,
                                  unrepaired_loss_asks_for_a_keyframe_until_one_arrives,
                                  a_sender_that_copies_its_video_is_not_asked,
                                  wrong_repair_data_restores_nothing,
                                  datagrams_wait_for_repair_data_only_briefly,
                                  a_marker_completes_a_frame_of_any_size,
                                  an_urgent_block_ends_within_30_ms_with_three_repair_datagrams,
                                  a_screen_with_a_bad_cable_asks_once_in_five_seconds,
                                  NULL};

    return suite_main("screen repair", tests);
}
