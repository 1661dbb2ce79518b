/* share_video.h - checks a presenter's video, and passes it to the output: H.264 is copied, and VP8
 * is encoded again. Any result but YK_PRESENTING_OK ends the presentation. */
#pragma once

#include "encoder/bitstream.h"
#include "encoder/output.h"
#include "encoder/share/records.h"

/* Set the first two members, and zero the rest. */
struct yk_share_video {
    struct yk_output *output;
    struct yk_output_format format; /* with which the first valid frame restarts the output */

    bool has_started;
    enum yk_share_type codec; /* 0 before the first record */
    AVPacket *packet;
    struct yk_bitstream *bitstream; /* of H.264 */
    int64_t keyframe_due, audio_keyframe_due;
    AVCodecContext *decoder; /* of VP8 */
    AVFrame *frame;          /* the newest decoded one, until it is sent */
};

enum yk_presenting_event yk_share_video_add(struct yk_share_video *video,
                                            const struct yk_share_record *record, int64_t pts);
/* Call this after all frames that are due, so that a slow host encodes only the newest. */
enum yk_presenting_event yk_share_video_flush(struct yk_share_video *video, int64_t now);
/* True, once for each need, if the presenter has to make a keyframe. */
bool yk_share_video_wants_keyframe(struct yk_share_video *video, int64_t now);
void yk_share_video_fini(struct yk_share_video *video);
