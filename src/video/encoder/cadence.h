/* cadence.h - decides when a picture that has not changed is sent again (ADR 82). Does no I/O.
 * Times are microseconds. */
#pragma once

#include <stdint.h>

#include "encoder/video_format.h"

/* Screens stop their flow clock after this time, and accept another sender after 500 ms. */
#define YK_REST_US 200000
/* At the full rate, a screen with a hold gets in step within this time. */
#define YK_SETTLE_US 1000000
#define YK_SHARPEN_MAX_US 2000000 /* at the full rate; noise may never stop taking bits */
#define YK_QUANTIZER_MIN 12 /* below it, x264 keeps refining a still image with no visible gain */

enum yk_frame_reason {
    YK_FRAME_CHANGE,
    YK_FRAME_REQUEST, /* a screen wants a keyframe */
    YK_FRAME_REFRESH, /* the regular keyframe */
    YK_FRAME_REPEAT,
};

/* Set the first three members, and zero the rest. */
struct yk_cadence {
    const struct yk_video_format *video;
    bool is_immediate; /* the stream has no hold */
    bool keeps_rate;   /* it never slows down */

    enum yk_frame_reason reason; /* of the last frame */
    int64_t sent_at, settled_at;
    int64_t sharpens_until; /* at the full rate */
    bool is_sharp;          /* repeats have no detail to add */
    double excess;          /* bytes by which the frames are ahead of the bit rate */
    int64_t caught_up_at;   /* when a link with exactly the bit rate has carried all frames */
    int idle_frames;        /* since the full rate was last needed */
};

void yk_cadence_sent(struct yk_cadence *cadence, enum yk_frame_reason reason, int bytes,
                     int quantizer, int64_t time);
/* True if the last frame was a repeat that did not need the full rate. */
bool yk_cadence_is_idle(const struct yk_cadence *cadence);
/* True if the next repeat follows at less than the full rate. */
bool yk_cadence_is_slow(const struct yk_cadence *cadence);
bool yk_cadence_is_due(const struct yk_cadence *cadence, int64_t time);
/* The same while a keyframe waits for `caught_up_at`: just often enough to keep the stream alive. */
bool yk_cadence_is_due_while_catching_up(const struct yk_cadence *cadence, int64_t time);
