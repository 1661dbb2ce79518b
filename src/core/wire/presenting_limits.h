/* presenting_limits.h - the limits of a presentation's records that the encoder enforces and the
 * control server explains (docs/api/presentation-records.md#limits). */
#pragma once

/* Without a video frame for this long, the encoder ends a presentation. */
#define YK_PRESENTING_SILENCE_S 5

#define YK_PRESENTING_FRAMES_PER_S 60
#define YK_PRESENTING_MBIT_PER_S 20

#define YK_PRESENTING_H264_LONG_SIDE 1920
#define YK_PRESENTING_H264_SHORT_SIDE 1080
#define YK_PRESENTING_VP8_LONG_SIDE 1280
#define YK_PRESENTING_VP8_SHORT_SIDE 720
