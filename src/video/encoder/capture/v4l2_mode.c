#include "encoder/capture/v4l2_mode.h"

#include <libavutil/common.h>
#include <math.h>

#define FLUID_RATE 24
#define HD_HEIGHT 720

/* The first criterion that differs decides, and more is better. */
struct score {
    double criteria[8];
};

double yk_v4l2_rate_of(struct v4l2_fract interval)
{
    return interval.numerator > 0 ? (double)interval.denominator / interval.numerator : 0;
}

static struct score score_of(struct yk_v4l2_mode mode, const struct yk_encoder_settings *wanted)
{
    double width = mode.size.width, height = mode.size.height;
    double rate = round(mode.rate), full_rate = round(wanted->frame_rate);
    bool fits = width <= wanted->width && height <= wanted->height;
    /* An HDMI stick squeezes its input into any other shape. */
    bool is_wide_hd = height >= HD_HEIGHT && fabs(height * 16 / 9 - width) <= width / 100;
    bool moves_evenly = fmod(fmax(rate, full_rate), fmin(rate, full_rate)) == 0;

    return (struct score){{
        wanted->has_frame_rate && rate >= full_rate,
        fmin(rate, fmin(full_rate, FLUID_RATE)),
        is_wide_hd,
        fits,
        wanted->has_frame_rate && moves_evenly,
        fits ? width * height : -width * height,
        rate >= full_rate,
        -fabs(rate - full_rate),
    }};
}

bool yk_v4l2_mode_is_better(struct yk_v4l2_mode mode, struct yk_v4l2_mode other,
                            const struct yk_encoder_settings *wanted)
{
    struct score a = score_of(mode, wanted), b = score_of(other, wanted);
    size_t i = 0;

    while (i + 1 < FF_ARRAY_ELEMS(a.criteria) && a.criteria[i] == b.criteria[i]) {
        i++;
    }
    return mode.rate > 0 && a.criteria[i] > b.criteria[i];
}

/* Of a range, the size that is nearest to the wanted one. */
static struct v4l2_area listed_size(const struct v4l2_frmsizeenum *entry,
                                    const struct yk_encoder_settings *wanted)
{
    const struct v4l2_frmsize_stepwise *range = &entry->stepwise;

    if (entry->type == V4L2_FRMSIZE_TYPE_DISCRETE) {
        return (struct v4l2_area){entry->discrete.width, entry->discrete.height};
    }
    return (struct v4l2_area){
        FFMAX(range->min_width, FFMIN(range->max_width, (uint32_t)wanted->width)),
        FFMAX(range->min_height, FFMIN(range->max_height, (uint32_t)wanted->height))};
}

static double listed_rate(const struct v4l2_frmivalenum *entry, double wanted)
{
    if (entry->type == V4L2_FRMIVAL_TYPE_DISCRETE) {
        return yk_v4l2_rate_of(entry->discrete);
    }
    return fmax(yk_v4l2_rate_of(entry->stepwise.max),
                fmin(yk_v4l2_rate_of(entry->stepwise.min), wanted));
}

struct yk_v4l2_mode yk_v4l2_mode_find(const struct yk_v4l2 *device, uint32_t fourcc,
                                      const struct yk_encoder_settings *wanted)
{
    struct v4l2_frmsizeenum size = {.pixel_format = fourcc};
    struct yk_v4l2_mode best = {.rate = 0};

    for (;
         size.index < YK_V4L2_LIST_MAX && yk_v4l2_ioctl(device, VIDIOC_ENUM_FRAMESIZES, &size) == 0;
         size.index++) {
        struct yk_v4l2_mode mode = {.size = listed_size(&size, wanted)};
        struct v4l2_frmivalenum interval = {
            .pixel_format = fourcc, .width = mode.size.width, .height = mode.size.height};

        for (; interval.index < YK_V4L2_LIST_MAX &&
               yk_v4l2_ioctl(device, VIDIOC_ENUM_FRAMEINTERVALS, &interval) == 0;
             interval.index++) {
            mode.rate = listed_rate(&interval, wanted->frame_rate);
            best = yk_v4l2_mode_is_better(mode, best, wanted) ? mode : best;
        }
    }
    return best;
}

static bool lists_rate(const struct yk_v4l2 *device, uint32_t fourcc, struct yk_v4l2_mode mode)
{
    struct v4l2_frmivalenum interval = {
        .pixel_format = fourcc, .width = mode.size.width, .height = mode.size.height};

    for (; interval.index < YK_V4L2_LIST_MAX &&
           yk_v4l2_ioctl(device, VIDIOC_ENUM_FRAMEINTERVALS, &interval) == 0;
         interval.index++) {
        if (round(listed_rate(&interval, mode.rate)) == round(mode.rate)) {
            return true;
        }
    }
    return false;
}

struct v4l2_area yk_v4l2_mode_shrink(const struct yk_v4l2 *device, uint32_t fourcc,
                                     struct yk_v4l2_mode full, double scale)
{
    struct v4l2_frmsizeenum entry = {.pixel_format = fourcc};
    struct v4l2_area best = full.size;

    for (; entry.index < YK_V4L2_LIST_MAX &&
           yk_v4l2_ioctl(device, VIDIOC_ENUM_FRAMESIZES, &entry) == 0 &&
           entry.type == V4L2_FRMSIZE_TYPE_DISCRETE;
         entry.index++) {
        struct v4l2_area size = {entry.discrete.width, entry.discrete.height};

        if (size.width < best.width && size.width >= round(scale * full.size.width) &&
            (uint64_t)size.width * full.size.height == (uint64_t)size.height * full.size.width &&
            lists_rate(device, fourcc, (struct yk_v4l2_mode){size, full.rate})) {
            best = size;
        }
    }
    return best;
}
