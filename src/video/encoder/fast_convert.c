#include "encoder/fast_convert.h"

#include <assert.h>
#include <libyuv.h>
#include <string.h>

#include "encoder/compat.h"

#define WIDTH_MAX 4096
#define PLANE(frame, i) (frame)->data[i], (frame)->linesize[i]
#define PLANES(frame) PLANE(frame, 0), PLANE(frame, 1), PLANE(frame, 2)
#define PICTURE(frame) PLANES(frame), (frame)->width, (frame)->height

/* Each has the function for its number of planes. libyuv names RGB from the last byte on. */
static const struct layout {
    enum AVPixelFormat format;
    bool is_rgb;
    __typeof__(YUY2ToI420) *packed;
    __typeof__(NV12ToI420) *semiplanar;
    __typeof__(I420Copy) *planar;
} layouts[] = {
    {AV_PIX_FMT_YUV420P, .planar = I420Copy},
    {AV_PIX_FMT_YUVJ420P, .planar = I420Copy},
    {AV_PIX_FMT_YUV422P, .planar = I422ToI420},
    {AV_PIX_FMT_YUVJ422P, .planar = I422ToI420},
    {AV_PIX_FMT_NV12, .semiplanar = NV12ToI420},
    {AV_PIX_FMT_NV21, .semiplanar = NV21ToI420},
    {AV_PIX_FMT_YUYV422, .packed = YUY2ToI420},
    {AV_PIX_FMT_UYVY422, .packed = UYVYToI420},
    {AV_PIX_FMT_BGR0, .is_rgb = true, .packed = ARGBToI420},
    {AV_PIX_FMT_BGR24, .is_rgb = true, .packed = RGB24ToI420},
    {AV_PIX_FMT_RGB24, .is_rgb = true, .packed = RAWToI420},
};

static const struct layout *layout_of(const AVFrame *frame)
{
    for (size_t i = 0; i < FF_ARRAY_ELEMS(layouts); i++) {
        if (layouts[i].format == frame->format) {
            return &layouts[i];
        }
    }
    return NULL;
}

static AVFrame *new_frame_like(const AVFrame *original, struct yk_size size)
{
    AVFrame *frame = av_frame_alloc();

    if (frame == NULL) {
        return NULL;
    }
    frame->format = AV_PIX_FMT_YUV420P;
    frame->width = size.width;
    frame->height = size.height;
    if (av_frame_get_buffer(frame, 0) < 0 || av_frame_copy_props(frame, original) < 0) {
        av_frame_free(&frame);
    }
    return frame;
}

static void replace(AVFrame *frame, AVFrame *replacement)
{
    av_frame_unref(frame);
    av_frame_move_ref(frame, replacement);
    av_frame_free(&replacement);
}

/* libyuv cannot convert ranges, but mixing with grey does the same: 36/256 of the level 113 maps
 * luma to 16-235, and 31/256 of 128 maps chroma to 16-240. */
static void limit_range(AVFrame *frame)
{
    uint8_t grey[WIDTH_MAX];

    for (int i = 0; i < 3; i++) {
        bool is_chroma = i > 0;

        memset(grey, is_chroma ? 128 : 113, sizeof grey);
        InterpolatePlane(PLANE(frame, i), grey, 0, PLANE(frame, i), frame->width >> is_chroma,
                         frame->height >> is_chroma, is_chroma ? 31 : 36);
    }
}

bool yk_fast_repack(AVFrame *frame)
{
    const struct layout *layout = layout_of(frame);
    enum AVColorSpace matrix = yk_convert_own_matrix(frame);
    bool is_full_range = frame->color_range == AVCOL_RANGE_JPEG;
    AVFrame *result;

    if (layout == NULL || matrix == AVCOL_SPC_UNSPECIFIED || yk_frame_is_interlaced(frame) ||
        frame->width % 2 != 0 || frame->height % 2 != 0 || frame->width > WIDTH_MAX) {
        return false;
    }
    if (frame->format == AV_PIX_FMT_YUV420P && !is_full_range && frame->buf[0] != NULL) {
        return true;
    }
    result = new_frame_like(frame, (struct yk_size){frame->width, frame->height});
    if (result == NULL) {
        return false;
    }
    if (layout->packed != NULL) {
        layout->packed(PLANE(frame, 0), PICTURE(result));
    } else if (layout->semiplanar != NULL) {
        layout->semiplanar(PLANE(frame, 0), PLANE(frame, 1), PICTURE(result));
    } else {
        layout->planar(PLANES(frame), PICTURE(result));
    }
    if (is_full_range && !layout->is_rgb) {
        limit_range(result);
    }
    result->color_range = AVCOL_RANGE_MPEG;
    result->colorspace = matrix;
    replace(frame, result);
    return true;
}

/* Turns each three pixels into two, with the weights of a bilinear filter. libyuv's scaler has no
 * special case for this ratio, and takes over twice as long for the same result. */
static void scale_to_two_thirds(const AVFrame *from, AVFrame *to, int plane)
{
    const int quarter = 64, shift = plane > 0, pairs = (to->width >> shift) / 2;
    uint8_t row[WIDTH_MAX], left[WIDTH_MAX / 3], middle[WIDTH_MAX / 3], right[WIDTH_MAX / 3];

    for (ptrdiff_t y = 0; y < to->height >> shift; y++) {
        const uint8_t *inner = from->data[plane] + (y / 2 * 3 + 1) * from->linesize[plane];
        const uint8_t *outer = inner + (y % 2 == 0 ? -1 : 1) * (ptrdiff_t)from->linesize[plane];

        InterpolatePlane(outer, 0, inner, 0, row, 0, 3 * pairs, 1, quarter);
        SplitRGBPlane(row, 0, left, 0, middle, 0, right, 0, pairs, 1);
        InterpolatePlane(left, 0, middle, 0, left, 0, pairs, 1, quarter);
        InterpolatePlane(right, 0, middle, 0, right, 0, pairs, 1, quarter);
        MergeUVPlane(left, 0, right, 0, to->data[plane] + y * to->linesize[plane], 0, pairs, 1);
    }
}

static void scale(const AVFrame *from, AVFrame *to)
{
    if (2 * from->width != 3 * to->width || 2 * from->height != 3 * to->height) {
        I420Scale(PICTURE(from), PICTURE(to), kFilterBox);
        return;
    }
    assert(from->width <= WIDTH_MAX && to->width % 4 == 0 && to->height % 4 == 0);
    for (int plane = 0; plane < 3; plane++) {
        scale_to_two_thirds(from, to, plane);
    }
}

bool yk_fast_convert(AVFrame *frame, struct yk_size size, enum AVColorSpace matrix, bool may_scale)
{
    struct yk_size content = yk_convert_content_size(frame, size.width, size.height);
    bool is_scaled = frame->width != size.width || frame->height != size.height;
    bool is_halved = frame->width == 2 * size.width && frame->height == 2 * size.height;

    if ((is_scaled && !is_halved && !may_scale) || content.width != size.width ||
        content.height != size.height || yk_convert_own_matrix(frame) != matrix ||
        av_frame_get_side_data(frame, AV_FRAME_DATA_DISPLAYMATRIX) != NULL ||
        !yk_fast_repack(frame)) {
        return false;
    }
    if (is_scaled) {
        AVFrame *scaled = new_frame_like(frame, size);

        if (scaled == NULL) {
            return false;
        }
        scale(frame, scaled);
        replace(frame, scaled);
    }
    yk_mark_converted(frame, matrix);
    return true;
}
