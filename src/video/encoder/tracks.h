/* tracks.h - lets several threads write an output's video and audio to its sender. Video comes
 * encoded, so audio never waits for x264. Functions that return int return 0 or a libav error. */
#pragma once

#include "encoder/audio.h"
#include "encoder/output.h"
#include "encoder/stage.h"

/* Initialize the first two members, and zero the rest. */
struct yk_tracks {
    struct yk_sender *sender;
    pthread_mutex_t lock; /* for `sender` and `audio` */
    struct yk_audio *audio[YK_SENDER_TRACK_COUNT - YK_TRACK_AUDIO];
    int audio_count;
    int64_t audio_wait_us;
    struct yk_stage sending; /* runs for a format with has_sending_thread */
};

int yk_tracks_start(struct yk_tracks *tracks, const struct yk_output_format *format,
                    const AVCodecContext *encoder, struct yk_marker marker);
void yk_tracks_stop(struct yk_tracks *tracks);

int yk_tracks_video(struct yk_tracks *tracks, AVPacket *packet, bool is_before_pause);
int yk_tracks_stored_video(struct yk_tracks *tracks, AVPacket *packet);
int yk_tracks_audio(struct yk_tracks *tracks, const AVFrame *frame);
int yk_tracks_stored_audio(struct yk_tracks *tracks, struct yk_slice frame, int64_t pts,
                           int64_t end);
/* Sends silence for the audio that is overdue at `pts`. Live video does this by itself. */
int yk_tracks_fill_audio(struct yk_tracks *tracks, int64_t pts);
