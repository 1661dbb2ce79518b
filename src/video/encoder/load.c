#include "encoder/load.h"

#include <libavutil/avutil.h>
#include <libavutil/time.h>
#include <stdio.h>

#include "encoder/status.h"

#define REDUCED_PIXELS_MIN (480.0 * 270)
#define REDUCED_RATE_MIN 23
#define KEYFRAME_SLACK_US 100000 /* sending one is paced, however fast the host is */

static void report(const struct yk_video_format *video, const struct yk_video_format *full)
{
    static const char *const efforts[] = {[YK_EFFORT_HIGH] = "high",
                                          [YK_EFFORT_MEDIUM] = "medium",
                                          [YK_EFFORT_LOW] = "low",
                                          [YK_EFFORT_MINIMAL] = "minimal"};
    bool is_less = video->width < full->width || video->frame_rate < full->frame_rate;
    char sent[80], loss[80] = "with less detail in motion";
    struct yk_failure warning;

    snprintf(sent, sizeof sent, "sending %dx%d at %.4g frames per second", video->width,
             video->height, video->frame_rate);
    fprintf(stderr, "%s, with %s encoding effort, %s\n", sent, efforts[video->effort],
            yk_video_format_is_same(video, full) ? "which is the full quality"
                                                 : "to suit the host's load");
    if (is_less) {
        snprintf(loss, sizeof loss, "instead of %dx%d at %.4g", full->width, full->height,
                 full->frame_rate);
    }
    yk_fail(&warning, YK_FAULT_REDUCED_QUALITY, "run fewer sources or programs on it",
            "%s %s, because the source's host is too slow", sent, loss);
    yk_status_set(YK_CONCERN_REDUCED,
                  is_less || video->effort == YK_EFFORT_MINIMAL ? &warning : NULL);
}

struct yk_video_format yk_load_adapt(struct yk_load *load, const struct yk_video_format *full,
                                     struct yk_leeway leeway)
{
    struct yk_governor *governor = &load->governor;

    governor->first_effort = full->effort;
    governor->most = (struct yk_reduction){
        .effort = leeway.effort ? YK_EFFORT_MINIMAL : full->effort,
        .scale = leeway.size ? fmin(1, sqrt(REDUCED_PIXELS_MIN / full->width / full->height)) : 1,
        .rate_divisor = leeway.rate && full->frame_rate / 2 > REDUCED_RATE_MIN ? 2 : 1};

    struct yk_video_format video = yk_video_format_reduce(full, yk_governor_reduction(governor));
    bool is_reduced = !yk_video_format_is_same(&video, full);

    if (is_reduced != load->is_reduced ||
        (is_reduced && !yk_video_format_is_same(&video, &load->video))) {
        report(&video, full);
    }
    load->scale = yk_governor_reduction(governor).scale;
    load->is_reduced = is_reduced;
    load->video = video;
    return video;
}

static int64_t period_of(const struct yk_load *load)
{
    return load->video.frame_rate > 0 ? (int64_t)(AV_TIME_BASE / load->video.frame_rate) : 0;
}

void yk_load_sent(struct yk_load *load, bool is_keyframe)
{
    load->sent += period_of(load);
    load->has_keyframe |= is_keyframe;
}

void yk_load_stop(struct yk_load *load)
{
    *load = (struct yk_load){.governor = load->governor};
    yk_governor_restart(&load->governor);
    yk_status_set(YK_CONCERN_REDUCED, NULL);
    yk_status_set(YK_CONCERN_OVERLOAD, NULL);
}

void yk_load_received(struct yk_load *load, int64_t decoding, bool is_rest)
{
    load->decoding = decoding;
    load->is_rest = is_rest;
}

bool yk_load_count(struct yk_load *load, int64_t busy, int64_t slack)
{
    int64_t allowed = period_of(load) + slack + (load->has_keyframe ? KEYFRAME_SLACK_US : 0);
    int64_t longest = FFMAX(busy, load->decoding);
    struct yk_governor_work work = {.busy = longest,
                                    .stalled = FFMAX(longest - allowed, 0),
                                    .sent = load->sent,
                                    .waited = longest - busy,
                                    .is_rest = load->is_rest};

    load->sent = load->decoding = 0;
    load->has_keyframe = load->is_rest = false;
    return period_of(load) > 0 && yk_governor_count(&load->governor, work, av_gettime_relative());
}

/* The slack covers an input that has only half the expected rate. A late start is the host's. */
bool yk_load_count_live(struct yk_load *load, int64_t busy, int64_t late, const char *input)
{
    bool was_too_slow = load->governor.is_too_slow;
    bool has_changed = yk_load_count(load, busy, late > period_of(load) ? 0 : period_of(load));
    struct yk_failure overload;

    if (load->governor.is_too_slow != was_too_slow) {
        yk_fail(&overload, YK_FAULT_SOURCE_TOO_SLOW,
                "stop other programs, or lower driver.size or driver.frame_rate",
                "%s: this host is too slow to encode every frame", input);
        yk_status_set(YK_CONCERN_OVERLOAD, was_too_slow ? NULL : &overload);
    }
    return has_changed;
}
