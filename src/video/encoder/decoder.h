/* decoder.h - selects and decodes the tracks of an input. Functions that return int return 0 or a
 * libav error. */
#pragma once

#include <libavcodec/avcodec.h>
#include <libavformat/avformat.h>
#include <stdbool.h>

#include "encoder/damage.h"

#define YK_ERROR_ENCRYPTED FFERRTAG('Y', 'D', 'R', 'M')

/* Larger frames are rejected before memory is allocated for them. */
#define YK_IMAGE_MEGAPIXELS_MAX 70
#define YK_VIDEO_MEGAPIXELS_MAX 36 /* 8K */

enum yk_decoding {
    YK_DECODE_LIVE, /* without the delay of frame threads */
    YK_DECODE_FILE,
    YK_DECODE_IMAGE,
    YK_DECODE_CHECK /* only to find errors in a keyframe */
};

/* False for cover art, audio description, commentary and the like. */
bool yk_is_main_content(const AVStream *stream);
/* The main video or audio track; NULL if there is none. Cover art, audio description and commentary
 * are chosen only if there is nothing else. Audio comes from the program of the main video. */
AVStream *yk_main_track(const AVFormatContext *input, enum AVMediaType type);

/* True if the track is encrypted (DRM), or this packet of it, which may be NULL. MP4 tracks may
 * begin with clear packets. */
bool yk_is_encrypted(const AVStream *stream, const AVPacket *packet);

/* Converts a timestamp, and limits it so that a few of them can be added without overflow. */
int64_t yk_microseconds(int64_t count, AVRational unit);

struct yk_encoder_decoder;

/* `stream` must outlive the decoder. */
int yk_decoder_open(struct yk_encoder_decoder **decoder, const AVStream *stream,
                    enum yk_decoding mode);
/* Sets *decoder to NULL, which it may be already. */
void yk_decoder_close(struct yk_encoder_decoder **decoder);
/* Takes a packet, or NULL at the end of the input. Decoding may continue after an error. */
int yk_decoder_send(struct yk_encoder_decoder *decoder, const AVPacket *packet);
/* Like avcodec_receive_frame. The frame gets the container's rotation and pixel aspect ratio. Its
 * pts is always set, in microseconds on the input's own clock. Returns YK_ERROR_ENCRYPTED from
 * the first encrypted packet on. */
int yk_decoder_receive(struct yk_encoder_decoder *decoder, AVFrame *frame);
/* The time at which the last received frame ends, on the same clock. */
int64_t yk_decoder_end(const struct yk_encoder_decoder *decoder);
/* Counts the frames and errors since the previous call, from the first keyframe on. */
struct yk_tally yk_decoder_pop_tally(struct yk_encoder_decoder *decoder);

/* Decodes one keyframe of H.264 or HEVC. The tally has no keyframe if that proves nothing. */
struct yk_tally yk_check_keyframe(const AVStream *stream, const AVPacket *keyframe);
