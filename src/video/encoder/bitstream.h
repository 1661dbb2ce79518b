/* bitstream.h - rewrites H.264 and HEVC packets so that a receiver can start at any keyframe:
 * with start codes, and with the parameter sets in front. Functions that return int return 0 or a
 * libav error. */
#pragma once

#include <libavcodec/avcodec.h>
#include <stdbool.h>

struct yk_bitstream;

struct yk_frame_facts {
    int width, height; /* 0: unknown */
    bool is_b_frame;
};

struct yk_sequence_facts {
    int reorder_depth;       /* in frames; 0 if unknown */
    AVRational pixel_aspect; /* 1:1 if unknown */
};

bool yk_bitstream_supports(enum AVCodecID codec);
/* Close it after an error too. */
int yk_bitstream_open(struct yk_bitstream **bitstream, const AVCodecParameters *parameters);
/* Sets *bitstream to NULL, which it may be already. */
void yk_bitstream_close(struct yk_bitstream **bitstream);
/* Rewrites the packet, and flags it as a keyframe only if decoding can start there. An error
 * concerns this packet alone. */
int yk_bitstream_rewrite(struct yk_bitstream *bitstream, AVPacket *packet,
                         struct yk_frame_facts *facts);
/* Decodes a rewritten keyframe. */
struct yk_sequence_facts yk_bitstream_probe(const struct yk_bitstream *bitstream,
                                            const AVPacket *keyframe);
/* Makes an H.264 keyframe state 90,000 frames per second, and `matrix` unless that is unspecified.
 * FFmpeg probes five seconds of frames at the stated rate, so ffplay would otherwise wait half a
 * minute for a still picture without audio. */
int yk_bitstream_relabel(AVPacket *keyframe, enum AVColorSpace matrix);
