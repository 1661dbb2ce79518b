/* The timestamps of network sources. */
#include "encoder/network/network_timeline.h"

#include <stdlib.h>
#include <sys/param.h>

#include "encoder/network/network_drift.h"
#include "lib/suite.h"

#define SECOND INT64_C(1000000)
#define FRAME (SECOND / 25)

static struct yk_network_timeline timeline;

static int64_t video(int64_t time, int64_t elapsed)
{
    struct yk_times times = {time, time, 0};

    yk_timeline_video(&timeline, &times, elapsed);
    return times.pts;
}

static int64_t audio(int64_t time)
{
    struct yk_times times = {time, time, FRAME};

    return yk_timeline_audio(&timeline, &times) ? times.pts : YK_NO_TIME;
}

/* Both tracks jump at frame 200, and the audio is read `lag` frames after the video. */
static void check_jump(int64_t jump, int lag)
{
    int heard = 0;

    yk_timeline_init(&timeline, -FRAME);
    for (int i = 0; i < 900; i++) {
        ck_assert_int_eq(video(i * FRAME + (i >= 200) * jump, 0), i * FRAME);
        for (; heard <= i - lag; heard++) {
            ck_assert_int_eq(audio(heard * FRAME + (heard >= 200) * jump), heard * FRAME);
        }
    }
}

START_TEST(tracks_stay_continuous_and_in_sync_across_a_jump)
{
    static const int jumps[] = {-9000, -8, -2, 3, 12, 9000}, lags[] = {-20, 0, 20, 150};

    for (size_t i = 0; i < sizeof jumps / sizeof *jumps; i++) {
        for (size_t j = 0; j < sizeof lags / sizeof *lags; j++) {
            check_jump(jumps[i] * SECOND, lags[j]);
        }
    }
}
END_TEST

START_TEST(a_real_gap_is_kept)
{
    yk_timeline_init(&timeline, -FRAME);
    ck_assert_int_eq(video(0, 0), 0);
    ck_assert_int_eq(audio(0), 0);
    ck_assert_int_eq(video(2 * SECOND, 2 * SECOND), 2 * SECOND);
    for (int64_t time = 2 * SECOND; time < 9 * SECOND; time += FRAME) {
        ck_assert_int_eq(audio(time), time);
    }
    ck_assert_int_eq(video(9 * SECOND, 0), 9 * SECOND);
}
END_TEST

START_TEST(audio_with_an_unrelated_clock_follows_the_video)
{
    yk_timeline_init(&timeline, -FRAME);
    ck_assert_int_eq(audio(0), YK_NO_TIME);
    for (int i = 0; i < 900; i++) {
        ck_assert_int_eq(video(i * FRAME, 0), i * FRAME);
        ck_assert_int_eq(audio(i % 4 == 0 ? 5000 * SECOND + i * FRAME : YK_NO_TIME), i * FRAME);
    }
}
END_TEST

START_TEST(every_wrap_is_undone)
{
    const int64_t period = INT64_C(95443717688);

    for (int wraps = 1; wraps < 4; wraps++) {
        struct yk_times times = {.pts = FRAME, .dts = period - FRAME};

        yk_timeline_init(&timeline, 0);
        video(wraps * period - 2 * FRAME, 0);
        yk_timeline_unwrap(&timeline, &times);
        ck_assert_int_eq(times.dts, wraps * period - FRAME);
        ck_assert_int_eq(times.pts, wraps * period + FRAME);
    }
}
END_TEST

START_TEST(decoding_times_are_derived_even_if_the_depth_is_understated)
{
    static const int order[] = {4, 2, 1, 3};

    for (int depth = 0; depth <= 2; depth++) {
        struct yk_network_reorder reorder = {.depth = depth};
        int64_t last = yk_reorder_dts(&reorder, 0, false);

        for (int i = 0; i < 40; i++) {
            int64_t pts = (i - i % 4 + order[i % 4]) * FRAME;
            int64_t dts = yk_reorder_dts(&reorder, pts, i % 4 != 0);

            ck_assert_int_ge(dts, last);
            if (depth == 2 || i > 12) {
                ck_assert_int_eq(dts, last + FRAME);
                ck_assert_int_le(dts, pts);
            }
            last = dts;
        }
    }
}
END_TEST

/* Returns the largest error of the audio's place. The video has one frame in `stride`, begins with a
 * backlog, and stalls for 2 s each minute. */
static int64_t worst_drift(int ppm, int64_t offset, int stride, int hours)
{
    struct yk_audio_drift drift = {0};
    int64_t worst = 0, shown = 0;

    yk_timeline_init(&timeline, -FRAME);
    for (int64_t now = 0; now < hours * 3600 * SECOND; now += FRAME) {
        int64_t pts = now + offset + now * ppm / SECOND + drift.correction;
        struct yk_times times = {pts, pts, FRAME};

        for (; shown <= now && (now == 0 || now / SECOND % 60 >= 2); shown += stride * FRAME) {
            video(shown, stride * FRAME);
        }
        if (yk_timeline_audio(&timeline, &times)) {
            yk_drift_note(&drift, &times, &timeline);
        }
        worst = MAX(worst, llabs(times.pts - now - offset));
    }
    return worst;
}

START_TEST(drift_is_corrected_and_a_constant_offset_is_not)
{
    for (int stride = 1; stride <= 25; stride += 24) {
        for (int64_t offset = -2 * SECOND; offset <= 2 * SECOND; offset += 2 * SECOND) {
            ck_assert_int_eq(worst_drift(0, offset, stride, 1), 0);
            ck_assert_int_lt(worst_drift(500, offset, stride, 1), SECOND / 8);
            ck_assert_int_lt(worst_drift(-500, offset, stride, 1), SECOND / 8);
        }
    }
    ck_assert_int_lt(worst_drift(50, 0, 1, 24), SECOND / 8);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {tracks_stay_continuous_and_in_sync_across_a_jump,
                                  a_real_gap_is_kept,
                                  audio_with_an_unrelated_clock_follows_the_video,
                                  every_wrap_is_undone,
                                  drift_is_corrected_and_a_constant_offset_is_not,
                                  decoding_times_are_derived_even_if_the_depth_is_understated,
                                  NULL};

    return suite_main("network_timeline", tests);
}
