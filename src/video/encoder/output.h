/* output.h - converts decoded frames of any format, encodes them and passes them to the sender.
 *
 * Each pts is the time at which the frame is due, in microseconds on the clock of yk_sender_now,
 * so the timeline continues when a source is reopened. Nothing here waits or queues video, except
 * that deinterlacing needs the following frame. Frames remain the caller's. Audio may come from
 * another thread than all else. Functions that return int return 0 or a libav error. */
#pragma once

#include <libavutil/frame.h>
#include <stdbool.h>

#include "encoder/load.h"
#include "encoder/sender.h"

struct yk_output_format {
    struct yk_video_format video;
    /* If set, `video` is chosen again for each frame, with these settings and the measured rate. */
    const struct yk_encoder_settings *follows_frames;
    struct yk_leeway leeway;
    bool has_own_shape; /* see struct yk_marker */
    bool has_audio;
    bool has_low_delay; /* the audio is also sent uncompressed */
    bool
        has_sending_thread; /* so that the pauses between bursts of datagrams do not hold up x264 */
    bool has_variable_rate; /* the headers then state 90,000 frames per second */
    /* Somebody waits for each frame, as opposed to a file. To save time, BT.601 is then not
     * converted to BT.709, and a large or fast picture gets less effort. */
    bool is_live;
    int64_t audio_wait_us; /* audio that lags the video by more is replaced with silence */
};

struct yk_output;

/* NULL when out of memory. */
struct yk_output *yk_output_new(struct yk_sender *sender);
void yk_output_free(struct yk_output *output);
/* Passes video to `on_frame` and encodes nothing, so the sender may be NULL. */
void yk_output_divert(struct yk_output *output, int (*on_frame)(const AVFrame *frame));

/* Call this each time a source was opened, before its first frame. Starts with a keyframe. */
int yk_output_start(struct yk_output *output, const struct yk_output_format *format);
/* Changes the video format from the next frame on, without interrupting the audio. */
void yk_output_set_video(struct yk_output *output, const struct yk_video_format *video,
                         struct yk_leeway leeway);
/* Tells `follows_frames` what the frames do not show: the rate, if the source skips frames, and the
 * full width, if it reads smaller ones to suit the load. Each may be 0. */
void yk_output_set_input(struct yk_output *output, double frame_rate, int width);
/* Frees the encoders and all references to the caller's frames. The main loop calls it after a run. */
void yk_output_stop(struct yk_output *output);
/* Sends a frame. Drops it if it exceeds the frame rate or is older than the previous one. */
int yk_output_video(struct yk_output *output, const AVFrame *frame);
/* For a frame with the same picture as the one before: rests, once that picture has been sent. */
int yk_output_unchanged_video(struct yk_output *output, const AVFrame *frame);
/* Sends an image that is converted to the video format, and encodes it only once; see recorder.h. */
int yk_output_image(struct yk_output *output, const AVFrame *image, bool is_update);
/* Sends the previous frame again, if there is one. */
int yk_output_repeat(struct yk_output *output, int64_t pts);
/* The same for a still picture, as often as cadence.h says. Call it at least once per period. */
int yk_output_rest(struct yk_output *output, int64_t pts);
/* The lowest pts that would not be dropped. Only for the thread that sends video. */
int64_t yk_output_ready_at(const struct yk_output *output);
/* A frame with a lower pts need not be decoded. For any thread. */
int64_t yk_output_needed_from(const struct yk_output *output);
/* Takes the time that each frame costs the source, and adapts the video format to it. */
struct yk_load *yk_output_load(struct yk_output *output);
/* Sends audio; see yk_audio_write. Ignored unless the format has audio. */
int yk_output_audio(struct yk_output *output, const AVFrame *frame);
/* Sends a frame that was encoded earlier, and unreferences it. The first one must be a keyframe. */
int yk_output_stored_video(struct yk_output *output, const struct yk_video_format *video,
                           AVPacket *packet);
/* The same for a frame of another live encoder, which the caller asks for the keyframes that
 * screens request. No other kind of frame may be sent until the next start. */
int yk_output_copied_video(struct yk_output *output, AVPacket *packet);
/* Sends silence for the audio that is overdue at `pts`, as each live frame does. */
int yk_output_fill_audio(struct yk_output *output, int64_t pts);
/* Sends audio that was encoded earlier; see yk_audio_splice. Ignored unless the format has audio. */
int yk_output_stored_audio(struct yk_output *output, struct yk_slice frame, int64_t pts,
                           int64_t end);
