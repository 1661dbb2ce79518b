/* The stream clock alone, and as the receiver feeds it. */
#include <math.h>

#include "lib/suite.h"
#include "unit/mux_rig.h"

#define RATE 30
#define HOLD 0.2
#define WRAP_S (8589934592.0 / 90000)

static double wrapped(double timestamp)
{
    return timestamp - WRAP_S * (double)(int64_t)(timestamp / WRAP_S);
}

/* `uptime`: each host has its own monotonic clock. */
static yk_time host_time(yk_time uptime, double seconds)
{
    return uptime + (yk_time)(seconds * YK_SECOND);
}

static void arrive(struct yk_clock *clock, yk_time uptime, double timestamp, double seconds)
{
    yk_clock_frame(clock, wrapped(timestamp), host_time(uptime, seconds));
    yk_clock_limit(clock, wrapped(timestamp), host_time(uptime, seconds));
}

/* By how much the position is ahead of a timestamp. */
static double error_of(const struct yk_clock *clock, yk_time uptime, double timestamp, double at)
{
    return yk_timestamp_diff(yk_clock_position(clock, HOLD, host_time(uptime, at)), timestamp);
}

START_TEST(a_frame_is_due_a_hold_after_its_earliest_arrival)
{
    struct yk_clock clock = {0};

    ck_assert_double_eq(yk_clock_hold(&clock, HOLD), 0);
    for (int frame = 0; frame < 300; frame++) {
        double time = (double)frame / RATE;

        arrive(&clock, YK_HOUR, 50 + time, time + 0.01 * (frame % 7));
        ck_assert_double_eq_tol(error_of(&clock, YK_HOUR, 50 + time, time + HOLD), 0, 1e-6);
    }
}
END_TEST

START_TEST(screens_agree_three_seconds_after_joining_a_bursty_sender)
{
    struct yk_clock early = {0}, late = {0};

    for (int frame = 0; frame < 900; frame++) {
        double time = (double)frame / RATE, arrival = 0.1007 * (int)(time / 0.1007 + 1);

        arrive(&early, YK_HOUR, time, arrival);
        if (frame >= 317) {
            arrive(&late, 900 * YK_HOUR, time, arrival + 0.0002);
        }
        if (frame >= 317 + 3 * RATE) {
            ck_assert_double_eq_tol(error_of(&early, YK_HOUR, time, arrival),
                                    error_of(&late, 900 * YK_HOUR, time, arrival), 0.0003);
        }
    }
}
END_TEST

/* At five frames per second, for two wraps of the timestamps. */
START_TEST(a_sender_that_drifts_for_days_is_followed)
{
    for (int sign = -1; sign <= 1; sign += 2) {
        struct yk_clock clock = {0};
        double worst = 0;

        for (int frame = 0; frame < 5 * 28 * 3600; frame++) {
            double time = frame / 5.0, timestamp = WRAP_S - 100 + time * (1 + sign * 0.0002);
            double error;

            arrive(&clock, YK_HOUR, timestamp, time);
            error = fabs(error_of(&clock, YK_HOUR, timestamp, time + HOLD));
            worst = error > worst ? error : worst;
        }
        ck_assert_double_lt(worst, 0.001);
    }
}
END_TEST

START_TEST(one_stall_changes_nothing)
{
    struct yk_clock clock = {0};

    for (int frame = 0; frame < 900; frame++) {
        double time = (double)frame / RATE;

        arrive(&clock, YK_HOUR, time, time >= 10.2 && time < 13.2 ? 13.2 : time);
        ck_assert_double_eq_tol(error_of(&clock, YK_HOUR, time, time + HOLD), 0, 1e-6);
    }
}
END_TEST

START_TEST(a_late_keyframe_every_five_seconds_changes_nothing)
{
    struct yk_clock clock = {0};

    for (int frame = 1; frame < 1800; frame++) {
        double time = (double)frame / RATE;

        arrive(&clock, YK_HOUR, time, time);
        if (frame % (5 * RATE) == 0) {
            yk_clock_limit(&clock, time - 0.3, host_time(YK_HOUR, time));
        }
        ck_assert_double_eq(yk_clock_hold(&clock, HOLD), HOLD);
    }
}
END_TEST

START_TEST(the_hold_grows_while_data_is_regularly_late)
{
    struct yk_clock clock = {0};

    for (int frame = 0; frame < 1800; frame++) {
        double time = (double)frame / RATE;

        arrive(&clock, YK_HOUR, time, time);
        if (frame < 600 && frame % (2 * RATE) == 0) {
            yk_clock_limit(&clock, time - 0.7, host_time(YK_HOUR, time));
        }
        if (frame == 599) {
            ck_assert_double_eq_tol(yk_clock_hold(&clock, HOLD), 0.7, 1e-6);
        }
    }
    ck_assert_double_eq(yk_clock_hold(&clock, HOLD), HOLD);
}
END_TEST

START_TEST(a_sender_that_resumes_where_it_paused_is_followed_again)
{
    struct yk_clock clock = {0};

    for (int frame = 0; frame <= 13 * RATE; frame++) {
        double time = (double)frame / RATE;

        arrive(&clock, YK_HOUR, time, time < 10 ? time : time + 60);
        ck_assert_double_le(yk_clock_hold(&clock, HOLD), YK_CLOCK_HOLD_MAX_S);
    }
    ck_assert_double_eq_tol(error_of(&clock, YK_HOUR, 13, 73 + HOLD), 0, 1e-6);
}
END_TEST

START_TEST(reordered_timestamps_without_dts_are_followed)
{
    static const int shifts[] = {2, -1, -1}; /* a P-frame before its two B-frames */
    struct yk_clock clock = {0};

    for (int frame = 3; frame < 600; frame++) {
        arrive(&clock, YK_HOUR, (double)(frame + shifts[frame % 3]) / RATE, (double)frame / RATE);
        ck_assert_double_eq_tol(error_of(&clock, YK_HOUR, 2.0 / RATE, HOLD), 0, 1e-6);
    }
}
END_TEST

/* ---- in the receiver */

static struct yk_supply supply(void)
{
    return yk_receiver_supply(&mux.receiver, mux.now);
}

static void expect_hold(unsigned ms)
{
    double newest = (double)(mux.now + mux.programs[0].tracks[0].offset) / YK_SECOND;

    ck_assert(supply().is_timed);
    ck_assert(supply().is_immediate == (ms == 0));
    ck_assert_uint_eq(mux_facts()->hold_ms, ms);
    if (ms > 0) {
        ck_assert_double_eq_tol(yk_timestamp_diff(newest, supply().due), ms / 1000.0, 0.001);
    }
}

static void mark(uint16_t hold_ms)
{
    uint8_t packet[YK_TS_SIZE];

    yk_marker_write(packet, (struct yk_marker){.has_whole_frames = true, .hold_ms = hold_ms});
    mux_send((struct yk_slice){packet, sizeof packet});
}

static void start(bool has_audio)
{
    mux_start();
    mux.programs[0].tracks[1].pid *= has_audio;
}

START_TEST(the_hold_comes_from_the_source_or_the_marker_or_a_default)
{
    start(true);
    mux_play(1000);
    expect_hold(YK_HOLD_SOUND_MS);
    start(false);
    mux_play(1000);
    expect_hold(YK_HOLD_SILENT_MS);
    for (uint16_t ms = 0; ms <= 90; ms += 90) {
        start(false);
        mark(ms);
        mux_play(1000);
        expect_hold(ms);
    }
    mux.receiver.selector.preferences.selection =
        (struct yk_screen_selection){.has_hold = true, .hold_ms = 700};
    expect_hold(700);
}
END_TEST

START_TEST(a_tile_always_has_a_hold_whatever_its_audio)
{
    struct yk_screen_selection *selection = &mux.receiver.selector.preferences.selection;

    for (int has_audio = 0; has_audio <= 1; has_audio++) {
        start(has_audio);
        selection->tile = yk_tile_at(2, 2, 0);
        mux_play(1000);
        expect_hold(YK_HOLD_SOUND_MS);
    }
    start(false);
    selection->tile = yk_tile_at(2, 2, 0);
    mark(0);
    mux_play(1000);
    expect_hold(YK_HOLD_WALL_MS);
    selection->has_hold = true;
    expect_hold(YK_HOLD_WALL_MS);
    selection->hold_ms = 700;
    expect_hold(700);
}
END_TEST

START_TEST(late_audio_raises_even_a_hold_of_zero)
{
    start(true);
    mux.programs[0].tracks[1].offset = (yk_time)0 - 800 * YK_MS;
    mark(0);
    mux_play(2000);
    expect_hold(835);
}
END_TEST

static void play_encoder(unsigned frames, unsigned interval_ms)
{
    uint8_t packet[YK_TS_SIZE];

    yk_marker_write(packet, (struct yk_marker){
                                .has_whole_frames = true, .sends_key_frames = true, .hold_ms = 85});
    mux_send((struct yk_slice){packet, sizeof packet});
    for (unsigned i = 0; i < frames; i++) {
        mux.now += (interval_ms - 40) * YK_MS;
        mux_play(40);
        mux_send((struct yk_slice){packet, sizeof packet});
    }
}

START_TEST(a_still_picture_does_not_raise_the_hold_of_a_copying_decoder)
{
    for (unsigned interval_ms = 40; interval_ms <= 100; interval_ms += 60) {
        start(false);
        play_encoder(1, interval_ms);
        mux.receiver.timing.held_frames = 2;
        play_encoder(50, interval_ms);
        expect_hold(2 * interval_ms + 15);
        play_encoder(100, 200);
        expect_hold(2 * interval_ms + 15);
    }
}
END_TEST

START_TEST(a_late_player_may_catch_up_between_the_frames_of_a_still_picture)
{
    double newest;

    start(false);
    play_encoder(20, 200);
    newest = supply().video_ready;
    mux.now += 150 * YK_MS;
    ck_assert_double_gt(yk_timestamp_diff(supply().due, newest), 0.06);
    ck_assert_double_gt(yk_timestamp_diff(supply().video_ready, supply().due), 0);
}
END_TEST

static unsigned frames_after(double position)
{
    return yk_receiver_frames_after(&mux.receiver, position);
}

START_TEST(frames_are_counted_whatever_their_distance)
{
    double at_rest;

    start(false);
    play_encoder(20, 40);
    at_rest = supply().video_ready;
    ck_assert_uint_eq(frames_after(at_rest), 0);
    play_encoder(1, 200);
    ck_assert_uint_eq(frames_after(at_rest), 1);
    play_encoder(2, 40);
    ck_assert_uint_eq(frames_after(at_rest), 3);
    mux_play(40); /* without its marker, this frame is incomplete */
    ck_assert_uint_eq(frames_after(at_rest), 3);
    mux.receiver.timing.held_frames = 2;
    ck_assert_uint_eq(frames_after(at_rest), 1);
}
END_TEST

START_TEST(the_clock_restarts_when_timestamps_jump)
{
    static const yk_time jumps[] = {YK_HOUR, (yk_time)0 - YK_HOUR, (yk_time)0 - 5 * YK_SECOND};
    struct mux_track *video = &mux.programs[0].tracks[0];

    start(false);
    mux_play(5000);
    for (size_t i = 0; i < sizeof jumps / sizeof *jumps; i++) {
        video->offset += jumps[i];
        video->frame = BYTES(H264_DELTA);
        mux_play(200);
        ck_assert(!supply().is_timed); /* the player still has the old timestamps */
        video->frame = BYTES(H264_KEY);
        mux_play(1000);
        expect_hold(YK_HOLD_SILENT_MS);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_frame_is_due_a_hold_after_its_earliest_arrival,
                                  screens_agree_three_seconds_after_joining_a_bursty_sender,
                                  a_sender_that_drifts_for_days_is_followed,
                                  one_stall_changes_nothing,
                                  a_late_keyframe_every_five_seconds_changes_nothing,
                                  the_hold_grows_while_data_is_regularly_late,
                                  a_sender_that_resumes_where_it_paused_is_followed_again,
                                  reordered_timestamps_without_dts_are_followed,
                                  the_hold_comes_from_the_source_or_the_marker_or_a_default,
                                  a_tile_always_has_a_hold_whatever_its_audio,
                                  frames_are_counted_whatever_their_distance,
                                  late_audio_raises_even_a_hold_of_zero,
                                  a_still_picture_does_not_raise_the_hold_of_a_copying_decoder,
                                  a_late_player_may_catch_up_between_the_frames_of_a_still_picture,
                                  the_clock_restarts_when_timestamps_jump,
                                  NULL};

    return suite_main("screen clock", tests);
}
