#include "encoder/file/backdrop.h"

#include <libavutil/pixdesc.h>

#include "encoder/filter.h"

enum { RED, GREEN, BLUE, ALPHA, PIXEL_SIZE };
enum { BLACK = 0, GREY = 128, WHITE = 255 };

#define VISIBLE 128   /* alpha */
#define DARK_MAX 0.13 /* luminance; pure red has 0.21, and suits black */
#define LIGHT_MIN 0.45

struct outlines {
    size_t dark, light;
};

/* Only pixels that border on transparency count: type has many of them, and a photo beside it few. */
static void count_pair(struct outlines *outlines, const uint8_t *a, const uint8_t *b)
{
    if ((a[ALPHA] >= VISIBLE) != (b[ALPHA] >= VISIBLE)) {
        const uint8_t *ink = a[ALPHA] >= VISIBLE ? a : b;
        double luminance = (0.2126 * ink[RED] * ink[RED] + 0.7152 * ink[GREEN] * ink[GREEN] +
                            0.0722 * ink[BLUE] * ink[BLUE]) /
                           (WHITE * WHITE);

        outlines->dark += luminance < DARK_MAX;
        outlines->light += luminance > LIGHT_MIN;
    }
}

static uint8_t *pixel_at(const AVFrame *rgba, ptrdiff_t x, ptrdiff_t y)
{
    return rgba->data[0] + y * rgba->linesize[0] + x * PIXEL_SIZE;
}

static int choose_level(const AVFrame *rgba)
{
    struct outlines outlines = {0, 0};

    for (int y = 1; y < rgba->height; y++) {
        for (int x = 1; x < rgba->width; x++) {
            count_pair(&outlines, pixel_at(rgba, x, y), pixel_at(rgba, x - 1, y));
            count_pair(&outlines, pixel_at(rgba, x, y), pixel_at(rgba, x, y - 1));
        }
    }
    return 2 * outlines.dark <= outlines.light  ? BLACK
           : 2 * outlines.light < outlines.dark ? WHITE
                                                : GREY;
}

static void blend(AVFrame *rgba, int level)
{
    for (int y = 0; y < rgba->height; y++) {
        for (int x = 0; x < rgba->width; x++) {
            uint8_t *pixel = pixel_at(rgba, x, y);

            for (int i = RED; i <= BLUE; i++) {
                pixel[i] =
                    (uint8_t)((pixel[i] * pixel[ALPHA] + level * (WHITE - pixel[ALPHA])) / WHITE);
            }
        }
    }
    rgba->format = AV_PIX_FMT_RGB0;
}

int yk_backdrop_add(AVFrame *frame)
{
    struct yk_encoder_filter filter = {.graph = NULL};
    AVFrame *rgba;
    int result, level;

    if ((av_pix_fmt_desc_get(frame->format)->flags & AV_PIX_FMT_FLAG_ALPHA) == 0) {
        return 0;
    }
    rgba = av_frame_clone(frame);
    result = rgba == NULL ? AVERROR(ENOMEM) : yk_filter_apply(&filter, "scale,format=rgba", rgba);
    yk_filter_reset(&filter);
    if (result >= 0 && (level = choose_level(rgba)) != BLACK) {
        av_frame_unref(frame);
        av_frame_move_ref(frame, rgba);
        if ((result = av_frame_make_writable(frame)) >= 0) {
            blend(frame, level);
        }
    }
    av_frame_free(&rgba);
    return result;
}
