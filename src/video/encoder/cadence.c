#include "encoder/cadence.h"

#include <math.h>

#define FLUSH_FRAMES 2 /* that parsers and copying decoders hold back */
/* Screens judge their backlog by the median of 16 intervals. Without this step, one that holds
 * frames back would consider itself too slow for live video. */
#define STEP_FRAMES 8
#define STEP_US (YK_REST_US / 2)
#define DETAIL_SHARE 0.125 /* of a frame's bit budget; a larger frame leaves detail to add */

void yk_cadence_sent(struct yk_cadence *cadence, enum yk_frame_reason reason, int bytes,
                     int quantizer, int64_t time)
{
    double bytes_per_s = cadence->video->kbits_per_s * 1000.0 / 8;
    double budget = bytes_per_s / cadence->video->frame_rate;
    double backlog = fmax((double)(cadence->caught_up_at - time), 0);

    cadence->reason = reason;
    cadence->sent_at = time;
    if (reason == YK_FRAME_REQUEST || (reason == YK_FRAME_CHANGE && !cadence->is_immediate)) {
        cadence->settled_at = time + YK_SETTLE_US;
    }
    if (reason != YK_FRAME_REPEAT) {
        cadence->sharpens_until = time + YK_SHARPEN_MAX_US;
        cadence->is_sharp = false;
    }
    /* While it makes up for a large frame, x264 exceeds the quantizer that it reports. */
    cadence->is_sharp |=
        quantizer <= YK_QUANTIZER_MIN && bytes < DETAIL_SHARE * budget && cadence->excess == 0;
    cadence->excess = fmin(fmax(cadence->excess + bytes - budget, 0), bytes_per_s);
    cadence->caught_up_at = time + (int64_t)fmin(backlog + 1e6 * bytes / bytes_per_s, 1e6);
    if (reason != YK_FRAME_REPEAT || time < cadence->settled_at ||
        (!cadence->is_sharp && time < cadence->sharpens_until)) {
        cadence->idle_frames = 0;
    } else if (cadence->idle_frames < FLUSH_FRAMES + STEP_FRAMES) {
        cadence->idle_frames++;
    }
}

bool yk_cadence_is_idle(const struct yk_cadence *cadence)
{
    return cadence->idle_frames > 0;
}

bool yk_cadence_is_slow(const struct yk_cadence *cadence)
{
    return !cadence->keeps_rate && cadence->idle_frames >= FLUSH_FRAMES;
}

bool yk_cadence_is_due(const struct yk_cadence *cadence, int64_t time)
{
    int64_t period = (int64_t)(1000000 / cadence->video->frame_rate), gap = period;

    if (cadence->keeps_rate) {
        return true;
    }
    if (yk_cadence_is_slow(cadence)) {
        gap = cadence->is_immediate && cadence->idle_frames < FLUSH_FRAMES + STEP_FRAMES
                  ? STEP_US
                  : YK_REST_US;
    } else if (cadence->is_immediate && cadence->reason == YK_FRAME_CHANGE && period < STEP_US) {
        gap += period / 2; /* or it would delay the next frame of a video in a window */
    }
    return time - cadence->sent_at >= (gap > period ? gap : period) - period / 4;
}

/* At a low frame rate, frames at every tick would take the whole bit rate. */
bool yk_cadence_is_due_while_catching_up(const struct yk_cadence *cadence, int64_t time)
{
    double period = 1e6 / cadence->video->frame_rate;

    return (double)(time - cadence->sent_at) >= fmax(YK_REST_US, 2 * period) - period / 4;
}
