/* v4l2_signal.h - detects the signal at an input, and sets the receiver to its mode. Functions that
 * return int return 0 or a libav error: ENOLINK without a signal, ENOLCK if it is unstable, and
 * ERANGE if the device does not support its mode. */
#pragma once

#include <libavutil/error.h>
#include <libavutil/rational.h>

#include "encoder/capture/v4l2.h"

enum yk_signal_kind {
    YK_SIGNAL_HIDDEN,  /* webcams and USB sticks scale to the requested size */
    YK_SIGNAL_DIGITAL, /* HDMI, DVI or SDI, with DV timings */
    YK_SIGNAL_ANALOG   /* PAL, NTSC or SECAM */
};

struct yk_signal {
    enum yk_signal_kind kind;
    struct v4l2_area size; /* 0x0: unknown */
    AVRational aspect;     /* of the whole frame; 0/0: unknown */
    double frame_rate;     /* frames, not fields; 0: unknown */
    bool is_ntsc;          /* 525 lines, so the bottom field comes first */
    struct v4l2_dv_timings timings;
    v4l2_std_id standard;
    /* The input reports no signal. That is not an error, because some analog receivers lock only
     * while they stream. */
    bool is_lost;
};

/* Call before the format is set. */
int yk_signal_lock(struct yk_signal *signal, const struct yk_v4l2 *device);
/* Updates is_lost while the device streams. AVERROR_INPUT_CHANGED if the mode has changed. */
int yk_signal_check(struct yk_signal *signal, const struct yk_v4l2 *device);
