#include "encoder/desktop/desktop_picture.h"

#include <assert.h>
#include <libavutil/imgutils.h>
#include <libyuv/convert.h>
#include <string.h>

#define STRIP_ROWS 16

static AVFrame *new_frame(enum AVPixelFormat screen_format, int width, int height)
{
    bool is_converted = screen_format == AV_PIX_FMT_BGR0;
    AVFrame *frame = av_frame_alloc();

    if (frame == NULL) {
        return NULL;
    }
    frame->width = width;
    frame->height = height;
    frame->sample_aspect_ratio = av_make_q(1, 1);
    frame->format = is_converted ? AV_PIX_FMT_YUV420P : screen_format;
    frame->colorspace = is_converted ? AVCOL_SPC_BT470BG : AVCOL_SPC_RGB;
    frame->color_range = is_converted ? AVCOL_RANGE_MPEG : AVCOL_RANGE_JPEG;
    if (av_frame_get_buffer(frame, 0) < 0) {
        av_frame_free(&frame);
    }
    return frame;
}

void yk_desktop_picture_free(struct yk_desktop_picture *picture)
{
    av_frame_free(&picture->frame);
    av_frame_free(&picture->strip);
}

int yk_desktop_picture_resize(struct yk_desktop_picture *picture, enum AVPixelFormat screen_format,
                              int width, int height)
{
    if (picture->frame == NULL || picture->frame->width != width ||
        picture->frame->height != height) {
        yk_desktop_picture_free(picture);
        *picture = (struct yk_desktop_picture){new_frame(screen_format, width, height),
                                               new_frame(screen_format, width, STRIP_ROWS), true};
    }
    return picture->frame == NULL || picture->strip == NULL ? AVERROR(ENOMEM) : 0;
}

static uint8_t *row_of(const AVFrame *frame, int plane, ptrdiff_t y)
{
    return frame->data[plane] + (plane == 0 ? y : y / 2) * frame->linesize[plane];
}

/* libyuv is eight times as fast as FFmpeg's scaler, but has only the BT.601 matrix. */
static void convert(AVFrame *to, int top, const AVFrame *from, int first, int count)
{
    if (to->format == from->format) {
        av_image_copy_plane(row_of(to, 0, top), to->linesize[0], row_of(from, 0, first),
                            from->linesize[0], av_image_get_linesize(to->format, to->width, 0),
                            count);
    } else {
        ARGBToI420(row_of(from, 0, first), from->linesize[0], row_of(to, 0, top), to->linesize[0],
                   row_of(to, 1, top), to->linesize[1], row_of(to, 2, top), to->linesize[2],
                   to->width, count);
    }
}

static bool matches_strip(const struct yk_desktop_picture *picture, int top, int count)
{
    const AVFrame *frame = picture->frame, *strip = picture->strip;

    for (int plane = 0; frame->data[plane] != NULL; plane++) {
        size_t size = (size_t)av_image_get_linesize(frame->format, frame->width, plane);

        for (int y = 0; y < count; y += plane == 0 ? 1 : 2) {
            if (memcmp(row_of(frame, plane, top + y), row_of(strip, plane, y), size) != 0) {
                return false;
            }
        }
    }
    return true;
}

bool yk_desktop_picture_update(struct yk_desktop_picture *picture, const AVFrame *rows, int top)
{
    assert(top % 2 == 0 && top + rows->height <= picture->frame->height);
    assert(!picture->is_empty || rows->height == picture->frame->height);
    for (int y = 0; y < rows->height; y += STRIP_ROWS) {
        int count = FFMIN(STRIP_ROWS, rows->height - y);

        convert(picture->strip, 0, rows, y, count);
        if (picture->is_empty || !matches_strip(picture, top + y, count)) {
            convert(picture->frame, top + y, rows, y, rows->height - y);
            picture->is_empty = false;
            return true;
        }
    }
    return false;
}
