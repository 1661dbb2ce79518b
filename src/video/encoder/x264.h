/* x264.h - opens the H.264 encoder. Its times are microseconds, and it makes no B-frames. */
#pragma once

#include <libavcodec/avcodec.h>

#include "encoder/video_format.h"

#define YK_KEYFRAME_PERIOD_S 5 /* of live encoding, unless a screen requests a keyframe */

enum yk_x264_use {
    YK_X264_LIVE,   /* returns each frame at once */
    YK_X264_IMAGE,  /* the same, with all detail that fits from the first frame on */
    YK_X264_STORAGE /* looks ahead, has frequent keyframes, and must be drained */
};

/* Returns 0 or a libav error. Free `encoder` in either case. */
int yk_x264_open(AVCodecContext **encoder, const struct yk_video_format *video,
                 enum yk_x264_use use, enum AVColorSpace colorspace);
