#include "encoder/file/subtitle_layer.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { RED, GREEN, BLUE, ALPHA, CHANNELS };

#define OPAQUE 255

static uint8_t *pixel_at(const struct yk_subtitle_layer *layer, int x, int y)
{
    return layer->pixels[(size_t)y * (size_t)layer->width + (size_t)x];
}

void yk_subtitle_layer_free(struct yk_subtitle_layer *layer)
{
    free(layer->pixels);
    *layer = (struct yk_subtitle_layer){.pixels = NULL};
}

bool yk_subtitle_layer_clear(struct yk_subtitle_layer *layer, int width, int height)
{
    if (layer->pixels == NULL || layer->width != width || layer->height != height) {
        yk_subtitle_layer_free(layer);
        layer->pixels = calloc((size_t)width * (size_t)height, sizeof *layer->pixels);
    }
    for (int y = layer->top; layer->pixels != NULL && y < layer->bottom; y++) {
        memset(pixel_at(layer, 0, y), 0, (size_t)width * sizeof *layer->pixels);
    }
    *layer = (struct yk_subtitle_layer){width, height, layer->pixels, width, height, 0, 0};
    return layer->pixels != NULL;
}

/* ---- drawing */

/* `colour` is premultiplied. */
static void draw(struct yk_subtitle_layer *layer, int x, int y, const unsigned colour[CHANNELS])
{
    uint8_t *pixel;

    if (colour[ALPHA] == 0 || x < 0 || y < 0 || x >= layer->width || y >= layer->height) {
        return;
    }
    pixel = pixel_at(layer, x, y);
    for (int i = 0; i < CHANNELS; i++) {
        pixel[i] = (uint8_t)(colour[i] + pixel[i] * (OPAQUE - colour[ALPHA]) / OPAQUE);
    }
    layer->left = FFMIN(layer->left, x);
    layer->top = FFMIN(layer->top, y);
    layer->right = FFMAX(layer->right, x + 1);
    layer->bottom = FFMAX(layer->bottom, y + 1);
}

static void add_colour(unsigned sum[CHANNELS], uint32_t rgb, unsigned alpha)
{
    sum[RED] += (rgb >> 16 & 0xff) * alpha / OPAQUE;
    sum[GREEN] += (rgb >> 8 & 0xff) * alpha / OPAQUE;
    sum[BLUE] += (rgb & 0xff) * alpha / OPAQUE;
    sum[ALPHA] += alpha;
}

void yk_subtitle_layer_draw_text(struct yk_subtitle_layer *layer, const ASS_Image *images, int x,
                                 int y)
{
    for (const ASS_Image *image = images; image != NULL; image = image->next) {
        unsigned opacity = OPAQUE - (image->color & 0xff);

        for (int row = 0; row < image->h; row++) {
            for (int column = 0; column < image->w; column++) {
                unsigned colour[CHANNELS] = {0};

                add_colour(colour, image->color >> 8,
                           image->bitmap[row * image->stride + column] * opacity / OPAQUE);
                draw(layer, x + image->dst_x + column, y + image->dst_y + row, colour);
            }
        }
    }
}

/* The mean of a grid of samples within one pixel of the box. */
static void sample(unsigned colour[CHANNELS], const AVSubtitleRect *bitmap, struct yk_box box,
                   int x, int y)
{
    const int64_t grid = 3;
    const uint32_t *palette = (const uint32_t *)bitmap->data[1];

    for (int64_t i = 0; i < grid * grid; i++) {
        int64_t column = (2 * (x * grid + i % grid) + 1) * bitmap->w / (2 * grid * box.width);
        int64_t row = (2 * (y * grid + i / grid) + 1) * bitmap->h / (2 * grid * box.height);
        uint32_t argb = palette[bitmap->data[0][row * bitmap->linesize[0] + column]];

        add_colour(colour, argb, argb >> 24);
    }
    for (int i = 0; i < CHANNELS; i++) {
        colour[i] /= (unsigned)(grid * grid);
    }
}

void yk_subtitle_layer_draw_bitmap(struct yk_subtitle_layer *layer, const AVSubtitleRect *bitmap,
                                   struct yk_box box)
{
    if (bitmap->w <= 0 || bitmap->h <= 0 || bitmap->data[0] == NULL || bitmap->data[1] == NULL) {
        return;
    }
    for (int y = 0; y < FFMIN(box.height, layer->height); y++) {
        for (int x = 0; x < FFMIN(box.width, layer->width); x++) {
            unsigned colour[CHANNELS] = {0};

            sample(colour, bitmap, box, x, y);
            draw(layer, box.x + x, box.y + y, colour);
        }
    }
}

/* ---- blending */

/* `colour` is the premultiplied sum of `count` pixels. */
static void blend(AVFrame *frame, int plane, int x, int y, const int colour[CHANNELS], int count)
{
    /* BT.709 in limited range, times 256. */
    static const int matrix[3][CHANNELS] = {
        {47, 157, 16, 16}, {-26, -87, 113, 128}, {112, -102, -10, 128}};
    const int *row = matrix[plane];
    uint8_t *value = &frame->data[plane][(ptrdiff_t)y * frame->linesize[plane] + x];
    int own = row[RED] * colour[RED] + row[GREEN] * colour[GREEN] + row[BLUE] * colour[BLUE];

    *value = av_clip_uint8(*value + own / (256 * count) +
                           (row[ALPHA] - *value) * colour[ALPHA] / (OPAQUE * count));
}

/* Four pixels share their chroma. */
static void blend_block(const struct yk_subtitle_layer *layer, AVFrame *frame, int x, int y)
{
    int sum[CHANNELS] = {0};

    for (int i = 0; i < 4; i++) {
        const uint8_t *pixel = pixel_at(layer, x + i % 2, y + i / 2);
        const int colour[CHANNELS] = {pixel[RED], pixel[GREEN], pixel[BLUE], pixel[ALPHA]};

        if (colour[ALPHA] == 0) {
            continue;
        }
        blend(frame, 0, x + i % 2, y + i / 2, colour, 1);
        for (int channel = 0; channel < CHANNELS; channel++) {
            sum[channel] += colour[channel];
        }
    }
    for (int plane = 1; plane <= 2 && sum[ALPHA] > 0; plane++) {
        blend(frame, plane, x / 2, y / 2, sum, 4);
    }
}

void yk_subtitle_layer_blend(const struct yk_subtitle_layer *layer, AVFrame *frame)
{
    assert(frame->format == AV_PIX_FMT_YUV420P && frame->width == layer->width &&
           frame->height == layer->height);
    for (int y = layer->top & ~1; y < FFMIN(layer->bottom, layer->height - 1); y += 2) {
        for (int x = layer->left & ~1; x < FFMIN(layer->right, layer->width - 1); x += 2) {
            blend_block(layer, frame, x, y);
        }
    }
}
