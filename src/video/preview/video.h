/* video.h - decodes a receiver's output until there is a complete picture. Runs in a child. */
#pragma once

#include "preview/picture.h"
#include "screen/receiver.h"

/* Starts zeroed. */
struct yk_preview_video {
    AVCodecContext *decoder; /* NULL: no stream has started */
    AVCodecParserContext *parser;
    AVPacket *packet;
    AVFrame *frame;
    yk_time started_at;
    yk_time key_at;   /* of the keyframe that started the stream */
    uint64_t frames;  /* given to the decoder */
    uint64_t refresh; /* frames until the stream's next entry point; 0: not yet known */
    uint64_t first;   /* the receiver's frame count when the stream started */
};

/* Call this when the receiver's stream has ended. */
void yk_preview_video_reset(struct yk_preview_video *video);
/* Decodes at most one frame. Returns false when it needs more data. Sets `picture` to NULL, or to a
 * complete picture that is valid until the next call. */
bool yk_preview_video_step(struct yk_preview_video *video, struct yk_remux *remux, yk_time now,
                           AVFrame **picture);
