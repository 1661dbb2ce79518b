/* The watchdog against a simulated sender and player. */
#include "lib/suite.h"
#include "screen/watchdog.h"

static struct yk_watchdog watchdog;
static struct yk_supply supply = {.is_open = true, .has_audio = true, .frame_interval = 0.02};
static struct yk_progress progress = {.has_frame = true, .is_playing = true, .uses_audio = true};
static struct yk_recovery advice; /* the flags accumulate */
static yk_time now = 100 * YK_SECOND;
static unsigned dropped_per_step;

/* The rates are relative to real time. */
static void run(int seconds, double sender, double video, double audio)
{
    for (int i = 0; i < 10 * seconds; i++) {
        double step = 0.1;
        struct yk_recovery recovery;

        now += 100 * YK_MS;
        supply.flow += sender > 0 ? 100 * YK_MS : 0;
        supply.frames += sender > 0 ? 5 : 0;
        supply.audio_end = supply.video_end += 0.1 * sender;
        supply.due += 0.1 * sender;
        progress.dropped += dropped_per_step;
        progress.video += step * video;
        progress.audio += step * audio;
        recovery = yk_watchdog_check(&watchdog, &supply, &progress, now);
        advice.restart |= recovery.restart;
        advice.reject_audio |= recovery.reject_audio;
    }
}

START_TEST(a_stream_that_starts_late_and_pauses_is_left_alone)
{
    for (int i = 0; i < 3; i++) {
        run(60, 0, 0, 0);
        run(10, 1, 1, 1);
    }
    ck_assert(!advice.restart && !advice.reject_audio && !yk_watchdog_is_slow(&watchdog, now));
}
END_TEST

START_TEST(undecodable_video_is_restarted_with_backoff)
{
    progress = (struct yk_progress){0};
    for (int limit = 4; limit <= 32; limit *= 2) {
        run(limit - 1, 1, 0, 0);
        ck_assert(!advice.restart);
        run(2, 1, 0, 0);
        ck_assert(advice.restart && yk_watchdog_is_undecodable(&watchdog, true));
        ck_assert(yk_watchdog_is_undecodable(&watchdog, false) == (limit > 4));
        yk_watchdog_next_stream(&watchdog);
        advice.restart = false;
    }
}
END_TEST

START_TEST(stalled_audio_is_rejected_before_a_restart)
{
    run(5, 1, 1, 1);
    run(1, 1, 0, 0);
    ck_assert(advice.reject_audio && !advice.restart);
}
END_TEST

START_TEST(audio_that_decodes_gets_longer_to_start)
{
    progress.has_samples = true;
    progress.is_playing = false;
    run(3, 1, 0, 0);
    ck_assert(!advice.reject_audio);
    run(1, 1, 0, 0);
    ck_assert(advice.reject_audio && !advice.restart);
}
END_TEST

START_TEST(held_frames_are_no_backlog)
{
    supply.is_timed = true;
    supply.audio_end = supply.video_end = 2;
    run(30, 1, 1, 1);
    ck_assert(!advice.restart && !yk_watchdog_is_slow(&watchdog, now));
    supply.is_timed = false;
    run(5, 1, 1, 1);
    ck_assert(advice.restart);
}
END_TEST

START_TEST(dropped_frames_are_reported_unless_the_display_is_slower)
{
    progress.decoded_rate = 60;
    progress.display_rate = 30;
    dropped_per_step = 3;
    run(20, 1, 1, 1);
    ck_assert(!yk_watchdog_is_slow(&watchdog, now));
    progress.display_rate = 60;
    run(6, 1, 1, 1);
    ck_assert(!advice.restart && yk_watchdog_is_slow(&watchdog, now));
    dropped_per_step = 1;
    run(25, 1, 1, 1);
    ck_assert(!yk_watchdog_is_slow(&watchdog, now));
}
END_TEST

START_TEST(a_display_of_unknown_rate_may_be_as_slow_as_24_hz)
{
    progress.decoded_rate = 60;
    dropped_per_step = 4;
    run(20, 1, 1, 1);
    ck_assert(!yk_watchdog_is_slow(&watchdog, now));
    dropped_per_step = 5;
    run(8, 1, 1, 1);
    ck_assert(yk_watchdog_is_slow(&watchdog, now));
}
END_TEST

START_TEST(a_display_that_takes_one_frame_a_second_is_not_a_slow_decoder)
{
    progress.decoded_rate = progress.display_rate = 50;
    for (int i = 0; i < 20; i++) {
        run(1, 1, 0, 1);
        progress.video += 1;
        progress.dropped += 49;
        ck_assert(!yk_watchdog_is_slow(&watchdog, now));
    }
}
END_TEST

START_TEST(audio_that_waits_for_its_time_is_not_rejected)
{
    run(1, 1, 1, 1);
    progress.is_paused = true;
    run(3, 1, 0, 0);
    ck_assert(!advice.reject_audio && !advice.restart);
}
END_TEST

START_TEST(live_video_that_stays_behind_is_restarted_and_reported)
{
    supply.is_timed = supply.is_immediate = true;
    run(10, 1, 1, 1);
    ck_assert(!advice.restart && !yk_watchdog_is_slow(&watchdog, now));
    progress.video -= 0.4;
    run(4, 1, 1, 1);
    ck_assert(advice.restart && yk_watchdog_is_slow(&watchdog, now));
}
END_TEST

START_TEST(a_slow_decoder_is_reported_until_it_keeps_up)
{
    run(8, 1, 0.6, 1);
    ck_assert(advice.restart && yk_watchdog_is_slow(&watchdog, now));
    yk_watchdog_next_stream(&watchdog);
    progress.video = supply.video_end;
    run(21, 1, 1, 1);
    ck_assert(!yk_watchdog_is_slow(&watchdog, now));
}
END_TEST

START_TEST(slow_drawing_of_a_blank_screen_leaves_no_fault)
{
    progress.decoded_rate = 60;
    dropped_per_step = 5;
    run(6, 1, 1, 1);
    ck_assert(yk_watchdog_is_slow(&watchdog, now));
    for (int i = 0; i < 30; i++) {
        yk_watchdog_forget_slowness(&watchdog);
        run(1, 1, 1, 1);
        ck_assert(!yk_watchdog_is_slow(&watchdog, now));
    }
}
END_TEST

START_TEST(one_stall_is_not_a_slow_decoder)
{
    run(5, 1, 1, 1);
    run(1, 1, 0, 1);
    run(10, 1, 1, 1);
    ck_assert(!advice.restart && !yk_watchdog_is_slow(&watchdog, now));
}
END_TEST

START_TEST(a_stream_is_renewed_after_30_days_or_after_one_with_captions)
{
    for (int has_captions = 0; has_captions <= 1; has_captions++) {
        progress.has_captions = has_captions;
        watchdog.stream.age = (has_captions ? 1 : 30) * 86400 - 5;
        run(4, 1, 1, 1);
        ck_assert(!advice.restart);
        run(2, 1, 1, 1);
        ck_assert(advice.restart && !advice.reject_audio);
        ck_assert(!yk_watchdog_check(&watchdog, &supply, &progress, now).is_stalled);
        yk_watchdog_next_stream(&watchdog);
        advice.restart = false;
        run(10, 1, 1, 1);
        ck_assert(!advice.restart && watchdog.failures == 0);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_stream_that_starts_late_and_pauses_is_left_alone,
                                  undecodable_video_is_restarted_with_backoff,
                                  stalled_audio_is_rejected_before_a_restart,
                                  audio_that_decodes_gets_longer_to_start,
                                  held_frames_are_no_backlog,
                                  a_stream_is_renewed_after_30_days_or_after_one_with_captions,
                                  audio_that_waits_for_its_time_is_not_rejected,
                                  live_video_that_stays_behind_is_restarted_and_reported,
                                  dropped_frames_are_reported_unless_the_display_is_slower,
                                  a_slow_decoder_is_reported_until_it_keeps_up,
                                  slow_drawing_of_a_blank_screen_leaves_no_fault,
                                  one_stall_is_not_a_slow_decoder,
                                  a_display_of_unknown_rate_may_be_as_slow_as_24_hz,
                                  a_display_that_takes_one_frame_a_second_is_not_a_slow_decoder,
                                  NULL};

    return suite_main("screen watchdog", tests);
}
