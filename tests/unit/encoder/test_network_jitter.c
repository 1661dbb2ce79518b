#include <sys/param.h>

#include "encoder/network/network_jitter.h"
#include "lib/suite.h"

#define MS INT64_C(1000)
#define SECOND (1000 * MS)

/* A camera behind a link that stops for `stall` at the start of each `period`. */
static struct camera {
    struct yk_jitter jitter;
    int64_t captured, stamp, due;
    int64_t step, stamp_step; /* of the true time, and of the camera's clock */
    int64_t stall, period, noise, stamp_noise;
    bool is_untimed, has_audio;
    uint32_t random;
} camera;

struct result {
    int64_t longest_gap, shortest_gap, longest_wait;
};

static void start(int64_t stall, int64_t period, bool is_untimed)
{
    camera = (struct camera){.captured = 600 * SECOND + stall,
                             .step = 40 * MS,
                             .stamp_step = 40 * MS,
                             .stall = stall,
                             .period = period,
                             .is_untimed = is_untimed};
}

static int64_t random_below(int64_t limit)
{
    camera.random = camera.random * 1664525 + 1013904223;
    return limit == 0 ? 0 : (camera.random >> 8) % limit;
}

static struct result run(int seconds)
{
    struct result result = {.shortest_gap = INT64_MAX};

    for (int64_t end = camera.captured + seconds * SECOND; camera.captured < end;) {
        int64_t at = camera.captured + random_below(camera.noise);
        int64_t now = MAX(at, at / camera.period * camera.period + camera.stall);
        int64_t stamp = camera.stamp + random_below(camera.stamp_noise);
        int64_t due = yk_jitter_video(&camera.jitter, camera.is_untimed ? YK_NO_TIME : stamp,
                                      camera.has_audio, now);

        if (due < now || due < camera.due || due > now + YK_JITTER_HOLD_MAX ||
            (camera.has_audio && yk_jitter_audio(&camera.jitter, stamp, now) != due)) {
            ck_abort_msg("a frame or its audio is due at the wrong time");
        }
        result.longest_gap = MAX(result.longest_gap, due - camera.due);
        result.shortest_gap = MIN(result.shortest_gap, due - camera.due);
        result.longest_wait = MAX(result.longest_wait, due - now);
        camera.due = due;
        camera.captured += camera.step;
        camera.stamp += camera.stamp_step;
    }
    return result;
}

START_TEST(a_steady_camera_gets_no_hold)
{
    static const struct {
        int64_t step, stamp_step, noise, stamp_noise; /* ms */
    } cameras[] = {{40, 40, 0, 0},  {40, 40, 35, 0}, {100, 100, 90, 0}, {1000, 1000, 50, 0},
                   {40, 33, 10, 0}, {40, 50, 10, 0}, {200, 200, 0, 190}};

    for (size_t i = 0; i < 2 * sizeof cameras / sizeof *cameras; i++) {
        start(0, SECOND, i % 2 == 1);
        camera.step = cameras[i / 2].step * MS;
        camera.stamp_step = cameras[i / 2].stamp_step * MS;
        camera.noise = cameras[i / 2].noise * MS;
        camera.stamp_noise = cameras[i / 2].stamp_noise * MS;
        ck_assert_msg(run(60).longest_wait == 0, "camera %zu is held", i);
    }
}
END_TEST

START_TEST(single_stalls_and_lasting_delays_cause_no_hold)
{
    start(SECOND, 60 * SECOND, false);
    ck_assert_int_eq(run(200).longest_wait, 0);
    start(0, SECOND, false);
    for (int i = 0; i < 20; i++) {
        camera.captured += 300 * MS;
        ck_assert_int_eq(run(2).longest_wait, 0);
    }
}
END_TEST

START_TEST(the_backlog_of_each_new_connection_causes_no_hold)
{
    for (int i = 0; i < 2; i++) {
        start(2 * SECOND, 10 * SECOND, i == 1);
        camera.captured = 600 * SECOND;
        for (int connection = 0; connection < 5; connection++) {
            yk_jitter_restart(&camera.jitter);
            ck_assert_int_eq(run(10).longest_wait, 0);
        }
    }
}
END_TEST

START_TEST(bursts_are_evened_out_with_little_more_than_their_length)
{
    static const int64_t links[][2] = {{150, 1000},  {400, 2000},  {500, 500},  {1000, 3000},
                                       {2000, 2000}, {2400, 5000}, {300, 20000}};

    for (size_t i = 0; i < 2 * sizeof links / sizeof *links; i++) {
        struct result result;

        start(links[i / 2][0] * MS, links[i / 2][1] * MS, i % 2 == 1);
        camera.has_audio = !camera.is_untimed;
        run((int)(3 * camera.period / SECOND) + (camera.is_untimed ? 20 : 1));
        result = run(60);
        ck_assert_int_le(result.longest_gap, (camera.is_untimed ? 120 : 40) * MS);
        ck_assert_int_ge(result.shortest_gap, (camera.is_untimed ? 20 : 39) * MS);
        if (camera.is_untimed) {
            run(60); /* the first estimates of the frame rate have made the hold too long */
            result = run(20);
        }
        ck_assert_int_le(result.longest_wait, camera.stall * 5 / 4 + 50 * MS);
    }
}
END_TEST

START_TEST(a_drifting_clock_changes_neither_evenness_nor_delay)
{
    for (int64_t drift = -400; drift <= 400; drift += 800) {
        struct result result;

        start(400 * MS, 2 * SECOND, false);
        camera.stamp_step += drift;
        run(10);
        result = run(300);
        ck_assert_int_le(result.longest_gap, 60 * MS);
        ck_assert_int_le(result.longest_wait, 600 * MS);
    }
}
END_TEST

START_TEST(the_hold_is_bounded)
{
    start(3500 * MS, 5 * SECOND, false);
    ck_assert_int_eq(run(60).longest_wait, YK_JITTER_HOLD_MAX);
    camera.stamp += 50 * SECOND;
    ck_assert_int_eq(run(10).longest_wait, YK_JITTER_HOLD_MAX);
}
END_TEST

START_TEST(the_hold_survives_a_reconnection_and_ends_gently_on_a_calm_link)
{
    for (int i = 0; i < 2; i++) {
        start(400 * MS, 2 * SECOND, false);
        camera.has_audio = i == 1;
        run(10);
        yk_jitter_restart(&camera.jitter);
        camera.captured += 4 * SECOND;
        camera.stall = 0;
        ck_assert_int_ge(run(30).longest_wait, 400 * MS);
        ck_assert_int_ge(run(camera.has_audio ? 140 : 40).shortest_gap,
                         camera.has_audio ? 39800 : 39000);
        ck_assert_int_eq(run(10).longest_wait, 0);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_steady_camera_gets_no_hold,
                                  single_stalls_and_lasting_delays_cause_no_hold,
                                  the_backlog_of_each_new_connection_causes_no_hold,
                                  bursts_are_evened_out_with_little_more_than_their_length,
                                  a_drifting_clock_changes_neither_evenness_nor_delay,
                                  the_hold_is_bounded,
                                  the_hold_survives_a_reconnection_and_ends_gently_on_a_calm_link,
                                  NULL};

    return suite_main("network jitter", tests);
}
