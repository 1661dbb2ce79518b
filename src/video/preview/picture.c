#include "preview/picture.h"

#include <assert.h>
#include <inttypes.h>
#include <libavutil/cpu.h>
#include <libavutil/imgutils.h>

#include "encoder/convert.h"

#define PIXELS_MAX ((int64_t)YK_PREVIEW_SOURCE_WIDTH_MAX * YK_PREVIEW_SOURCE_HEIGHT_MAX)
#define TO_RGB                                                                            \
    "scale=in_color_matrix=bt709:in_range=tv:flags=bicubic+accurate_rnd+full_chroma_int," \
    "format=rgb24"

void yk_preview_prepare_libraries(void)
{
    av_log_set_level(AV_LOG_QUIET);
    av_cpu_force_count(1);
}

void *yk_preview_need(void *memory)
{
    if (memory == NULL) {
        yk_preview_give_up(YK_PREVIEW_TOO_LARGE,
                           "the decoder ran out of memory; reduce the source's resolution");
    }
    return memory;
}

void yk_preview_check_size(int64_t width, int64_t height)
{
    if (width * height > PIXELS_MAX) {
        yk_preview_give_up(YK_PREVIEW_TOO_LARGE,
                           "the picture has %" PRId64 "x%" PRId64 " pixels, and previews allow "
                           "%dx%d; reduce the source's resolution",
                           width, height, YK_PREVIEW_SOURCE_WIDTH_MAX,
                           YK_PREVIEW_SOURCE_HEIGHT_MAX);
    }
}

AVCodecContext *yk_preview_open_decoder(enum AVCodecID codec)
{
    const AVCodec *found = avcodec_find_decoder(codec);
    AVCodecContext *decoder = yk_preview_need(avcodec_alloc_context3(found));

    decoder->thread_count = 1;
    decoder->max_pixels = PIXELS_MAX;
    decoder->skip_frame = AVDISCARD_NONREF;
    /* An intra refresh without recovery points would otherwise give no frames. */
    decoder->flags |= AV_CODEC_FLAG_OUTPUT_CORRUPT;
    if (found == NULL || avcodec_open2(decoder, found, NULL) < 0) {
        yk_preview_give_up(YK_PREVIEW_NO_PICTURE,
                           "FFmpeg cannot decode %s; set the source to H.264, HEVC or MPEG-2",
                           avcodec_get_name(codec));
    }
    return decoder;
}

void yk_preview_scale(struct yk_preview_image *image, AVFrame *frame)
{
    struct yk_encoder_filter filter = {.graph = NULL};
    struct yk_size content = yk_convert_content_size(frame, YK_PREVIEW_WIDTH, YK_PREVIEW_HEIGHT);
    int result;

    image->width = (uint16_t)content.width;
    image->height = (uint16_t)content.height;
    frame->pts = 0;
    result = yk_convert(&filter, frame, YK_PREVIEW_WIDTH, YK_PREVIEW_HEIGHT, AVCOL_SPC_BT709);
    if (result >= 0) {
        result = yk_filter_apply(&filter, TO_RGB, frame);
    }
    if (result < 0) {
        yk_preview_give_up(YK_PREVIEW_FAILED,
                           "the picture cannot be scaled: %s; check the source's video format",
                           av_err2str(result));
    }
    assert(frame->width == YK_PREVIEW_WIDTH && frame->height == YK_PREVIEW_HEIGHT);
    av_image_copy_plane(image->pixels, 3 * YK_PREVIEW_WIDTH, frame->data[0], frame->linesize[0],
                        3 * YK_PREVIEW_WIDTH, YK_PREVIEW_HEIGHT);
    yk_filter_reset(&filter);
}
