/* video_format.h - chooses the size, frame rate and bit rate to encode with, from the settings and
 * the content (ADR 70). Does no I/O. */
#pragma once

#include "media/encoder_settings.h"

struct yk_content {
    double width, height; /* upright, in square pixels */
    double frame_rate;    /* 0: unknown, or a still image */
    bool is_interlaced;
};

/* How much time x264 spends on a frame. Only the last one blurs visibly. */
enum yk_effort { YK_EFFORT_HIGH, YK_EFFORT_MEDIUM, YK_EFFORT_LOW, YK_EFFORT_MINIMAL };

/* What a slow host gives up; see governor.h. */
struct yk_reduction {
    enum yk_effort effort;
    double scale; /* of each side */
    int rate_divisor;
};

struct yk_video_format {
    int width, height;
    double frame_rate;
    int kbits_per_s;
    bool keeps_fields;   /* deinterlacing makes a frame of each field */
    bool has_own_rate;   /* the rate is the content's, so no frame needs to be dropped */
    bool keeps_bit_rate; /* the user has set it */
    enum yk_effort effort;
};

/* With `content` NULL, what the settings leave open has its default. */
struct yk_video_format yk_video_format_choose(const struct yk_encoder_settings *settings,
                                              const struct yk_content *content);
struct yk_video_format yk_video_format_reduce(const struct yk_video_format *full,
                                              struct yk_reduction reduction);
/* True if one encoder serves both. */
bool yk_video_format_is_same(const struct yk_video_format *a, const struct yk_video_format *b);
