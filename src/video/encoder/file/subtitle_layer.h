/* subtitle_layer.h - a transparent image of subtitles, and its blending onto converted frames. */
#pragma once

#include <ass/ass.h>
#include <libavcodec/avcodec.h>
#include <stdbool.h>

struct yk_box {
    int x, y, width, height;
};

/* Starts zeroed. */
struct yk_subtitle_layer {
    int width, height;
    uint8_t (*pixels)[4];         /* premultiplied red, green and blue, then alpha */
    int left, top, right, bottom; /* around what was drawn; right 0: nothing */
};

/* Makes it transparent, with that size. False when out of memory. */
bool yk_subtitle_layer_clear(struct yk_subtitle_layer *layer, int width, int height);
void yk_subtitle_layer_free(struct yk_subtitle_layer *layer);
/* Draws libass's list of images, whose origin is at `x` and `y`. */
void yk_subtitle_layer_draw_text(struct yk_subtitle_layer *layer, const ASS_Image *images, int x,
                                 int y);
/* Draws a paletted bitmap, scaled to fill `box`. */
void yk_subtitle_layer_draw_bitmap(struct yk_subtitle_layer *layer, const AVSubtitleRect *bitmap,
                                   struct yk_box box);
/* `frame` is writable, has the layer's size, and is limited-range BT.709 yuv420p. */
void yk_subtitle_layer_blend(const struct yk_subtitle_layer *layer, AVFrame *frame);
