#include "encoder/capture/v4l2_unpack.h"

#include <assert.h>
#include <errno.h>
#include <libavutil/imgutils.h>
#include <libavutil/pixdesc.h>
#include <libyuv.h>
#include <string.h>

#include "encoder/decoder.h"
#include "encoder/fast_convert.h"

#define PIXELS_MAX (YK_VIDEO_MEGAPIXELS_MAX * INT64_C(1000000))
#define STRICT_TRIES 10
/* In frames of a moving picture. Copying each raw buffer for the comparison would cost 5 %. */
#define COPY_INTERVAL 7

int yk_unpacker_open(struct yk_unpacker *unpacker, const struct yk_v4l2_format *format)
{
    const AVCodec *codec = avcodec_find_decoder(format->encoding->codec);

    *unpacker = (struct yk_unpacker){.format = *format,
                                     .view = av_frame_alloc(),
                                     .partial = av_frame_alloc(),
                                     .complete = av_frame_alloc()};
    if (unpacker->view == NULL || unpacker->partial == NULL || unpacker->complete == NULL) {
        return AVERROR(ENOMEM);
    }
    if ((uint64_t)format->pix.width * format->pix.height > PIXELS_MAX) {
        return AVERROR(EFBIG);
    }
    if (format->encoding->codec == AV_CODEC_ID_RAWVIDEO) {
        return 0;
    }
    if (codec == NULL) {
        return AVERROR_DECODER_NOT_FOUND;
    }
    unpacker->decoder = avcodec_alloc_context3(codec);
    if (unpacker->decoder == NULL) {
        return AVERROR(ENOMEM);
    }
    unpacker->decoder->width = (int)format->pix.width;
    unpacker->decoder->height = (int)format->pix.height;
    unpacker->decoder->max_pixels = PIXELS_MAX;
    if (codec->id == AV_CODEC_ID_MJPEG) {
        unpacker->decoder->err_recognition = AV_EF_EXPLODE;
        unpacker->strict_tries = STRICT_TRIES;
    }
    return avcodec_open2(unpacker->decoder, codec, NULL);
}

void yk_unpacker_close(struct yk_unpacker *unpacker)
{
    avcodec_free_context(&unpacker->decoder);
    av_frame_free(&unpacker->view);
    av_frame_free(&unpacker->partial);
    av_frame_free(&unpacker->complete);
    av_freep(&unpacker->original);
}

/* ---- properties */

static enum AVColorSpace matrix_of(const struct v4l2_pix_format *pix)
{
    uint32_t encoding = pix->ycbcr_enc;

    if (encoding == V4L2_YCBCR_ENC_DEFAULT && pix->colorspace != V4L2_COLORSPACE_DEFAULT) {
        encoding = V4L2_MAP_YCBCR_ENC_DEFAULT(pix->colorspace);
    }
    switch (encoding) {
    case V4L2_YCBCR_ENC_DEFAULT:
        return AVCOL_SPC_UNSPECIFIED;
    case V4L2_YCBCR_ENC_709:
    case V4L2_YCBCR_ENC_XV709:
        return AVCOL_SPC_BT709;
    case V4L2_YCBCR_ENC_BT2020:
    case V4L2_YCBCR_ENC_BT2020_CONST_LUM:
        return AVCOL_SPC_BT2020_NCL;
    case V4L2_YCBCR_ENC_SMPTE240M:
        return AVCOL_SPC_SMPTE240M;
    default:
        return AVCOL_SPC_SMPTE170M;
    }
}

/* HDMI often carries RGB from 16 to 235, but swscale treats all RGB as full range. */
static bool is_limited_rgb(const AVFrame *frame)
{
    return frame->colorspace == AVCOL_SPC_RGB && frame->color_range == AVCOL_RANGE_MPEG;
}

static void expand_rgb(AVFrame *frame)
{
    int row_size = av_image_get_linesize(frame->format, frame->width, 0);
    uint8_t levels[256];

    for (int i = 0; i < 256; i++) {
        levels[i] = av_clip_uint8(((i - 16) * 255 + 219 / 2) / 219);
    }
    for (ptrdiff_t y = 0; y < frame->height; y++) {
        uint8_t *row = frame->data[0] + y * frame->linesize[0];

        for (int x = 0; x < row_size; x++) {
            row[x] = levels[row[x]];
        }
    }
    frame->color_range = AVCOL_RANGE_JPEG;
}

static void set_colors(AVFrame *frame, const struct v4l2_pix_format *pix)
{
    const AVPixFmtDescriptor *layout = av_pix_fmt_desc_get(frame->format);
    bool is_rgb = layout->flags & AV_PIX_FMT_FLAG_RGB;
    bool is_full = pix->quantization == V4L2_QUANTIZATION_FULL_RANGE;

    if (pix->quantization == V4L2_QUANTIZATION_DEFAULT) {
        is_full = is_rgb || layout->nb_components == 1 || pix->colorspace == V4L2_COLORSPACE_JPEG;
    }
    frame->color_range =
        is_full || (is_rgb && layout->comp[0].depth != 8) ? AVCOL_RANGE_JPEG : AVCOL_RANGE_MPEG;
    frame->colorspace = is_rgb ? AVCOL_SPC_RGB : matrix_of(pix);
    if (pix->colorspace == V4L2_COLORSPACE_BT2020) {
        frame->color_primaries = AVCOL_PRI_BT2020;
    }
    if (pix->xfer_func == V4L2_XFER_FUNC_SMPTE2084) {
        frame->color_trc = AVCOL_TRC_SMPTE2084;
    }
}

static void complete_frame(struct yk_unpacker *unpacker, AVFrame *unpacked)
{
    const struct yk_v4l2_format *format = &unpacker->format;
    AVFrame *frame = unpacker->complete;

    av_frame_unref(frame);
    av_frame_move_ref(frame, unpacked);
    unpacker->is_repeat = false;
    /* JPEG encoders write 1:1 whatever the signal is. */
    if (frame->sample_aspect_ratio.num == 0 || format->encoding->codec == AV_CODEC_ID_MJPEG) {
        frame->sample_aspect_ratio = format->pixel_aspect;
    }
    if (V4L2_FIELD_HAS_BOTH(format->pix.field) || format->pix.field == V4L2_FIELD_ALTERNATE) {
#ifdef AV_FRAME_FLAG_INTERLACED
        frame->flags |= AV_FRAME_FLAG_INTERLACED |
                        (format->is_bottom_field_first ? 0 : AV_FRAME_FLAG_TOP_FIELD_FIRST);
#else
        frame->interlaced_frame = 1;
        frame->top_field_first = !format->is_bottom_field_first;
#endif
    }
    (void)yk_fast_repack(frame);
}

/* ---- raw video */

/* The row of the frame to which a row of the buffer belongs. */
static ptrdiff_t frame_row(enum v4l2_field order, const struct yk_v4l2_buffer *buffer, int row,
                           int rows)
{
    int half = (rows + 1) / 2;

    if (order == V4L2_FIELD_ALTERNATE) {
        return 2 * row + (buffer->field == V4L2_FIELD_BOTTOM);
    }
    if (V4L2_FIELD_IS_SEQUENTIAL(order)) {
        return 2 * (row % half) + ((row >= half) == (order == V4L2_FIELD_SEQ_TB));
    }
    return row;
}

/* Points the planes of `frame`, which has the buffer's format, into it. False if it is too short. */
static bool find_planes(AVFrame *frame, const struct v4l2_pix_format *pix,
                        const struct yk_v4l2_buffer *buffer)
{
    const AVPixFmtDescriptor *layout = av_pix_fmt_desc_get(frame->format);
    bool is_v_first =
        pix->pixelformat == V4L2_PIX_FMT_YVU420 || pix->pixelformat == V4L2_PIX_FMT_YVU410;
    size_t luma_size = (size_t)av_image_get_linesize(frame->format, frame->width, 0);
    uint64_t offset = 0;

    for (int i = 0; i < av_pix_fmt_count_planes(frame->format); i++) {
        int plane = is_v_first && i > 0 ? 3 - i : i, shift = i > 0 ? layout->log2_chroma_h : 0;
        int rows = AV_CEIL_RSHIFT((int)pix->height, shift);
        size_t row_size = (size_t)av_image_get_linesize(frame->format, frame->width, plane);
        uint64_t stride = (uint64_t)FFMAX(pix->bytesperline, luma_size) * row_size / luma_size;

        /* Some drivers derive bytesperline from the bits per pixel of all planes. */
        if (buffer->size ==
            (size_t)av_image_get_buffer_size(frame->format, frame->width, (int)pix->height, 1)) {
            stride = row_size;
        }
        if (stride > INT_MAX || offset + (rows - 1) * stride + row_size > buffer->size) {
            return false;
        }
        frame->data[plane] = buffer->data + offset;
        frame->linesize[plane] = (int)stride;
        offset += rows * stride;
    }
    return true;
}

static void copy_row(AVFrame *frame, ptrdiff_t y, const AVFrame *view, ptrdiff_t row, int plane)
{
    const uint8_t *from = view->data[plane] + row * view->linesize[plane];
    uint8_t *to = frame->data[plane] + y * frame->linesize[plane];
    int size = av_image_get_linesize(frame->format, frame->width, plane);

    if (view->format == AV_PIX_FMT_NV16 && plane > 0) {
        SplitUVPlane(from, 0, to, 0, frame->data[2] + y * frame->linesize[2], 0, size, 1);
    } else {
        memcpy(to, from, (size_t)size);
    }
}

static void copy_planes(AVFrame *frame, const AVFrame *view, enum v4l2_field order,
                        const struct yk_v4l2_buffer *buffer)
{
    for (int plane = 0; plane < av_pix_fmt_count_planes(view->format); plane++) {
        int shift = plane > 0 ? av_pix_fmt_desc_get(frame->format)->log2_chroma_h : 0;
        int rows = AV_CEIL_RSHIFT(view->height, shift);

        for (int row = 0; row < rows; row++) {
            ptrdiff_t y = frame_row(order, buffer, row, rows);

            if (y < AV_CEIL_RSHIFT(frame->height, shift)) {
                copy_row(frame, y, view, row, plane);
            }
        }
    }
}

/* True if the buffer completes a frame. */
static bool unpack_raw(struct yk_unpacker *unpacker, const struct yk_v4l2_buffer *buffer)
{
    const struct yk_v4l2_format *format = &unpacker->format;
    AVFrame *frame = unpacker->partial, *view = unpacker->view;
    bool is_field = format->pix.field == V4L2_FIELD_ALTERNATE;
    bool is_second =
        is_field && (buffer->field == V4L2_FIELD_BOTTOM) != format->is_bottom_field_first;

    view->format = format->encoding->pixel_format;
    view->width = (int)format->pix.width;
    view->height = (int)format->pix.height;
    view->pts = buffer->time_us;
    if (view->width <= 0 || view->height <= 0 || !find_planes(view, &format->pix, buffer)) {
        av_frame_unref(frame);
        return false;
    }
    set_colors(view, &format->pix);
    if (format->pix.field == V4L2_FIELD_NONE && !is_limited_rgb(view) && yk_fast_repack(view)) {
        complete_frame(unpacker, view);
        return true;
    }
    if (!is_second) {
        av_frame_unref(frame);
        /* The filters of FFmpeg 5.1 cannot read NV16. */
        frame->format = view->format == AV_PIX_FMT_NV16 ? AV_PIX_FMT_YUV422P : view->format;
        frame->width = view->width;
        frame->height = view->height * (is_field ? 2 : 1);
        (void)av_frame_copy_props(frame, view);
        (void)av_frame_get_buffer(frame, 0);
    }
    if (frame->buf[0] == NULL) {
        return false;
    }
    copy_planes(frame, view, format->pix.field, buffer);
    if (is_field && !is_second) {
        return false;
    }
    if (is_limited_rgb(frame)) {
        expand_rgb(frame);
    }
    complete_frame(unpacker, frame);
    return true;
}

/* ---- compressed video, which carries its own color space */

/* A damaged header may state any size, so an unexpected one counts only when it is repeated. */
static bool has_plausible_size(struct yk_unpacker *unpacker, const AVFrame *frame)
{
    const struct v4l2_pix_format *pix = &unpacker->format.pix;
    struct v4l2_area size = {(uint32_t)frame->width, (uint32_t)frame->height},
                     last = unpacker->last_size;

    unpacker->last_size = size;
    return (size.width == pix->width && size.height == pix->height) ||
           (size.width == last.width && size.height == last.height);
}

static bool unpack_compressed(struct yk_unpacker *unpacker, const struct yk_v4l2_buffer *buffer)
{
    AVPacket *packet = av_packet_alloc();
    bool has_frame = false;

    if (packet != NULL && buffer->size > 0 && av_new_packet(packet, (int)buffer->size) == 0) {
        memcpy(packet->data, buffer->data, buffer->size);
        (void)avcodec_send_packet(unpacker->decoder, packet); /* a damaged frame is skipped */
    }
    av_packet_free(&packet);
    while (avcodec_receive_frame(unpacker->decoder, unpacker->partial) == 0) {
        if (!has_plausible_size(unpacker, unpacker->partial)) {
            continue;
        }
        unpacker->partial->pts = buffer->time_us;
        complete_frame(unpacker, unpacker->partial);
        has_frame = true;
        unpacker->strict_tries = 0;
    }
    /* A device that has a flaw in every JPEG may still have a usable picture. */
    if (unpacker->strict_tries > 0 && buffer->size > 0 && --unpacker->strict_tries == 0) {
        unpacker->decoder->err_recognition = 0;
    }
    return has_frame;
}

/* ---- batches */

const AVFrame *yk_unpacker_repeat(struct yk_unpacker *unpacker, int64_t time_us)
{
    assert(unpacker->complete->buf[0] != NULL);
    unpacker->complete->pts = time_us;
    unpacker->is_repeat = true;
    return unpacker->complete;
}

static bool unpack(struct yk_unpacker *unpacker, const struct yk_v4l2_buffer *buffer)
{
    return unpacker->decoder == NULL ? unpack_raw(unpacker, buffer)
                                     : unpack_compressed(unpacker, buffer);
}

static bool unpack_unless_repeated(struct yk_unpacker *unpacker,
                                   const struct yk_v4l2_buffer *buffer)
{
    if (buffer->size > 0 && buffer->size == unpacker->original_size &&
        memcmp(buffer->data, unpacker->original, buffer->size) == 0) {
        (void)yk_unpacker_repeat(unpacker, buffer->time_us);
        unpacker->changes = 0;
        unpacker->last_size = (struct v4l2_area){0, 0}; /* no unexpected size was repeated */
        return true;
    }
    if (!unpack(unpacker, buffer)) {
        return false;
    }
    av_fast_malloc(&unpacker->original, &unpacker->original_capacity, buffer->size);
    unpacker->original_size = 0;
    if (unpacker->changes++ % COPY_INTERVAL == 0 && unpacker->original != NULL) {
        unpacker->original_size = buffer->size;
        memcpy(unpacker->original, buffer->data, buffer->size);
    }
    return true;
}

const AVFrame *yk_unpacker_newest(struct yk_unpacker *unpacker, const struct yk_v4l2_batch *batch,
                                  int64_t needed_from)
{
    const struct yk_v4l2_format *format = &unpacker->format;
    bool is_raw = unpacker->decoder == NULL, has_frame = false;
    bool is_independent = format->encoding->codec == AV_CODEC_ID_MJPEG ||
                          (is_raw && format->pix.field != V4L2_FIELD_ALTERNATE);

    /* Independent frames are tried newest first. Fields and predicted frames need the older ones. */
    for (unsigned i = 0; i < batch->count && !(is_independent && has_frame); i++) {
        const struct yk_v4l2_buffer *buffer =
            &batch->buffers[is_independent ? batch->count - 1 - i : i];

        if (is_independent && buffer->time_us < needed_from) {
            break;
        }
        has_frame |=
            is_independent ? unpack_unless_repeated(unpacker, buffer) : unpack(unpacker, buffer);
    }
    return has_frame ? unpacker->complete : NULL;
}
