/* When a still picture is sent again. */
#include "encoder/cadence.h"

#include "lib/suite.h"

#define SMALL 100 /* bytes */
#define LARGE 20000

static struct yk_video_format video;
static struct yk_cadence cadence;
static int64_t now;

static void begin(double frame_rate, bool is_immediate, enum yk_frame_reason reason, int bytes)
{
    video = (struct yk_video_format){.frame_rate = frame_rate, .kbits_per_s = 4000};
    cadence = (struct yk_cadence){.video = &video, .is_immediate = is_immediate};
    yk_cadence_sent(&cadence, reason, bytes, YK_QUANTIZER_MIN, now);
}

/* Asks twice per period, as a desktop does. */
static void expect_repeats(int count, int gap_ms, int bytes, int quantizer)
{
    for (int i = 0; i < count; i++) {
        while (!yk_cadence_is_due(&cadence, now)) {
            now += (int64_t)(500000 / video.frame_rate);
        }
        ck_assert_int_eq((now - cadence.sent_at) / 1000, gap_ms);
        yk_cadence_sent(&cadence, YK_FRAME_REPEAT, bytes, quantizer, now);
    }
}

static void expect_idle(int count, int gap_ms)
{
    expect_repeats(count, gap_ms, SMALL, YK_QUANTIZER_MIN);
}

START_TEST(a_keystroke_is_flushed_and_the_rate_falls_in_steps)
{
    begin(25, true, YK_FRAME_CHANGE, SMALL);
    expect_idle(1, 60);
    ck_assert(!yk_cadence_is_slow(&cadence));
    expect_idle(1, 40);
    ck_assert(yk_cadence_is_slow(&cadence));
    expect_idle(8, 100);
    expect_idle(100, 200);
}
END_TEST

START_TEST(screens_get_a_second_to_settle)
{
    begin(25, false, YK_FRAME_CHANGE, SMALL);
    expect_idle(26, 40);
    expect_idle(5, 200);
    begin(25, true, YK_FRAME_REQUEST, SMALL);
    expect_idle(26, 40);
    expect_idle(1, 100);
}
END_TEST

START_TEST(a_picture_sharpens_at_the_full_rate)
{
    begin(25, false, YK_FRAME_REFRESH, LARGE);
    expect_repeats(5, 40, SMALL, YK_QUANTIZER_MIN + 1);
    expect_repeats(5, 40, LARGE, YK_QUANTIZER_MIN);
    ck_assert(!cadence.is_sharp);
    expect_idle(2, 40);
    expect_repeats(5, 200, SMALL, YK_QUANTIZER_MIN + 1);
    ck_assert(cadence.is_sharp);
    yk_cadence_sent(&cadence, YK_FRAME_CHANGE, LARGE, YK_QUANTIZER_MIN, now);
    ck_assert(!cadence.is_sharp);
}
END_TEST

START_TEST(small_frames_that_make_up_for_a_keyframe_are_not_sharp_yet)
{
    begin(25, false, YK_FRAME_REFRESH, 5 * LARGE);
    expect_idle(5, 40);
    ck_assert(!cadence.is_sharp);
    expect_idle(1, 40);
    ck_assert(cadence.is_sharp);
}
END_TEST

START_TEST(noise_goes_on_sharpening_at_the_low_rate)
{
    begin(25, false, YK_FRAME_REFRESH, LARGE);
    expect_repeats(51, 40, LARGE, 30);
    expect_repeats(20, 200, LARGE, 30);
    ck_assert(!cadence.is_sharp);
}
END_TEST

START_TEST(a_low_frame_rate_stays_constant)
{
    begin(1, true, YK_FRAME_CHANGE, SMALL);
    expect_idle(20, 1000);
}
END_TEST

START_TEST(a_stream_that_keeps_its_rate_repeats_every_frame)
{
    begin(25, true, YK_FRAME_CHANGE, SMALL);
    cadence.keeps_rate = true;
    for (int i = 0; i < 100; i++) {
        now += i % 2 == 0 ? 20000 : 60000; /* a card's timestamps jitter */
        ck_assert(yk_cadence_is_due(&cadence, now) && !yk_cadence_is_slow(&cadence));
        yk_cadence_sent(&cadence, YK_FRAME_REPEAT, SMALL, YK_QUANTIZER_MIN, now);
    }
    ck_assert(cadence.is_sharp);
}
END_TEST

START_TEST(the_bit_rate_catches_up_with_a_keyframe_within_a_second)
{
    begin(25, false, YK_FRAME_REQUEST, 10 * LARGE);
    ck_assert_int_eq(cadence.caught_up_at - now, 400000);
    yk_cadence_sent(&cadence, YK_FRAME_REPEAT, LARGE, YK_QUANTIZER_MIN, now + 40000);
    ck_assert_int_eq(cadence.caught_up_at - now, 440000);
    now += 60000000; /* a rest earns no credit */
    yk_cadence_sent(&cadence, YK_FRAME_REPEAT, LARGE, YK_QUANTIZER_MIN, now);
    ck_assert_int_eq(cadence.caught_up_at - now, 40000);
    yk_cadence_sent(&cadence, YK_FRAME_REQUEST, 100 * LARGE, YK_QUANTIZER_MIN, now);
    ck_assert_int_eq(cadence.caught_up_at - now, 1000000);
}
END_TEST

START_TEST(the_stream_stays_alive_while_the_bit_rate_catches_up)
{
    begin(25, false, YK_FRAME_REQUEST, 10 * LARGE);
    ck_assert(!yk_cadence_is_due_while_catching_up(&cadence, now + 160000));
    ck_assert(yk_cadence_is_due_while_catching_up(&cadence, now + 200000));
    begin(5, false, YK_FRAME_REQUEST, 10 * LARGE);
    ck_assert(!yk_cadence_is_due_while_catching_up(&cadence, now + 200000));
    ck_assert(yk_cadence_is_due_while_catching_up(&cadence, now + 400000));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_keystroke_is_flushed_and_the_rate_falls_in_steps,
                                  screens_get_a_second_to_settle,
                                  a_picture_sharpens_at_the_full_rate,
                                  small_frames_that_make_up_for_a_keyframe_are_not_sharp_yet,
                                  noise_goes_on_sharpening_at_the_low_rate,
                                  a_low_frame_rate_stays_constant,
                                  a_stream_that_keeps_its_rate_repeats_every_frame,
                                  the_bit_rate_catches_up_with_a_keyframe_within_a_second,
                                  the_stream_stays_alive_while_the_bit_rate_catches_up,
                                  NULL};

    return suite_main("cadence", tests);
}
