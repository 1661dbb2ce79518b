#include "encoder/capture/v4l2_signal.h"

#include <errno.h>
#include <stdlib.h>

#define CLOCK_TOLERANCE_PERCENT 3 /* receivers measure the pixel clock */
#define NTSC_DIVISOR 1.001
#define LOST (V4L2_IN_ST_NO_POWER | V4L2_IN_ST_NO_SIGNAL | V4L2_IN_ST_NO_H_LOCK)

/* Other errors mean that the driver cannot detect timings, or not at the moment. */
static bool is_signal_error(int error)
{
    return error == AVERROR(ENOLINK) || error == AVERROR(ENOLCK) || error == AVERROR(ERANGE);
}

static bool is_same_mode(const struct v4l2_bt_timings *a, const struct v4l2_bt_timings *b)
{
    uint64_t difference = (uint64_t)llabs((long long)(a->pixelclock - b->pixelclock));

    return a->width == b->width && a->height == b->height && a->interlaced == b->interlaced &&
           difference * 100 <= a->pixelclock * CLOCK_TOLERANCE_PERCENT;
}

static double frame_rate_of(const struct v4l2_bt_timings *mode)
{
    double pixels = (double)V4L2_DV_BT_FRAME_WIDTH(mode) * V4L2_DV_BT_FRAME_HEIGHT(mode);
    double rate = pixels > 0 ? (double)mode->pixelclock / pixels : 0;

    return mode->flags & V4L2_DV_FL_REDUCED_FPS ? rate / NTSC_DIVISOR : rate;
}

static int lock_digital(struct yk_signal *signal, const struct yk_v4l2 *device)
{
    const struct v4l2_bt_timings *mode = &signal->timings.bt;
    struct v4l2_dv_timings current = signal->timings;
    int error = yk_v4l2_ioctl(device, VIDIOC_S_DV_TIMINGS, &current);

    signal->kind = YK_SIGNAL_DIGITAL;
    signal->size = (struct v4l2_area){mode->width, mode->height};
    signal->frame_rate = frame_rate_of(mode);
    signal->is_ntsc = mode->interlaced && mode->height < 576;
    if (mode->flags & V4L2_DV_FL_HAS_PICTURE_ASPECT) {
        signal->aspect =
            av_make_q((int)mode->picture_aspect.numerator, (int)mode->picture_aspect.denominator);
    }
    /* Some receivers follow the signal by themselves and reject the request. */
    if (error == 0 || error == AVERROR(ENOTTY) ||
        (yk_v4l2_ioctl(device, VIDIOC_G_DV_TIMINGS, &current) == 0 &&
         is_same_mode(mode, &current.bt))) {
        return 0;
    }
    return error == AVERROR(EINVAL) ? AVERROR(ERANGE) : error;
}

/* The detected standards if `current` is not among them, otherwise V4L2_STD_UNKNOWN. */
static v4l2_std_id detect_other_standard(const struct yk_v4l2 *device, v4l2_std_id current)
{
    v4l2_std_id detected = V4L2_STD_UNKNOWN;

    return yk_v4l2_ioctl(device, VIDIOC_QUERYSTD, &detected) < 0 || (detected & current)
               ? V4L2_STD_UNKNOWN
               : detected;
}

static int lock_analog(struct yk_signal *signal, const struct yk_v4l2 *device)
{
    struct v4l2_selection visible = {.type = V4L2_BUF_TYPE_VIDEO_CAPTURE,
                                     .target = V4L2_SEL_TGT_CROP_DEFAULT};
    v4l2_std_id other = detect_other_standard(device, signal->standard);
    int error = 0;

    if (other != V4L2_STD_UNKNOWN) {
        signal->standard = other;
        error = yk_v4l2_ioctl(device, VIDIOC_S_STD, &other);
    }
    signal->kind = YK_SIGNAL_ANALOG;
    signal->is_ntsc = !(signal->standard & V4L2_STD_625_50);
    signal->frame_rate = signal->is_ntsc ? 30 / NTSC_DIVISOR : 25;
    if (yk_v4l2_ioctl(device, VIDIOC_G_SELECTION, &visible) == 0) {
        signal->size = (struct v4l2_area){visible.r.width, visible.r.height};
    }
    return error == AVERROR(EINVAL) ? AVERROR(ERANGE) : error;
}

int yk_signal_lock(struct yk_signal *signal, const struct yk_v4l2 *device)
{
    int error;

    *signal = (struct yk_signal){.kind = YK_SIGNAL_HIDDEN};
    error = yk_v4l2_ioctl(device, VIDIOC_QUERY_DV_TIMINGS, &signal->timings);
    if (is_signal_error(error)) {
        return error;
    }
    if (error == 0 && signal->timings.bt.width > 0) {
        return lock_digital(signal, device);
    }
    /* Loopback devices claim all standards at once. */
    if (yk_v4l2_ioctl(device, VIDIOC_G_STD, &signal->standard) == 0 &&
        signal->standard != V4L2_STD_UNKNOWN && signal->standard != V4L2_STD_ALL) {
        return lock_analog(signal, device);
    }
    return 0;
}

static int check_digital(const struct yk_signal *signal, const struct yk_v4l2 *device)
{
    struct v4l2_dv_timings detected = {.type = V4L2_DV_BT_656_1120};
    int error = yk_v4l2_ioctl(device, VIDIOC_QUERY_DV_TIMINGS, &detected);

    if (error < 0) {
        return is_signal_error(error) ? error : 0;
    }
    return is_same_mode(&signal->timings.bt, &detected.bt) ? 0 : AVERROR_INPUT_CHANGED;
}

int yk_signal_check(struct yk_signal *signal, const struct yk_v4l2 *device)
{
    struct v4l2_input input = {.index = device->input};
    bool was_lost = signal->is_lost;

    signal->is_lost = yk_v4l2_ioctl(device, VIDIOC_ENUMINPUT, &input) == 0 && (input.status & LOST);
    if (signal->kind == YK_SIGNAL_DIGITAL) {
        return check_digital(signal, device);
    }
    /* Detection can disturb an analog receiver, so it runs only when the signal returns. */
    if (signal->kind == YK_SIGNAL_ANALOG && was_lost && !signal->is_lost &&
        detect_other_standard(device, signal->standard) != V4L2_STD_UNKNOWN) {
        return AVERROR_INPUT_CHANGED;
    }
    return 0;
}
