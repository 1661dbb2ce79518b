/* copier.h - copies the H.264 and AAC of one stream of the receiver into records. Browsers stop at
 * a gap, so it gives both tracks a timeline without gaps, jumps or wraps. */
#pragma once

#include "gateway/mp4.h"
#include "gateway/splitter.h"
#include "screen/ts/remux.h"

enum yk_copier_audio {
    YK_AUDIO_AWAITED, /* its header has not been written, so a browser cannot start yet */
    YK_AUDIO_NONE,
    YK_AUDIO_RUNNING
};

/* Zeroed: closed. Times count 90,000 per second. */
struct yk_copier {
    struct yk_bytes *out;
    bool has_aac;
    bool has_intra_refresh; /* instead of keyframes; browsers cannot start such video */
    struct yk_splitter video_splitter, audio_splitter;
    AVFormatContext *video, *audio; /* NULL: not started */
    struct yk_bytes header_sets,
        frame_sets; /* the SPS and PPS of the header and of the last keyframe */

    struct yk_mp4_frame held; /* the last video frame, until the next one gives its duration */
    struct yk_bytes held_bytes;
    int64_t source_dts; /* of that frame in the received stream */

    enum yk_copier_audio audio_state;
    int64_t audio_seen_at; /* on the video's timeline */
    int64_t next_sample;
};

void yk_copier_open(struct yk_copier *copier, const struct yk_remux *remux, struct yk_bytes *out);
void yk_copier_close(struct yk_copier *copier);
/* Handles a packet from yk_remux_read. */
void yk_copier_handle(struct yk_copier *copier, const uint8_t *packet);
