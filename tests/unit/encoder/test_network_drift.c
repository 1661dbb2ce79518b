#include "encoder/network/network_drift.h"

#include <stdlib.h>
#include <sys/param.h>

#include "lib/suite.h"

#define SECOND INT64_C(1000000)
#define MS INT64_C(1000)
#define FRAME (40 * MS)
#define PACKET (20 * MS)
#define MINUTE (60 * SECOND)
#define CHANGE (16 * SECOND)

/* What differs from 25 frames a second that arrive at once. */
struct scene {
    int64_t interval;    /* between frames */
    int64_t delay;       /* of the video */
    int64_t ramp;        /* the delay builds up over this time */
    int64_t video_burst; /* the track arrives at multiples of this */
    int64_t audio_burst;
    int loss_percent;
};

/* It is calm until `start`, and then has the scene for every other `length`. */
struct camera {
    struct scene scene;
    int64_t start, length;
    int held; /* frames, by its encoder and by the parser */
    int ppm;  /* of the audio's clock */
};

struct errors {
    int64_t worst, last;
};

static const struct scene scenes[] = {
    {.interval = 100 * MS},
    {.interval = 500 * MS},
    {.interval = SECOND},
    {.interval = 5 * SECOND},
    {.delay = 200 * MS},
    {.delay = 450 * MS},
    {.delay = SECOND},
    {.video_burst = 800 * MS},
    {.audio_burst = 800 * MS},
    {.video_burst = 2 * SECOND, .audio_burst = 2 * SECOND},
    {.video_burst = 700 * MS, .audio_burst = 1100 * MS},
    {.loss_percent = 30},
    {.loss_percent = 95},
    {.interval = 500 * MS, .video_burst = 700 * MS, .loss_percent = 20},
};

static struct scene scene_at(const struct camera *camera, int64_t time)
{
    int64_t age = time - camera->start;
    struct scene scene = {0};

    if (age >= 0 && age / camera->length % 2 == 0) {
        scene = camera->scene;
        scene.delay =
            scene.delay * MIN(age % camera->length + 1, scene.ramp + 1) / (scene.ramp + 1);
    }
    scene.interval = MAX(scene.interval, FRAME);
    return scene;
}

static int64_t in_burst(int64_t time, int64_t burst)
{
    return burst == 0 ? time : roundup(time, burst);
}

static int64_t frame_arrival(const struct camera *camera, int64_t time)
{
    for (int i = 0; i < camera->held; i++) {
        time += scene_at(camera, time).interval;
    }
    return in_burst(time + scene_at(camera, time).delay, scene_at(camera, time).video_burst);
}

/* Returns how far the audio gets from its true place. */
static struct errors play(struct camera camera, int64_t duration)
{
    struct yk_network_timeline timeline;
    struct yk_audio_drift drift = {0};
    struct errors errors = {0};
    int64_t frame = 0, frame_at = 0;
    unsigned seed = 1;

    yk_timeline_init(&timeline, -FRAME);
    for (int64_t time = 0; time < duration; time += PACKET) {
        int64_t now = in_burst(time, scene_at(&camera, time).audio_burst);
        int64_t pts = time + time * camera.ppm / SECOND + drift.correction;
        struct yk_times audio = {pts, pts, PACKET};

        for (; frame_arrival(&camera, frame) <= now; frame += scene_at(&camera, frame).interval) {
            if (frame == 0 || rand_r(&seed) % 100 >= scene_at(&camera, frame).loss_percent) {
                yk_timeline_video(&timeline, &(struct yk_times){frame, frame, 0}, frame - frame_at);
                frame_at = frame;
            }
        }
        if (yk_timeline_audio(&timeline, &audio)) {
            yk_drift_note(&drift, &audio, &timeline);
        }
        errors.last = llabs(pts - time);
        errors.worst = MAX(errors.worst, errors.last);
    }
    return errors;
}

START_TEST(late_or_early_video_does_not_move_the_audio)
{
    static const int64_t lengths[] = {4 * SECOND, 11 * SECOND, MINUTE};

    for (size_t i = 0; i < sizeof scenes / sizeof *scenes; i++) {
        for (size_t j = 0; j < sizeof lengths / sizeof *lengths; j++) {
            for (int held = 0; held <= 1 || (held <= 6 && held * scenes[i].interval <= 3 * SECOND);
                 held++) {
                for (int64_t start = 0; start <= CHANGE; start += CHANGE) {
                    struct camera camera = {scenes[i], start, lengths[j], held, 0};
                    int64_t worst = play(camera, 3 * lengths[j] + 2 * CHANGE).worst;

                    ck_assert_msg(worst < 40 * MS,
                                  "scene %zu, length %zu, held %d, start %d: %d ms", i, j, held,
                                  (int)(start / SECOND), (int)(worst / MS));
                }
            }
        }
    }
}
END_TEST

START_TEST(a_delay_that_creeps_is_forgotten_when_it_ends)
{
    struct camera camera = {{.delay = 800 * MS, .ramp = 10 * MINUTE}, CHANGE, 10 * MINUTE, 1, 0};
    struct errors errors = play(camera, 12 * MINUTE);

    ck_assert_int_gt(errors.worst, 500 * MS); /* it cannot be told from drift */
    ck_assert_int_lt(errors.last, MS);
}
END_TEST

START_TEST(drift_is_corrected_in_every_scene)
{
    for (size_t i = 0; i < sizeof scenes / sizeof *scenes; i++) {
        for (int ppm = -1000; ppm <= 1000; ppm += 2000) {
            struct errors errors =
                play((struct camera){scenes[i], CHANGE, 5 * MINUTE, 1, ppm}, 60 * MINUTE);

            /* Screens drop audio that is 3 s away. */
            ck_assert_msg(errors.worst < 2 * SECOND && errors.last < 150 * MS,
                          "scene %zu, %d ppm: %d ms at worst, %d ms at last", i, ppm,
                          (int)(errors.worst / MS), (int)(errors.last / MS));
        }
    }
}
END_TEST

START_TEST(fast_drift_is_corrected_once_it_exceeds_any_delay)
{
    for (int ppm = -5000; ppm <= 5000; ppm += 10000) {
        for (int64_t interval = FRAME; interval <= SECOND; interval *= 5) {
            struct camera camera = {{.interval = interval}, 0, 60 * MINUTE, 1, ppm};
            struct errors errors = play(camera, 10 * MINUTE);

            ck_assert_int_lt(errors.worst, 1200 * MS);
            ck_assert_int_lt(errors.last, 200 * MS);
        }
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        late_or_early_video_does_not_move_the_audio, a_delay_that_creeps_is_forgotten_when_it_ends,
        drift_is_corrected_in_every_scene, fast_drift_is_corrected_once_it_exceeds_any_delay, NULL};

    return suite_main("network_drift", tests);
}
