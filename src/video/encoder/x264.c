#include "encoder/x264.h"

#include <libavutil/opt.h>
#include <math.h>

#include "encoder/cadence.h"

#define STORED_KEYFRAME_PERIOD_S 0.79 /* a switch waits for the next one */
#define STORED_BUFFER_BITS 3200000    /* take 45 ms to send, which a screen's hold covers */
#define RATE_TERM_MAX 100000          /* of the frame rate as a fraction */

/* Looking ahead wins back the bits that the additional keyframes take. */
#define STORED_PARAMETERS "threads=1:sliced-threads=0:mbtree=1:rc-lookahead=24"

/* All give the High profile with one reference frame, so that a decoder need not start anew. */
static const struct {
    const char *preset, *parameters;
} efforts[] = {
    [YK_EFFORT_HIGH] = {"veryfast", ""},
    /* With the finer quantizer, a still picture becomes as sharp as with high effort. */
    [YK_EFFORT_MEDIUM] = {"superfast", "weightp=0:qpmin=10"},
    /* The preset alone has no sub-pixel motion, which blurs slow pans. */
    [YK_EFFORT_LOW] = {"ultrafast", "subme=1:aq-mode=1:8x8dct=1:deblock=-1,-1"},
    [YK_EFFORT_MINIMAL] = {"ultrafast", "8x8dct=1:deblock=-2,-2"},
};

/* A small buffer keeps keyframes from becoming bursts that a switch would drop. But stored ones
 * come too often for a detailed still scene to be sharpened between them, and an image's is the
 * first of its encoder, which may use only two thirds of what later ones do. */
static int buffer_bits(const struct yk_video_format *video, enum yk_x264_use use)
{
    static const double factors[] = {
        [YK_X264_LIVE] = 1, [YK_X264_IMAGE] = 1.5, [YK_X264_STORAGE] = 3};
    int quarter_second = video->kbits_per_s * 1000 / 4;

    return av_clip(STORED_BUFFER_BITS, quarter_second, (int)(factors[use] * quarter_second));
}

/* Aiming at a bit rate, x264 gives its first keyframe only half the bits of later ones. Here only
 * the buffer and the lowest quantizer set a limit. The caller decides on keyframes. */
static int configure_for_image(AVCodecContext *context)
{
    /* Without this, the PPS would state that quantizer, and differ from a video's. */
    int result = av_opt_set(context->priv_data, "x264opts", "stitchable=1", 0);

    context->rc_initial_buffer_occupancy = context->rc_buffer_size;
    context->gop_size *= 2;
    return result < 0 ? result : av_opt_set_int(context->priv_data, "crf", 1, 0);
}

int yk_x264_open(AVCodecContext **encoder, const struct yk_video_format *video,
                 enum yk_x264_use use, enum AVColorSpace colorspace)
{
    const AVCodec *codec = avcodec_find_encoder_by_name("libx264");
    AVCodecContext *context = codec == NULL ? NULL : avcodec_alloc_context3(codec);
    const char *parameters =
        use == YK_X264_STORAGE ? STORED_PARAMETERS : efforts[video->effort].parameters;
    int result;

    *encoder = context;
    if (context == NULL) {
        return AVERROR_ENCODER_NOT_FOUND;
    }
    context->width = video->width;
    context->height = video->height;
    context->sample_aspect_ratio = (AVRational){1, 1};
    context->pix_fmt = AV_PIX_FMT_YUV420P;
    context->colorspace = colorspace;
    context->color_primaries = AVCOL_PRI_BT709;
    context->color_trc = AVCOL_TRC_BT709;
    context->color_range = AVCOL_RANGE_MPEG;
    context->framerate = av_d2q(video->frame_rate, RATE_TERM_MAX);
    context->time_base = AV_TIME_BASE_Q;
    context->gop_size = use == YK_X264_STORAGE
                            ? (int)fmax(1, STORED_KEYFRAME_PERIOD_S * video->frame_rate)
                            : (int)lround(YK_KEYFRAME_PERIOD_S * video->frame_rate);
    context->max_b_frames = 0;
    context->qmin = YK_QUANTIZER_MIN;
    context->bit_rate = context->rc_max_rate = video->kbits_per_s * INT64_C(1000);
    context->rc_buffer_size = buffer_bits(video, use);
    result =
        av_set_options_string(context, "tune=zerolatency:forced-idr=1:sc_threshold=0", "=", ":");
    if (result >= 0) {
        result = av_opt_set(context->priv_data, "preset", efforts[video->effort].preset, 0);
    }
    if (result >= 0 && use == YK_X264_IMAGE) {
        result = configure_for_image(context);
    }
    if (result >= 0) {
        result = av_opt_set(context->priv_data, "x264-params", parameters, 0);
    }
    return result < 0 ? result : avcodec_open2(context, NULL, NULL);
}
