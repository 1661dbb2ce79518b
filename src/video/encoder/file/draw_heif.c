/* Decodes the primary image of a HEIC or AVIF file with libheif, which joins tiles, crops and turns. */
#include <libheif/heif.h>

#include "encoder/convert.h"
#include "encoder/decoder.h"
#include "encoder/file/container.h"
#include "encoder/file/draw.h"

static int error_of(struct heif_error error)
{
    if (error.subcode == heif_suberror_Security_limit_exceeded) {
        return YK_ERROR_OVERSIZE;
    }
    if (error.code == heif_error_Memory_allocation_error) {
        return AVERROR(ENOMEM);
    }
    return error.code == heif_error_Ok ? 0 : YK_ERROR_BAD_HEIF;
}

static int open_primary(const struct yk_drawing *drawing, struct heif_image_handle **handle)
{
    struct heif_context *context;
    int error;

    if (!yk_draw_load("libheif.so.1")) {
        return YK_ERROR_NO_LIBRARY;
    }
    (void)YK_CALL(heif_init, NULL);
    context = YK_CALL(heif_context_alloc, );
    error = error_of(YK_CALL(heif_context_read_from_memory_without_copy, context, drawing->file,
                             drawing->request->size, NULL));
    return error < 0 ? error
                     : error_of(YK_CALL(heif_context_get_primary_image_handle, context, handle));
}

/* libheif leaves the colours in the file's own space. Both libraries use the numbers of H.273. */
static void copy_colour_space(const struct heif_image_handle *handle, AVFrame *frame)
{
    size_t size = YK_CALL(heif_image_handle_get_raw_color_profile_size, handle);
    AVFrameSideData *profile =
        size == 0 ? NULL : av_frame_new_side_data(frame, AV_FRAME_DATA_ICC_PROFILE, size);
    struct heif_color_profile_nclx *tags;

    if (profile != NULL) {
        (void)YK_CALL(heif_image_handle_get_raw_color_profile, handle, profile->data);
    }
    if (error_of(YK_CALL(heif_image_handle_get_nclx_color_profile, handle, &tags)) == 0) {
        frame->color_primaries = (enum AVColorPrimaries)tags->color_primaries;
        frame->color_trc = (enum AVColorTransferCharacteristic)tags->transfer_characteristics;
    }
}

static void release_image(void *image, uint8_t *pixels)
{
    (void)pixels;
    YK_CALL(heif_image_release, image);
}

static void extend_to_16_bits(AVFrame *frame, int bits)
{
    uint16_t *samples = (uint16_t *)frame->data[0];

    for (size_t i = 0; i < frame->buf[0]->size / 2; i++) {
        samples[i] = (uint16_t)(samples[i] << (16 - bits));
    }
}

/* Only HDR needs more than 8 bits, which take twice the memory. */
static int decode(const struct heif_image_handle *handle, AVFrame *frame)
{
    int bits = YK_CALL(heif_image_handle_get_luma_bits_per_pixel, handle);
    bool has_alpha = YK_CALL(heif_image_handle_has_alpha_channel, handle) != 0;
    bool is_deep = yk_is_hdr(frame) && !has_alpha && bits > 8 && bits <= 16;
    enum heif_chroma layout = is_deep     ? heif_chroma_interleaved_RRGGBB_LE
                              : has_alpha ? heif_chroma_interleaved_RGBA
                                          : heif_chroma_interleaved_RGB;
    struct heif_decoding_options *options = YK_CALL(heif_decoding_options_alloc, );
    struct heif_image *image;
    int error;

    options->convert_hdr_to_8bit = !is_deep;
    options->strict_decoding = true; /* or the missing tiles of a truncated file would be blank */
    error =
        error_of(YK_CALL(heif_decode_image, handle, &image, heif_colorspace_RGB, layout, options));
    if (error < 0) {
        return error;
    }
    frame->format = is_deep ? AV_PIX_FMT_RGB48LE : has_alpha ? AV_PIX_FMT_RGBA : AV_PIX_FMT_RGB24;
    frame->width = YK_CALL(heif_image_get_width, image, heif_channel_interleaved);
    frame->height = YK_CALL(heif_image_get_height, image, heif_channel_interleaved);
    frame->data[0] =
        YK_CALL(heif_image_get_plane, image, heif_channel_interleaved, frame->linesize);
    /* With a buffer, filters do not copy the pixels. */
    frame->buf[0] =
        av_buffer_create(frame->data[0], (size_t)frame->linesize[0] * (size_t)frame->height,
                         release_image, image, 0);
    if (frame->data[0] == NULL || frame->buf[0] == NULL) {
        return AVERROR(ENOMEM);
    }
    if (is_deep) {
        extend_to_16_bits(frame, bits);
    }
    return 0;
}

/* The error for a missing decoder differs between versions of libheif, so ask it instead. */
static bool has_decoder(const struct yk_drawing *drawing)
{
    bool is_avif =
        YK_CALL(heif_has_compatible_brand, drawing->file, (int)drawing->request->size, "avif") == 1;

    return YK_CALL(heif_have_decoder_for_format,
                   is_avif ? heif_compression_AV1 : heif_compression_HEVC) != 0;
}

int yk_draw_heif(struct yk_drawing *drawing)
{
    struct yk_render_result *result = &drawing->result;
    struct heif_image_handle *handle;
    int error = open_primary(drawing, &handle);

    if (error < 0) {
        return error;
    }
    result->width = YK_CALL(heif_image_handle_get_width, handle);
    result->height = YK_CALL(heif_image_handle_get_height, handle);
    if (result->width * result->height > YK_IMAGE_MEGAPIXELS_MAX * 1e6) {
        return YK_ERROR_OVERSIZE;
    }
    copy_colour_space(handle, drawing->frame);
    error = decode(handle, drawing->frame);
    result->width = drawing->frame->width;
    result->height = drawing->frame->height;
    return error == YK_ERROR_BAD_HEIF && !has_decoder(drawing) ? YK_ERROR_NO_HEIF_PLUGIN : error;
}
