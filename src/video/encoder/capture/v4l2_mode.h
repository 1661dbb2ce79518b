/* v4l2_mode.h - chooses among the sizes and rates that a device lists, for the size "auto". */
#pragma once

#include "encoder/capture/v4l2.h"
#include "media/encoder_settings.h"

#define YK_V4L2_LIST_MAX 256 /* entries, in case a driver ignores the index */

struct yk_v4l2_mode {
    struct v4l2_area size;
    double rate; /* 0: no mode, which is worse than any other */
};

/* Frames per second; 0 if the interval is not set. */
double yk_v4l2_rate_of(struct v4l2_fract interval);
/* Rates such as 59.94 and 60 are equally good. */
bool yk_v4l2_mode_is_better(struct yk_v4l2_mode mode, struct yk_v4l2_mode other,
                            const struct yk_encoder_settings *wanted);
/* The smallest listed size that has the shape and the rate of `full`, and at least `scale` of each
 * side. That of `full` if there is no other. */
struct v4l2_area yk_v4l2_mode_shrink(const struct yk_v4l2 *device, uint32_t fourcc,
                                     struct yk_v4l2_mode full, double scale);
/* The best one that is listed for a pixel format, if any. */
struct yk_v4l2_mode yk_v4l2_mode_find(const struct yk_v4l2 *device, uint32_t fourcc,
                                      const struct yk_encoder_settings *wanted);
