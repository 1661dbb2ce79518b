#include "encoder/capture/v4l2_format.h"

#include <assert.h>
#include <errno.h>
#include <math.h>

#include "encoder/capture/v4l2_mode.h"

#define RAW(fourcc, pixels) {V4L2_PIX_FMT_##fourcc, AV_CODEC_ID_RAWVIDEO, AV_PIX_FMT_##pixels}
#define COMPRESSED(fourcc, codec) {V4L2_PIX_FMT_##fourcc, AV_CODEC_ID_##codec, AV_PIX_FMT_NONE}

/* In order of preference. USB 2 carries HD at the full frame rate only as JPEG. */
static const struct yk_v4l2_encoding encodings[] = {
    COMPRESSED(MJPEG, MJPEG), COMPRESSED(JPEG, MJPEG),  RAW(YUV420, YUV420P),
    RAW(YVU420, YUV420P),     RAW(YUV422P, YUV422P),    RAW(YUYV, YUYV422),
    RAW(UYVY, UYVY422),       RAW(YVYU, YVYU422),       RAW(NV12, NV12),
    RAW(NV21, NV21),          RAW(NV16, NV16),          RAW(NV24, NV24),
    RAW(BGR24, BGR24),        RAW(RGB24, RGB24),        RAW(XBGR32, BGR0),
    RAW(ABGR32, BGR0),        RAW(BGR32, BGR0),         RAW(XRGB32, 0RGB),
    RAW(ARGB32, 0RGB),        RAW(RGB32, 0RGB),         RAW(YUV411P, YUV411P),
    RAW(YUV410, YUV410P),     RAW(YVU410, YUV410P),     RAW(RGB565, RGB565LE),
    RAW(RGB565X, RGB565BE),   RAW(RGB555, RGB555LE),    RAW(RGB555X, RGB555BE),
    COMPRESSED(H264, H264),   COMPRESSED(HEVC, HEVC),   COMPRESSED(MPEG4, MPEG4),
    COMPRESSED(CPIA1, CPIA),  RAW(SBGGR8, BAYER_BGGR8), RAW(SGBRG8, BAYER_GBRG8),
    RAW(SGRBG8, BAYER_GRBG8), RAW(SRGGB8, BAYER_RGGB8), RAW(GREY, GRAY8),
    RAW(Y16, GRAY16LE),       RAW(Z16, GRAY16LE),
};

/* Those whose listed modes "auto" compares, the cheapest to convert first. */
static const uint32_t auto_fourccs[] = {
    V4L2_PIX_FMT_NV12,  V4L2_PIX_FMT_YUV420, V4L2_PIX_FMT_YUYV,  V4L2_PIX_FMT_UYVY,
    V4L2_PIX_FMT_NV16,  V4L2_PIX_FMT_XBGR32, V4L2_PIX_FMT_BGR24, V4L2_PIX_FMT_RGB24,
    V4L2_PIX_FMT_MJPEG, V4L2_PIX_FMT_JPEG,   V4L2_PIX_FMT_H264,
};

static const struct yk_v4l2_encoding *encoding_of(uint32_t fourcc)
{
    const struct yk_v4l2_encoding *encoding = encodings;

    while (encoding->fourcc != fourcc) {
        encoding++;
        assert(encoding < encodings + FF_ARRAY_ELEMS(encodings));
    }
    return encoding;
}

/* ---- size and rate */

static bool is_too_slow(const struct yk_v4l2 *device, const struct v4l2_frmsizeenum *size, int rate)
{
    struct v4l2_frmivalenum interval = {.pixel_format = size->pixel_format,
                                        .width = size->discrete.width,
                                        .height = size->discrete.height};

    for (; interval.index < YK_V4L2_LIST_MAX &&
           yk_v4l2_ioctl(device, VIDIOC_ENUM_FRAMEINTERVALS, &interval) == 0;
         interval.index++) {
        /* 29.97 counts as 30. In a range, this member is the shortest interval. */
        if (interval.discrete.denominator > (rate - 0.5) * interval.discrete.numerator) {
            return false;
        }
    }
    return interval.index > 0;
}

/* The smallest listed size that has the output's shape and is at least as large. A driver takes the
 * nearest size instead, and an HDMI stick would then squeeze 16:9 into 640x480. */
static struct v4l2_area matching_size(const struct yk_v4l2 *device, uint32_t fourcc,
                                      const struct yk_encoder_settings *wanted)
{
    struct v4l2_area output = {(uint32_t)wanted->width, (uint32_t)wanted->height}, best = {0, 0};
    struct v4l2_frmsizeenum size = {.pixel_format = fourcc};

    for (; size.index < YK_V4L2_LIST_MAX &&
           yk_v4l2_ioctl(device, VIDIOC_ENUM_FRAMESIZES, &size) == 0 &&
           size.type == V4L2_FRMSIZE_TYPE_DISCRETE;
         size.index++) {
        struct v4l2_area listed = {size.discrete.width, size.discrete.height};
        int64_t scaled_width = av_rescale(output.width, listed.height, output.height);

        if (listed.width >= output.width &&
            FFABS(scaled_width - listed.width) <= listed.width / 100 &&
            (best.width == 0 || listed.width < best.width) &&
            !is_too_slow(device, &size, (int)lround(wanted->frame_rate))) {
            best = listed;
        }
    }
    return best.width > 0 ? best : output;
}

static struct v4l2_area size_to_request(const struct yk_v4l2 *device, uint32_t fourcc,
                                        const struct yk_signal *signal,
                                        const struct yk_encoder_settings *wanted)
{
    if (signal->size.width > 0) {
        return signal->size;
    }
    if (signal->kind == YK_SIGNAL_ANALOG) { /* the driver reduces this to the signal's size */
        return (struct v4l2_area){FFMAX(wanted->width, 720), FFMAX(wanted->height, 576)};
    }
    return matching_size(device, fourcc, wanted);
}

/* Both requests are optional for drivers. */
static void set_rate_and_area(const struct yk_v4l2 *device, const struct v4l2_pix_format *pix,
                              double rate)
{
    AVRational period = av_d2q(1 / rate, UINT16_MAX);
    struct v4l2_streamparm parameters = {
        .type = device->type,
        .parm.capture.timeperframe = {(uint32_t)period.num, (uint32_t)period.den}};
    struct v4l2_selection whole_buffer = {.type = V4L2_BUF_TYPE_VIDEO_CAPTURE,
                                          .target = V4L2_SEL_TGT_COMPOSE,
                                          .r = {0, 0, pix->width, pix->height}};

    (void)yk_v4l2_ioctl(device, VIDIOC_S_PARM, &parameters);
    (void)yk_v4l2_ioctl(device, VIDIOC_S_SELECTION, &whole_buffer);
}

static double announced_rate(const struct yk_v4l2 *device, const struct yk_signal *signal)
{
    struct v4l2_streamparm parameters = {.type = device->type};

    return signal->frame_rate > 0 || yk_v4l2_ioctl(device, VIDIOC_G_PARM, &parameters) < 0
               ? signal->frame_rate
               : yk_v4l2_rate_of(parameters.parm.capture.timeperframe);
}

/* ---- geometry */

static AVRational pixel_aspect(const struct v4l2_pix_format *pix, const struct yk_signal *signal)
{
    int width = (int)pix->width;
    int lines = (int)pix->height * (V4L2_FIELD_HAS_T_OR_B(pix->field) ? 2 : 1);
    int rows = pix->field == V4L2_FIELD_ALTERNATE ? lines : (int)pix->height;
    bool is_sd =
        (lines == 480 || lines == 486 || lines == 576) &&
        (signal->kind == YK_SIGNAL_ANALOG || width == 704 || width == 720 || width == 1440);
    AVRational aspect = {width, lines};

    if (signal->aspect.num > 0 && signal->aspect.den > 0) {
        aspect = signal->aspect;
    } else if (is_sd) {
        aspect = av_make_q(4, 3);
    }
    return av_div_q(aspect, av_make_q(width, rows));
}

static bool is_bottom_field_first(enum v4l2_field field, const struct yk_signal *signal)
{
    if (field == V4L2_FIELD_INTERLACED || field == V4L2_FIELD_ALTERNATE) {
        return signal->is_ntsc;
    }
    return field == V4L2_FIELD_INTERLACED_BT || field == V4L2_FIELD_SEQ_BT;
}

/* ---- selection */

/* AVERROR(EINVAL) if the driver rejects or replaces the pixel format. */
static int try_encoding(struct yk_v4l2_format *format, const struct yk_v4l2 *device,
                        const struct yk_signal *signal, struct v4l2_area size)
{
    uint32_t fourcc = format->encoding->fourcc;
    struct v4l2_pix_format *pix = &format->pix;
    int error = yk_v4l2_set_format(device, fourcc, size);

    if (error == AVERROR(EINVAL) && yk_v4l2_get_format(device, pix) == 0) {
        /* Some drivers reject a size that they should adjust. */
        error = yk_v4l2_set_format(device, fourcc, (struct v4l2_area){pix->width, pix->height});
    }
    if (error == 0) {
        error = yk_v4l2_get_format(device, pix);
    }
    if (error == 0 && V4L2_FIELD_HAS_T_OR_B(pix->field) && pix->height == signal->size.height) {
        size.height /= 2; /* the height is that of one field */
        error = yk_v4l2_set_format(device, fourcc, size);
        error = error < 0 ? error : yk_v4l2_get_format(device, pix);
    }
    return error == 0 && pix->pixelformat != fourcc ? AVERROR(EINVAL) : error;
}

/* Sets the format's encoding and has_fallback, if the device lists a mode. */
static struct yk_v4l2_mode choose_listed(struct yk_v4l2_format *format,
                                         const struct yk_v4l2 *device,
                                         const struct yk_signal *signal,
                                         const struct yk_encoder_settings *wanted, bool avoids_raw)
{
    struct yk_v4l2_mode best = {.rate = 0};

    for (size_t i = 0; i < FF_ARRAY_ELEMS(auto_fourccs); i++) {
        struct yk_v4l2_format trial = {.encoding = encoding_of(auto_fourccs[i])};
        struct yk_v4l2_mode mode = yk_v4l2_mode_find(device, trial.encoding->fourcc, wanted);
        bool is_raw = trial.encoding->codec == AV_CODEC_ID_RAWVIDEO;

        /* Some devices list a format that they then replace. */
        if (mode.rate == 0 || (is_raw && avoids_raw) ||
            try_encoding(&trial, device, signal, mode.size) < 0) {
            continue;
        }
        if (best.rate == 0 || yk_v4l2_mode_is_better(mode, best, wanted)) {
            best = mode;
            format->encoding = trial.encoding;
        }
        format->has_fallback = !is_raw && format->encoding->codec == AV_CODEC_ID_RAWVIDEO;
    }
    return best;
}

/* If a device offers both 59.94 and 60, its driver takes the one nearer to the request. */
static double rate_to_request(double offered, const struct yk_encoder_settings *wanted)
{
    if (!wanted->is_auto) {
        return round(wanted->frame_rate);
    }
    return offered == 0 || (wanted->has_frame_rate && round(offered) == round(wanted->frame_rate))
               ? wanted->frame_rate
               : offered;
}

int yk_v4l2_format_select(struct yk_v4l2_format *format, const struct yk_v4l2 *device,
                          const struct yk_signal *signal, const struct yk_encoder_settings *wanted,
                          bool avoids_raw)
{
    struct yk_v4l2_mode mode = {signal->size, signal->frame_rate};
    int error = AVERROR(EINVAL);

    format->has_fallback = false;
    if (wanted->is_auto && signal->kind == YK_SIGNAL_HIDDEN) {
        mode = choose_listed(format, device, signal, wanted, avoids_raw);
        error = mode.rate > 0 ? try_encoding(format, device, signal, mode.size) : error;
    }
    for (size_t i = 0; i < FF_ARRAY_ELEMS(encodings) && error == AVERROR(EINVAL); i++) {
        format->encoding = &encodings[i];
        error = try_encoding(format, device, signal,
                             size_to_request(device, encodings[i].fourcc, signal, wanted));
    }
    if (error < 0) {
        return error == AVERROR(EINVAL) ? AVERROR_DECODER_NOT_FOUND : error;
    }
    set_rate_and_area(device, &format->pix, rate_to_request(mode.rate, wanted));
    format->frame_rate = announced_rate(device, signal);
    format->pixel_aspect = pixel_aspect(&format->pix, signal);
    format->is_bottom_field_first = is_bottom_field_first(format->pix.field, signal);
    return 0;
}

int yk_v4l2_format_resize(struct yk_v4l2_format *format, const struct yk_v4l2 *device,
                          const struct yk_signal *signal, struct v4l2_area size)
{
    int error = try_encoding(format, device, signal, size);

    if (error < 0) {
        return error;
    }
    set_rate_and_area(device, &format->pix, format->frame_rate);
    return format->pix.width == size.width && format->pix.height == size.height &&
                   round(announced_rate(device, signal)) == round(format->frame_rate)
               ? 0
               : AVERROR(EINVAL);
}

bool yk_v4l2_format_has_changed(const struct yk_v4l2_format *format, const struct yk_v4l2 *device)
{
    const struct v4l2_pix_format *old = &format->pix;
    struct v4l2_pix_format now;

    return yk_v4l2_get_format(device, &now) == 0 &&
           (now.width != old->width || now.height != old->height ||
            now.pixelformat != old->pixelformat || now.colorspace != old->colorspace ||
            now.ycbcr_enc != old->ycbcr_enc || now.quantization != old->quantization ||
            now.xfer_func != old->xfer_func);
}
