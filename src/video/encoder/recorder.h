/* recorder.h - encodes a still image once, and returns the same packets after each keyframe and in
 * each later turn (ADR 97). It knows an image by its pixels, and suits any cadence. Functions
 * that return int return 0 or a libav error. */
#pragma once

#include <libavcodec/avcodec.h>

#include "encoder/recordings.h"

/* Zero this at the start. All members are private. */
struct yk_recorder {
    struct yk_recordings recordings;
    struct yk_image_key key;            /* of the current image */
    struct yk_image_recording *current; /* NULL: the image is not being recorded */
    int position;                       /* of the next packet in `current` */
    int64_t shown_at, sent_at;          /* the pts of its first and its latest frame */
    int64_t encoded_at;                 /* the pts of the last frame that x264 got */
    int64_t records_from;               /* the earliest pts at which a recording starts */
    AVCodecContext *encoder;            /* continues `current`, or else the stream; may be NULL */
};

/* Changes to `image`, which is converted to `video`. `is_update`: it replaces an earlier version
 * of itself, so much of it may be unchanged. */
int yk_recorder_show(struct yk_recorder *recorder, const AVFrame *image,
                     const struct yk_video_format *video, bool is_update);
/* True if the stream can continue only with a keyframe. */
bool yk_recorder_needs_keyframe(const struct yk_recorder *recorder);
/* Fills `packet` with the next frame of that image, at its pts. Its pict_type can demand a
 * keyframe. `is_sharp`: the frames since the last keyframe have added all detail. */
int yk_recorder_next(struct yk_recorder *recorder, const AVFrame *image, bool is_sharp,
                     AVPacket *packet);
/* Encodes a frame ahead if a later turn may need it, unless one was encoded for this pts. */
int yk_recorder_extend(struct yk_recorder *recorder, const AVFrame *image, bool is_sharp);
/* Ends the current image, because something else is sent. */
void yk_recorder_stop(struct yk_recorder *recorder);
/* Also frees the recordings. */
void yk_recorder_reset(struct yk_recorder *recorder);
