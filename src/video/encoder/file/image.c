#include "encoder/file/image.h"

#include <assert.h>
#include <libavutil/intreadwrite.h>
#include <string.h>

#include "encoder/convert.h"
#include "encoder/file/backdrop.h"

#define EXIF_PREFIX "Exif\0"
#define TAG_ORIENTATION 0x112
#define TYPE_LONG 4
#define TAG_SIZE 12
#define JPEG_APP1 0xe1
#define JPEG_START_OF_SCAN 0xda

/* ---- orientation */

struct bytes {
    const uint8_t *data;
    size_t size;
};

/* Empty if there are fewer than `count` bytes. */
static struct bytes skip(struct bytes bytes, uint64_t count)
{
    size_t skipped = (size_t)FFMIN(count, bytes.size);

    return (struct bytes){bytes.data + skipped, bytes.size - skipped};
}

static bool has_exif_prefix(struct bytes bytes)
{
    return bytes.size >= sizeof EXIF_PREFIX &&
           memcmp(bytes.data, EXIF_PREFIX, sizeof EXIF_PREFIX) == 0;
}

/* 0 beyond the end. */
static uint32_t tiff_number(struct bytes tiff, uint64_t offset, size_t size)
{
    struct bytes at = skip(tiff, offset);
    uint32_t number = 0;

    for (size_t i = 0; at.size >= size && i < size; i++) {
        number = number << 8 | at.data[tiff.data[0] == 'M' ? i : size - 1 - i];
    }
    return number;
}

static unsigned tiff_orientation(struct bytes exif)
{
    struct bytes tiff = skip(exif, has_exif_prefix(exif) ? sizeof EXIF_PREFIX : 0);
    uint64_t directory = tiff_number(tiff, 4, 4);

    for (uint64_t i = 0; i < tiff_number(tiff, directory, 2); i++) {
        uint64_t tag = directory + 2 + i * TAG_SIZE;

        if (tiff_number(tiff, tag, 2) == TAG_ORIENTATION) {
            uint32_t value =
                tiff_number(tiff, tag + 8, tiff_number(tiff, tag + 2, 2) == TYPE_LONG ? 4 : 2);

            return value <= 8 ? value : 0;
        }
    }
    return 0;
}

static unsigned jpeg_orientation(struct bytes at)
{
    while (at.size >= 4 && at.data[0] == 0xff && at.data[1] != JPEG_START_OF_SCAN) {
        if (at.data[1] == JPEG_APP1 && has_exif_prefix(skip(at, 4))) {
            return tiff_orientation(skip(at, 4));
        }
        at = skip(at, at.data[1] == 0xff ? 1 : 2 + AV_RB16(at.data + 2));
    }
    return 0;
}

static unsigned png_orientation(struct bytes at)
{
    while (at.size >= 8 && memcmp(at.data + 4, "eXIf", 4) != 0) {
        at = skip(at, 12 + (uint64_t)AV_RB32(at.data));
    }
    return tiff_orientation(skip(at, 8));
}

static unsigned webp_orientation(struct bytes at)
{
    while (at.size >= 8 && memcmp(at.data, "EXIF", 4) != 0) {
        at = skip(at, 8 + FFALIGN((uint64_t)AV_RL32(at.data + 4), 2));
    }
    return tiff_orientation(skip(at, 8));
}

unsigned yk_image_orientation(enum AVCodecID codec, const AVPacket *file)
{
    struct bytes bytes = {file->data, (size_t)file->size};

    switch (codec) {
    case AV_CODEC_ID_MJPEG:
        return jpeg_orientation(skip(bytes, 2));
    case AV_CODEC_ID_PNG:
        return png_orientation(skip(bytes, 8));
    case AV_CODEC_ID_WEBP:
        return webp_orientation(skip(bytes, 12));
    case AV_CODEC_ID_TIFF:
        return tiff_orientation(bytes);
    default:
        return 0;
    }
}

int yk_image_orient(AVFrame *frame, unsigned orientation)
{
    enum { ONE = 1 << 16 };
    static const int32_t matrices[][9] = {
        {ONE, 0, 0, 0, ONE}, {-ONE, 0, 0, 0, ONE}, {-ONE, 0, 0, 0, -ONE}, {ONE, 0, 0, 0, -ONE},
        {0, ONE, 0, ONE, 0}, {0, ONE, 0, -ONE, 0}, {0, -ONE, 0, -ONE, 0}, {0, -ONE, 0, ONE, 0}};
    AVFrameSideData *side;

    assert(orientation >= 1 && orientation <= FF_ARRAY_ELEMS(matrices));
    av_frame_remove_side_data(frame, AV_FRAME_DATA_DISPLAYMATRIX);
    side = av_frame_new_side_data(frame, AV_FRAME_DATA_DISPLAYMATRIX, sizeof *matrices);
    if (side == NULL) {
        return AVERROR(ENOMEM);
    }
    memcpy(side->data, matrices[orientation - 1], sizeof *matrices);
    return 0;
}

/* ---- colour */

cmsHTRANSFORM yk_image_transform(const AVFrame *frame, uint32_t from, uint32_t to)
{
    const AVFrameSideData *side = av_frame_get_side_data(frame, AV_FRAME_DATA_ICC_PROFILE);
    cmsHPROFILE profile =
        side == NULL ? NULL : cmsOpenProfileFromMem(side->data, (cmsUInt32Number)side->size);
    cmsHPROFILE srgb = profile == NULL ? NULL : cmsCreate_sRGBProfile();
    cmsHTRANSFORM transform = NULL;

    if (srgb != NULL) {
        transform = cmsCreateTransform(profile, from, srgb, to, INTENT_PERCEPTUAL, 0);
        cmsCloseProfile(srgb);
    }
    if (profile != NULL) {
        cmsCloseProfile(profile);
    }
    return transform;
}

void yk_image_apply(cmsHTRANSFORM transform, AVFrame *frame)
{
    for (ptrdiff_t y = 0; y < frame->height; y++) {
        uint8_t *row = frame->data[0] + y * frame->linesize[0];

        cmsDoTransform(transform, row, row, (cmsUInt32Number)frame->width);
    }
}

/* Takes a converted frame, and leaves it in RGB. */
static int apply_transform(struct yk_encoder_filter *filter, AVFrame *frame,
                           cmsHTRANSFORM transform)
{
    int result = yk_filter_apply(
        filter, "scale=flags=bicubic+accurate_rnd+full_chroma_int,format=rgb24", frame);

    if (result >= 0) {
        yk_image_apply(transform, frame);
    }
    return result;
}

int yk_image_convert(AVFrame *frame, int width, int height)
{
    int result = yk_backdrop_add(frame);
    cmsHTRANSFORM transform =
        result < 0 || yk_is_hdr(frame) ? NULL : yk_image_transform(frame, TYPE_RGB_8, TYPE_RGB_8);
    struct yk_encoder_filter filter = {.graph = NULL};

    if (transform != NULL) {
        frame->color_primaries = AVCOL_PRI_BT709; /* the profile overrides these tags */
        frame->color_trc = AVCOL_TRC_BT709;
        result = yk_convert(&filter, frame, width, height, AVCOL_SPC_BT709);
        if (result >= 0) {
            result = apply_transform(&filter, frame, transform);
        }
        cmsDeleteTransform(transform);
    }
    if (result >= 0) {
        result = yk_convert(&filter, frame, width, height, AVCOL_SPC_BT709);
    }
    yk_filter_reset(&filter);
    return result;
}
