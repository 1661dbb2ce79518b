#include "encoder/convert.h"

#include <libavutil/pixdesc.h>
#include <math.h>
#include <string.h>

#include "base/refusal.h"
#include "encoder/compat.h"

#define ADD(chain, ...) yk_append(chain, YK_FILTER_CHAIN_MAX, ",", __VA_ARGS__)

#define WHITE_NITS 203 /* HDR reference white, ITU-R BT.2408 */
#define HLG_PEAK_NITS 1000
#define PQ_PEAK_NITS 10000

/* ---- geometry */

/* Applied in this order. */
struct orientation {
    bool transposes, flips_x, flips_y;
    int degrees; /* clockwise; what remains of a rotation that is not a right angle */
};

static struct orientation orientation_of(const AVFrame *frame)
{
    const AVFrameSideData *side = av_frame_get_side_data(frame, AV_FRAME_DATA_DISPLAYMATRIX);
    const int32_t *matrix;
    double a, b;

    if (side == NULL) {
        return (struct orientation){.degrees = 0};
    }
    matrix = (const int32_t *)side->data;
    a = matrix[0];
    b = matrix[1];
    if (fabs(b) > fabs(a)) {
        return (struct orientation){true, matrix[3] < 0, b < 0,
                                    (int)lround(atan(-a / b) * 180 / M_PI)};
    }
    return (struct orientation){false, a < 0, matrix[4] < 0,
                                a == 0 ? 0 : (int)lround(atan(b / a) * 180 / M_PI)};
}

static void add_orientation(char *chain, struct orientation orientation)
{
    if (orientation.transposes) {
        ADD(chain, "transpose=cclock_flip");
    }
    if (orientation.flips_x) {
        ADD(chain, "hflip");
    }
    if (orientation.flips_y) {
        ADD(chain, "vflip");
    }
    if (orientation.degrees != 0) {
        ADD(chain, "rotate=%d*PI/180", orientation.degrees);
    }
}

static int nearest_even(double length, int limit)
{
    return 2 * (int)lround(av_clipd(length, 2, limit) / 2);
}

static double pixel_aspect_of(const AVFrame *frame)
{
    AVRational pixel = frame->sample_aspect_ratio;

    return pixel.num > 0 && pixel.den > 0 ? av_q2d(pixel) : 1;
}

/* Pixels become square by stretching one side, so that no detail is lost. */
struct yk_content yk_content_of(const AVFrame *frame, double frame_rate, bool is_interlaced)
{
    double pixel = pixel_aspect_of(frame);
    double width = frame->width * fmax(pixel, 1), height = frame->height / fmin(pixel, 1);
    bool transposes = orientation_of(frame).transposes;

    return (struct yk_content){transposes ? height : width, transposes ? width : height, frame_rate,
                               is_interlaced};
}

struct yk_size yk_convert_fit(double aspect, int width, int height)
{
    return (struct yk_size){nearest_even(height * aspect, width),
                            nearest_even(width / aspect, height)};
}

static struct yk_size fit(const AVFrame *frame, int width, int height)
{
    return yk_convert_fit(pixel_aspect_of(frame) * frame->width / frame->height, width, height);
}

struct yk_size yk_convert_content_size(const AVFrame *frame, int width, int height)
{
    bool transposes = orientation_of(frame).transposes;
    struct yk_size size = transposes ? fit(frame, height, width) : fit(frame, width, height);

    return transposes ? (struct yk_size){size.height, size.width} : size;
}

/* ---- colour */

struct matrix {
    enum AVColorSpace tag;
    const char *name; /* for the scale and colormatrix filters; NULL if only zscale knows it */
    const char *zscale_name;
};

static const struct matrix matrices[] = {
    {AVCOL_SPC_BT709, "bt709", "709"},         {AVCOL_SPC_BT470BG, "bt601", "470bg"},
    {AVCOL_SPC_SMPTE170M, "bt601", "170m"},    {AVCOL_SPC_FCC, "fcc", "fcc"},
    {AVCOL_SPC_SMPTE240M, "smpte240m", "709"}, {AVCOL_SPC_BT2020_NCL, "bt2020", "2020_ncl"},
    {AVCOL_SPC_BT2020_CL, NULL, "2020_cl"},    {AVCOL_SPC_YCGCO, NULL, "ycgco"},
    {AVCOL_SPC_ICTCP, NULL, "ictcp"},
};
static const struct matrix *const bt709 = &matrices[0], *const bt601 = &matrices[1];

static bool is_yuv(const AVFrame *frame)
{
    const AVPixFmtDescriptor *format = av_pix_fmt_desc_get(frame->format);

    return format->nb_components >= 3 && (format->flags & AV_PIX_FMT_FLAG_RGB) == 0;
}

static const struct matrix *matrix_of(const AVFrame *frame, const struct matrix *target)
{
    if (!is_yuv(frame)) {
        return target; /* what the scaler converts it to */
    }
    for (size_t i = 0; i < FF_ARRAY_ELEMS(matrices); i++) {
        if (matrices[i].tag == frame->colorspace) {
            return &matrices[i];
        }
    }
    return frame->width >= 1280 || frame->height > 576 ? bt709 : bt601; /* mpv's guess */
}

bool yk_is_hdr(const AVFrame *frame)
{
    return frame->color_trc == AVCOL_TRC_SMPTE2084 || frame->color_trc == AVCOL_TRC_ARIB_STD_B67;
}

/* For zscale; NULL for BT.709 and for the SD primaries, which players display unchanged. */
static const char *wide_primaries_of(const AVFrame *frame)
{
    switch (frame->color_primaries) {
    case AVCOL_PRI_BT470M:
    case AVCOL_PRI_FILM:
    case AVCOL_PRI_BT2020:
    case AVCOL_PRI_SMPTE431:
    case AVCOL_PRI_SMPTE432:
        return av_color_primaries_name(frame->color_primaries);
    case AVCOL_PRI_UNSPECIFIED:
        return frame->colorspace == AVCOL_SPC_BT2020_NCL ? "bt2020" : NULL;
    default:
        return NULL;
    }
}

static bool needs_colour_mapping(const AVFrame *frame, const struct matrix *matrix)
{
    return yk_is_hdr(frame) || frame->color_trc == AVCOL_TRC_LINEAR ||
           wide_primaries_of(frame) != NULL || matrix->name == NULL;
}

static bool is_same_matrix(const struct matrix *a, const struct matrix *b)
{
    return strcmp(a->name, b->name) == 0;
}

enum AVColorSpace yk_convert_own_matrix(const AVFrame *frame)
{
    const struct matrix *matrix = matrix_of(frame, bt601);

    if (needs_colour_mapping(frame, matrix)) {
        return AVCOL_SPC_UNSPECIFIED;
    }
    return is_same_matrix(matrix, bt601) ? bt601->tag
           : matrix == bt709             ? bt709->tag
                                         : AVCOL_SPC_UNSPECIFIED;
}

/* Converts primaries and transfer function by way of linear light. */
static void add_colour_mapping(char *chain, const AVFrame *frame, const struct matrix *matrix)
{
    const char *primaries = wide_primaries_of(frame);
    bool has_gamma = !yk_is_hdr(frame) && frame->color_trc != AVCOL_TRC_LINEAR;

    ADD(chain,
        "format=yuv420p10,zscale=rin=tv:min=%s:pin=%s:tin=%s:npl=%d:p=709:t=linear:m=gbr:r=pc",
        matrix->zscale_name, primaries == NULL ? "709" : primaries,
        has_gamma ? "709" : av_color_transfer_name(frame->color_trc), WHITE_NITS);
    ADD(chain, "format=gbrpf32");
    if (yk_is_hdr(frame)) {
        ADD(chain, "tonemap=mobius:param=0.5:desat=0:peak=%d/%d",
            frame->color_trc == AVCOL_TRC_SMPTE2084 ? PQ_PEAK_NITS : HLG_PEAK_NITS, WHITE_NITS);
    }
    ADD(chain, "zscale=pin=709:tin=linear:p=709:t=709:m=709:r=tv,format=yuv420p");
}

/* Leaves RGB. The scaler may convert RGB by way of YUV, where only its default matrix cancels out. */
static void add_blending_onto_black(char *chain, const AVFrame *frame, const struct matrix *matrix)
{
    if (frame->format == AV_PIX_FMT_PAL8) {
        ADD(chain, "scale,format=rgba");
    }
    ADD(chain, "scale=in_color_matrix=%s,format=gbrap,premultiply=inplace=1",
        is_yuv(frame) && matrix->name != NULL ? matrix->name : bt601->name);
}

/* Scales early, so that the costly filters work on the output size. */
static void add_scaling_and_colour(char *chain, const AVFrame *frame, struct yk_size size,
                                   const struct matrix *target)
{
    const AVPixFmtDescriptor *format = av_pix_fmt_desc_get(frame->format);
    const struct matrix *matrix = matrix_of(frame, target);
    bool is_full_range_yuv = is_yuv(frame) && frame->color_range == AVCOL_RANGE_JPEG;

    /* Blending comes first, or hidden colours would bleed into the edges. The scaler treats formats of few bits as palettes, which it converts to YUV with BT.601 only. */
    if ((format->flags & AV_PIX_FMT_FLAG_ALPHA) != 0 || format->comp[0].depth < 4) {
        add_blending_onto_black(chain, frame, matrix);
        matrix = target;
        is_full_range_yuv = false;
    }
    /* Equal matrices leave YUV unchanged: the scaler would convert it slowly, through RGB. */
    ADD(chain, "scale=%d:%d:flags=bicubic:in_color_matrix=%s:out_color_matrix=%s:out_range=tv%s",
        size.width, size.height, target->name, target->name,
        is_full_range_yuv ? ":in_range=pc" : "");
    if (needs_colour_mapping(frame, matrix)) {
        add_colour_mapping(chain, frame, matrix);
    } else if (!is_same_matrix(matrix, target)) {
        ADD(chain, "format=yuv420p,colormatrix=%s:%s", matrix->name, target->name);
    } else {
        ADD(chain, "format=yuv420p");
    }
}

/* ---- frames */

void yk_mark_converted(AVFrame *frame, enum AVColorSpace matrix)
{
    while (frame->nb_side_data > 0) {
        av_frame_remove_side_data(frame, frame->side_data[0]->type);
    }
    frame->sample_aspect_ratio = (AVRational){1, 1};
    frame->colorspace = matrix;
    frame->color_primaries = AVCOL_PRI_BT709;
    frame->color_trc = AVCOL_TRC_BT709;
    frame->color_range = AVCOL_RANGE_MPEG;
}

int yk_convert(struct yk_encoder_filter *filter, AVFrame *frame, int width, int height,
               enum AVColorSpace matrix)
{
    struct orientation orientation = orientation_of(frame);
    struct yk_size content = yk_convert_content_size(frame, width, height);
    char chain[YK_FILTER_CHAIN_MAX] = "";
    int result;

    add_scaling_and_colour(chain, frame,
                           orientation.transposes ? fit(frame, height, width)
                                                  : fit(frame, width, height),
                           matrix == bt601->tag ? bt601 : bt709);
    add_orientation(chain, orientation);
    if (content.width != width || content.height != height) { /* it copies even without bars */
        ADD(chain, "pad=%d:%d:(ow-iw)/2:(oh-ih)/2", width, height);
    }
    ADD(chain, "setfield=prog,format=yuv420p");
    frame->colorspace = AVCOL_SPC_UNSPECIFIED; /* the scaler rejects some, and the chain has it */
    result = yk_filter_apply(filter, chain, frame);
    if (result >= 0) {
        yk_mark_converted(frame, matrix);
    }
    return result;
}

bool yk_needs_deinterlacing(const struct yk_encoder_filter *deinterlacer, const AVFrame *frame)
{
    return deinterlacer->graph != NULL || yk_frame_is_interlaced(frame);
}

int yk_deinterlace(struct yk_encoder_filter *deinterlacer, const AVFrame *frame, bool keeps_fields)
{
    return yk_filter_send(deinterlacer,
                          keeps_fields ? "yadif=send_field:deint=interlaced"
                                       : "yadif=send_frame:deint=interlaced",
                          frame);
}
