#include "encoder/video_format.h"

#include <assert.h>
#include <math.h>
#include <stddef.h>

#define DEFAULT_PIXELS ((double)YK_WIDTH_DEFAULT * YK_HEIGHT_DEFAULT)
#define PIXELS_MIN (YK_LONG_SIDE_MIN * YK_SHORT_SIDE_MIN)
#define SIDE_MIN 16
#define SIDE_MAX 4096 /* of common hardware decoders */
#define ROUNDING 1e-6

#define RATE_MIN 5 /* slower content is repeated, so that a screen never waits long for a frame */
#define RATE_SLACK 1.01          /* a phone's 60 frames per second may be 60.02 */
#define RAISE_MAX 1.2            /* covers 50 to 60, and 25 to 30 */
#define INTERLACED_RATE_MAX 30.5 /* a higher rate counts fields */
#define BIT_RATE_RATE_MIN 24     /* keyframes need their bits, however few frames there are */
#define KBITS_BASE 200
#define PIXELS_PER_KBIT 7300 /* 4 Mbit/s for 720p30 */

/* Without max_pixels, a source encodes no more pixels per second than its size, or the default
 * size, has at the default rate. */
static double rate_limit(const struct yk_encoder_settings *settings)
{
    double share = settings->max_pixels == 0 && settings->has_size
                       ? fmax(1, DEFAULT_PIXELS / ((double)settings->width * settings->height))
                       : INFINITY;

    return fmin(YK_FRAME_RATE_DEFAULT * share, YK_FRAME_RATE_MAX);
}

static double pixel_limit(const struct yk_encoder_settings *settings, double frame_rate)
{
    if (settings->max_pixels != 0) {
        return settings->max_pixels;
    }
    if (settings->is_auto) {
        return YK_FULL_HD_WIDTH * YK_FULL_HD_HEIGHT;
    }
    return settings->has_frame_rate ? DEFAULT_PIXELS
                                    : DEFAULT_PIXELS * fmin(1, YK_FRAME_RATE_DEFAULT / frame_rate);
}

/* A rate over the limit is divided by a whole number, which keeps motion even. */
static void choose_rate(struct yk_video_format *format, const struct yk_content *content,
                        double limit)
{
    double frames = content->frame_rate >= RATE_MIN ? content->frame_rate : YK_FRAME_RATE_DEFAULT;
    double pictures = content->is_interlaced && frames < INTERLACED_RATE_MAX ? 2 * frames : frames;
    double divisor = ceil(pictures / (limit * RATE_SLACK));

    format->frame_rate = fmin(pictures / divisor, limit);
    format->keeps_fields = format->has_own_rate = divisor == 1;
}

/* Prefers a slightly higher rate that divides the card's. A stick that turns 50 frames into 60
 * repeats some, and dropping every sixth would lose others than those. */
static void raise_to_even_rate(struct yk_video_format *format, double card_rate)
{
    double divisor = floor(card_rate * RATE_SLACK / format->frame_rate);
    double rate = card_rate / fmax(divisor, 1);
    double limit = fmin(format->frame_rate * RAISE_MAX, YK_FRAME_RATE_MAX);

    if (rate > format->frame_rate * RATE_SLACK && rate <= limit * RATE_SLACK) {
        format->frame_rate = fmin(rate, YK_FRAME_RATE_MAX);
        format->has_own_rate = divisor == 1;
    }
}

/* The long side follows from the short one, as it does in yk_convert, which then adds no bars. */
static void choose_size(struct yk_video_format *format, const struct yk_content *content,
                        double limit)
{
    double shorter = fmin(content->width, content->height);
    double aspect = fmax(content->width, content->height) / shorter;
    double wanted = fmin(fmax(shorter, sqrt(PIXELS_MIN / aspect)),
                         fmin(sqrt(limit / aspect), SIDE_MAX / aspect));
    int short_side = 2 * (int)(fmax(wanted, SIDE_MIN) / 2 + ROUNDING), long_side;

    for (;; short_side -= 2) {
        long_side = 2 * (int)lround(fmin(short_side * aspect, SIDE_MAX) / 2);
        if (short_side * long_side <= limit || short_side == SIDE_MIN) {
            break;
        }
    }
    if (short_side * long_side > limit) {
        long_side = 2 * (int)(limit / short_side / 2);
    }
    format->width = content->width >= content->height ? long_side : short_side;
    format->height = content->width >= content->height ? short_side : long_side;
}

/* Fits 1920x1080, or 1080x1920 if it is upright. */
static struct yk_content within_full_hd(struct yk_content content)
{
    double scale = fmin(1, fmin(YK_FULL_HD_WIDTH / fmax(content.width, content.height),
                                YK_FULL_HD_HEIGHT / fmin(content.width, content.height)));

    content.width *= scale;
    content.height *= scale;
    return content;
}

struct yk_video_format yk_video_format_choose(const struct yk_encoder_settings *settings,
                                              const struct yk_content *content)
{
    struct yk_video_format format = {.width = settings->width,
                                     .height = settings->height,
                                     .frame_rate = settings->frame_rate,
                                     .kbits_per_s = settings->kbits_per_s,
                                     .keeps_bit_rate = settings->has_kbits_per_s,
                                     .keeps_fields = settings->frame_rate > INTERLACED_RATE_MAX};

    assert(content == NULL || (content->width > 0 && content->height > 0));
    if (content != NULL && !settings->has_frame_rate) {
        choose_rate(&format, content, rate_limit(settings));
    } else if (content != NULL && settings->is_auto && settings->kind->type == YK_SOURCE_CAPTURE) {
        raise_to_even_rate(&format, content->frame_rate);
    }
    if (content != NULL && !settings->has_size) {
        struct yk_content wanted =
            settings->is_auto && settings->max_pixels == 0 ? within_full_hd(*content) : *content;

        choose_size(&format, &wanted, pixel_limit(settings, format.frame_rate));
    }
    if (!settings->has_kbits_per_s) {
        double rate = fmax(format.frame_rate, settings->has_frame_rate ? 0 : BIT_RATE_RATE_MIN);

        format.kbits_per_s =
            KBITS_BASE + (int)(rate * format.width * format.height / PIXELS_PER_KBIT);
    }
    return format;
}

struct yk_video_format yk_video_format_reduce(const struct yk_video_format *full,
                                              struct yk_reduction reduction)
{
    struct yk_video_format format = *full;
    struct yk_content smaller = {.width = full->width * reduction.scale,
                                 .height = full->height * reduction.scale};

    assert(reduction.scale > 0 && reduction.scale <= 1 && reduction.rate_divisor >= 1);
    format.effort = reduction.effort;
    if (reduction.scale < 1) {
        choose_size(&format, &smaller, INFINITY);
    }
    if (reduction.rate_divisor > 1) {
        format.frame_rate /= reduction.rate_divisor;
        format.keeps_fields = format.has_own_rate = false;
    }
    if (!format.keeps_bit_rate) {
        format.kbits_per_s = KBITS_BASE + (int)((full->kbits_per_s - KBITS_BASE) * reduction.scale *
                                                reduction.scale / reduction.rate_divisor);
    }
    return format;
}

bool yk_video_format_is_same(const struct yk_video_format *a, const struct yk_video_format *b)
{
    return a->width == b->width && a->height == b->height && a->effort == b->effort &&
           fabs(a->frame_rate - b->frame_rate) < ROUNDING && a->kbits_per_s == b->kbits_per_s;
}
