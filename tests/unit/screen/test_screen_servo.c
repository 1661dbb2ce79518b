/* The servo against a simulated player. */
#include <math.h>

#include "lib/suite.h"
#include "screen/servo.h"

#define FRAME_MS 33

static struct yk_servo servo;
static yk_time now = YK_HOUR;
static struct {
    bool has_audio;
    double lag;     /* true, behind the clock */
    double step;    /* the sum of the clock's steps */
    double drift;   /* of the clock against the player */
    double buffers; /* seconds; mpv's audio position assumes that they play at the current speed */
    double top_speed;
    double skip_share; /* of a skip's speed-up that takes effect */
    double backlog;
    unsigned muted_ms, paused_ms;
    double audible_change; /* the largest change of speed */
} player = {.buffers = 0.2, .top_speed = 100, .skip_share = 1, .backlog = 5};

static void run(unsigned ms)
{
    for (unsigned i = 0; i < ms; i++, now += YK_MS) {
        struct yk_pace pace = servo.pace;
        double speed = pace.is_paused                  ? 0
                       : pace.speed < player.top_speed ? pace.speed
                                                       : player.top_speed;
        double delay = now / YK_MS / FRAME_MS % 3 == 0 ? 0 : 0.004; /* of a report */
        struct yk_servo_sample sample = {.backlog = player.backlog, .frame_interval = 0.033};

        speed = servo.phase == YK_SERVO_SKIPPING ? 1 + (speed - 1) * player.skip_share : speed;
        player.lag += 0.001 * (1 + player.drift - speed);
        player.muted_ms += pace.is_muted;
        player.paused_ms += pace.is_paused;
        if (!pace.is_muted && fabs(pace.speed - 1) > player.audible_change) {
            player.audible_change = fabs(pace.speed - 1);
        }
        yk_servo_see_clock(&servo, (double)now / YK_SECOND + player.step, now);
        if (now / YK_MS % FRAME_MS == 0) {
            sample.lag = player.lag + (pace.is_paused ? 0 : delay);
            yk_servo_see(&servo, &sample, now);
        }
        if (now / YK_MS % FRAME_MS == 0 && player.has_audio && !pace.is_paused) {
            sample.is_audio = true;
            sample.lag += player.buffers * (pace.speed - 1);
            yk_servo_see(&servo, &sample, now);
        }
        yk_servo_tick(&servo, now);
    }
}

static void start(bool has_audio, double lag)
{
    servo = (struct yk_servo){0};
    ck_assert_uint_eq(yk_servo_deadline(&servo), YK_TIME_NEVER);
    yk_servo_start(&servo, false);
    player.has_audio = has_audio;
    player.lag = lag;
    player.muted_ms = player.paused_ms = 0;
    player.audible_change = 0;
}

START_TEST(a_stream_starts_when_it_is_due)
{
    for (int has_audio = 0; has_audio <= 1; has_audio++) {
        start(has_audio, -0.45);
        run(500);
        ck_assert_double_eq_tol(player.lag, 0, 0.002);
        run(5000);
        ck_assert_double_eq_tol(player.lag, 0, 0.002);
        ck_assert_uint_le(player.paused_ms, 452);
        ck_assert_uint_eq(player.muted_ms, 0);
    }
}
END_TEST

START_TEST(video_catches_up_within_a_second_and_a_half)
{
    start(false, 0);
    run(2000);
    player.lag += 0.3;
    run(1500);
    ck_assert_double_eq_tol(player.lag, 0, 0.003);
}
END_TEST

START_TEST(audio_skips_a_stall_muted_with_any_sound_card)
{
    for (int tenths = 1; tenths <= 7; tenths += 2) {
        player.buffers = tenths / 10.0;
        start(true, 0);
        run(2000);
        player.lag += 0.3;
        run(1500);
        ck_assert_double_eq_tol(player.lag, 0, 0.004);
        run(10000);
        ck_assert_double_eq_tol(player.lag, 0, 0.002);
        ck_assert(player.muted_ms > 0 && player.muted_ms < 700);
        ck_assert_double_le(player.audible_change, 0.0101);
    }
}
END_TEST

START_TEST(drift_is_followed_inaudibly)
{
    for (int sign = -1; sign <= 1; sign += 2) {
        player.drift = sign * 0.001;
        start(true, -0.1);
        run(600000);
        ck_assert_double_eq_tol(player.lag, 0, 0.002);
        ck_assert_uint_eq(player.muted_ms, 0);
        ck_assert_double_le(player.audible_change, 0.003);
    }
}
END_TEST

START_TEST(a_sender_that_is_two_percent_fast_is_followed_without_gaps)
{
    player.drift = 0.02;
    start(true, -0.1);
    run(60000);
    ck_assert_double_eq_tol(player.lag, 0.06, 0.01);
    ck_assert_uint_eq(player.muted_ms, 0);
}
END_TEST

START_TEST(a_longer_hold_pauses_the_player)
{
    for (int has_audio = 0; has_audio <= 1; has_audio++) {
        start(has_audio, 0);
        run(2000);
        player.lag -= 0.5;
        run(1500);
        ck_assert_double_eq_tol(player.lag, 0, 0.003);
        ck_assert_uint_gt(player.paused_ms, 450);
    }
}
END_TEST

START_TEST(a_host_that_cannot_catch_up_keeps_its_sound)
{
    player.top_speed = 1;
    start(true, 0.2);
    run(60000);
    ck_assert_uint_lt(player.muted_ms, 60000 / 8);
}
END_TEST

/* As with a long buffer, whose audio plays at the old speed. */
START_TEST(skips_go_on_while_each_gains_a_part)
{
    player.skip_share = 0.35;
    start(true, 0);
    for (int stalls = 0; stalls < 2; stalls++) {
        player.lag += 0.8;
        run(5000);
        ck_assert_double_eq_tol(player.lag, 0, 0.008);
    }
}
END_TEST

START_TEST(a_player_without_data_is_not_hurried)
{
    player.backlog = 0;
    start(true, 2);
    run(3000);
    ck_assert_double_eq(player.audible_change, 0);
    ck_assert_uint_eq(player.muted_ms, 0);
}
END_TEST

START_TEST(repeated_underruns_buy_time_for_a_while)
{
    start(true, 0);
    run(2000);
    yk_servo_underrun(&servo, now);
    yk_servo_underrun(&servo, now + 100 * YK_MS);
    run(3000);
    ck_assert_double_eq_tol(player.lag, 0, 0.002);
    yk_servo_underrun(&servo, now);
    run(3000);
    ck_assert_double_eq_tol(player.lag, 0.03, 0.002);
    run(310000);
    ck_assert_double_eq_tol(player.lag, 0, 0.002);
}
END_TEST

START_TEST(underruns_do_not_change_a_fixed_hold)
{
    start(true, 0);
    servo.is_tile = true;
    for (int i = 0; i < 3; i++) {
        run(2000);
        yk_servo_underrun(&servo, now);
    }
    run(3000);
    ck_assert_double_eq_tol(player.lag, 0, 0.002);
}
END_TEST

START_TEST(only_a_tile_skips_audio_to_follow_a_step_of_the_clock)
{
    for (int is_tile = 0; is_tile <= 1; is_tile++) {
        start(true, 0);
        servo.is_tile = is_tile;
        run(3000);
        ck_assert_uint_eq(player.muted_ms, 0);
        player.step += 0.05;
        player.lag += 0.05;
        run(500);
        ck_assert_double_eq_tol(player.lag, is_tile ? 0 : 0.048, 0.004);
        ck_assert_int_eq(player.muted_ms > 0, is_tile);
    }
}
END_TEST

START_TEST(a_timestamp_wrap_is_no_step_of_the_clock)
{
    start(true, 0);
    servo.is_tile = true;
    run(3000);
    player.step -= 8589934592.0 / 90000;
    player.lag += 0.02;
    run(500);
    ck_assert_uint_eq(player.muted_ms, 0);
}
END_TEST

START_TEST(without_a_hold_no_frame_waits)
{
    struct yk_servo_sample sample = {.is_immediate = true, .frame_interval = 0.02};

    yk_servo_start(&servo, true);
    ck_assert(servo.pace.speed == 100 && !servo.pace.is_paused);
    yk_servo_see(&servo, &sample, now);
    ck_assert_double_eq(servo.pace.speed, 100);
    sample.is_immediate = false;
    yk_servo_see(&servo, &sample, now);
    ck_assert_double_eq(servo.pace.speed, 1);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_stream_starts_when_it_is_due,
                                  video_catches_up_within_a_second_and_a_half,
                                  audio_skips_a_stall_muted_with_any_sound_card,
                                  drift_is_followed_inaudibly,
                                  a_sender_that_is_two_percent_fast_is_followed_without_gaps,
                                  a_longer_hold_pauses_the_player,
                                  a_host_that_cannot_catch_up_keeps_its_sound,
                                  skips_go_on_while_each_gains_a_part,
                                  a_player_without_data_is_not_hurried,
                                  repeated_underruns_buy_time_for_a_while,
                                  underruns_do_not_change_a_fixed_hold,
                                  only_a_tile_skips_audio_to_follow_a_step_of_the_clock,
                                  a_timestamp_wrap_is_no_step_of_the_clock,
                                  without_a_hold_no_frame_waits,
                                  NULL};

    return suite_main("screen servo", tests);
}
