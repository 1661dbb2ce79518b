/* The HEVC decoder flags no errors, and the H.264 decoder misses many when it has slice threads.
 * Both stop at an error, so the last pixels of each new frame get a mark, which a complete picture
 * overwrites. */
#include "encoder/frame_check.h"

#include <libavutil/imgutils.h>
#include <string.h>

/* Also valid as samples of 9 bits or more. */
static const uint8_t mark[] = {0xa5, 1, 0x3c, 0, 0xe7, 1, 0x5a, 0, 0x99, 1, 0xd2, 0, 0x6b, 1};

/* NULL if the frame is too small. */
static uint8_t *place_of_mark(const AVFrame *frame, int width, int height)
{
    int size = av_image_get_linesize(frame->format, width, 0);

    return size < (int)sizeof mark || height <= 0
               ? NULL
               : frame->data[0] + (ptrdiff_t)(height - 1) * frame->linesize[0] + size - sizeof mark;
}

static int get_marked_buffer(AVCodecContext *context, AVFrame *frame, int flags)
{
    int result = avcodec_default_get_buffer2(context, frame, flags);
    uint8_t *place = result < 0 ? NULL
                                : place_of_mark(frame, FFMIN(context->width, frame->width),
                                                FFMIN(context->height, frame->height));

    if (place != NULL) {
        memcpy(place, mark, sizeof mark);
    }
    return result;
}

void yk_frame_check_prepare(AVCodecContext *context)
{
    if (context->codec_id == AV_CODEC_ID_HEVC ||
        (context->codec_id == AV_CODEC_ID_H264 && context->thread_type == FF_THREAD_SLICE)) {
        context->get_buffer2 = get_marked_buffer;
#if LIBAVCODEC_VERSION_MAJOR < 60
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
        context->thread_safe_callbacks = 1;
#pragma GCC diagnostic pop
#endif
    }
}

bool yk_frame_is_damaged(const AVFrame *frame)
{
    const uint8_t *place = place_of_mark(frame, frame->width, frame->height);

    return frame->decode_error_flags != 0 ||
           (place != NULL && memcmp(place, mark, sizeof mark) == 0);
}
