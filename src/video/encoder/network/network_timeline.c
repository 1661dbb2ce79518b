#include "encoder/network/network_timeline.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define SECOND INT64_C(1000000)
#define TICK 100 /* the smallest step; survives rounding to 90 kHz */
#define DEFAULT_STEP (SECOND / 25)
#define TOLERANCE SECOND             /* a smaller gap is not a discontinuity */
#define STEP_MAX (60 * SECOND)       /* a larger gap always is */
#define INTERLEAVE_MAX (15 * SECOND) /* an MP4 fragment holds one track after the other */

int64_t yk_reorder_dts(struct yk_network_reorder *reorder, int64_t pts, bool is_b_frame)
{
    int64_t *pending = reorder->pending;

    assert(reorder->depth >= 0 && reorder->depth <= YK_REORDER_MAX);
    if (reorder->is_started && pts <= reorder->last && is_b_frame &&
        pts > reorder->last - TOLERANCE && reorder->depth < YK_REORDER_MAX) {
        /* The stream reorders more frames than it declared. */
        memmove(pending + 1, pending, (size_t)reorder->depth++ * sizeof *pending);
        pending[0] = reorder->last;
        return reorder->last;
    }
    if (!reorder->is_started || pts <= reorder->last || pts > reorder->last + INTERLEAVE_MAX) {
        for (int i = 0; i < reorder->depth; i++) {
            pending[i] = pts - (reorder->depth - i) * DEFAULT_STEP;
        }
        reorder->is_started = true;
    }
    for (int i = reorder->depth - 1; i >= 0; i--) {
        int64_t lower = MIN(pending[i], pts);

        pending[i] = MAX(pending[i], pts);
        pts = lower;
    }
    reorder->last = pts;
    return pts;
}

void yk_timeline_init(struct yk_network_timeline *timeline, int64_t start)
{
    *timeline = (struct yk_network_timeline){
        .video = {.dts = start, .pts = start, .step = DEFAULT_STEP}, .audio = {.last = start}};
}

void yk_timeline_restart(struct yk_network_timeline *timeline)
{
    if (timeline->audio.last > timeline->video.pts + TOLERANCE) {
        timeline->video.pts = timeline->audio.last; /* the audio track was longer */
    }
    timeline->video.has_offset = timeline->audio.has_offset = false;
}

static int64_t unwrap(int64_t time, int64_t near)
{
    const int64_t period = (SECOND << YK_MPEG_CLOCK_BITS) / YK_MPEG_CLOCK_HZ;

    if (time == YK_NO_TIME) {
        return time;
    }
    return time + (near - time + (near > time ? period : -period) / 2) / period * period;
}

void yk_timeline_unwrap(const struct yk_network_timeline *timeline, struct yk_times *times)
{
    times->dts = unwrap(times->dts, timeline->video.input);
    times->pts = unwrap(times->pts, times->dts != YK_NO_TIME ? times->dts : timeline->video.input);
}

/* A gap is real if the frame rate, the time of arrival or the audio accounts for it. */
static bool is_continuous(const struct yk_network_timeline *timeline, int64_t delta,
                          int64_t elapsed)
{
    int64_t expected = MAX(MAX(timeline->video.step, timeline->video.delta),
                           MAX(elapsed, timeline->audio.last - timeline->video.dts));

    return delta >= 0 && delta <= MIN(expected + TOLERANCE, STEP_MAX);
}

void yk_timeline_video(struct yk_network_timeline *timeline, struct yk_times *times,
                       int64_t elapsed)
{
    int64_t dts = times->dts != YK_NO_TIME ? times->dts : times->pts;
    int64_t pts = MAX(times->pts, dts), step = timeline->video.step;

    if (dts == YK_NO_TIME) {
        times->dts = timeline->video.dts += step / 2;
        times->pts = timeline->video.pts = MAX(timeline->video.pts + TICK, times->dts);
        return;
    }
    int64_t delta = timeline->video.has_offset ? dts - timeline->video.input : -1;

    if (pts - dts > STEP_MAX) {
        pts = dts;
    }
    if (!is_continuous(timeline, delta, elapsed)) {
        timeline->video.offset = MAX(timeline->video.dts - dts, timeline->video.pts - pts) + step;
    } else if (delta > 0) {
        step = MIN(delta, TOLERANCE);
    }
    timeline->video.has_offset = true;
    timeline->video.input = dts;
    timeline->video.delta = delta;
    timeline->video.step = MAX(MIN(MAX(step, times->duration), STEP_MAX), 2 * TICK);
    times->dts = timeline->video.dts =
        MAX(dts + timeline->video.offset, timeline->video.dts + TICK);
    times->pts = MAX(pts + timeline->video.offset, times->dts);
    timeline->video.pts = MAX(timeline->video.pts, times->pts);
}

/* The tracks reach a discontinuity at different moments. In between, and when the audio has an
 * unrelated clock, it continues with an offset of its own. */
static int64_t place_audio(const struct yk_network_timeline *timeline, int64_t pts, bool is_jump)
{
    int64_t video = timeline->video.dts, synced = pts + timeline->video.offset;
    int64_t own = (is_jump ? timeline->audio.input_end : pts) + timeline->audio.offset;
    int64_t latest = (timeline->audio.has_jumped ? MAX(own, video) : own) + TOLERANCE;
    bool is_plausible = llabs(synced - video) < INTERLEAVE_MAX;

    if (!timeline->audio.has_offset || own < video - INTERLEAVE_MAX) {
        return is_plausible ? synced : video;
    }
    if ((synced > own - TOLERANCE / 2 && synced < latest - TOLERANCE / 2) ||
        (is_plausible && own > timeline->audio.synced_at + INTERLEAVE_MAX)) {
        return synced;
    }
    return own;
}

bool yk_timeline_audio(struct yk_network_timeline *timeline, struct yk_times *times)
{
    if (!timeline->video.has_offset || (times->pts == YK_NO_TIME && !timeline->audio.has_offset)) {
        return false;
    }
    int64_t pts = times->pts != YK_NO_TIME ? times->pts : timeline->audio.input_end;
    bool is_jump = llabs(pts - timeline->audio.input_end) > TOLERANCE / 2;

    timeline->audio.has_jumped |= is_jump;
    times->pts = times->dts = place_audio(timeline, pts, is_jump);
    timeline->audio.has_offset = true;
    timeline->audio.offset = times->pts - pts;
    timeline->audio.input_end = pts + times->duration;
    if (timeline->audio.offset == timeline->video.offset) {
        timeline->audio.has_jumped = false;
        timeline->audio.synced_at = times->pts;
    }
    if (times->pts < timeline->audio.last + TICK) {
        return false;
    }
    timeline->audio.last = times->pts;
    return true;
}
