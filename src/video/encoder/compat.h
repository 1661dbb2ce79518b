/* compat.h - hides the differences between FFmpeg 5.1 and later versions. */
#pragma once

#include <libavformat/avformat.h>
#include <libavutil/opt.h>
#include <stdbool.h>

#define YK_FFMPEG_7 (LIBAVFORMAT_VERSION_MAJOR >= 61)

static inline bool yk_frame_is_interlaced(const AVFrame *frame)
{
#if YK_FFMPEG_7
    return (frame->flags & AV_FRAME_FLAG_INTERLACED) != 0;
#else
    return frame->interlaced_frame != 0;
#endif
}

/* In the time base of its stream; 0 if unknown. */
static inline int64_t yk_frame_duration(const AVFrame *frame)
{
#if YK_FFMPEG_7
    return frame->duration;
#else
    return frame->pkt_duration;
#endif
}

/* Before 7.1, FFmpeg stops reading an HTTP error response after its status line, and no API gives
 * the rest. This copies it from the start of the private HTTPContext. `url` is the context of the
 * log message "HTTP error". */
static inline void yk_http_unread(void *url, char *out, size_t size)
{
    const struct {
        void *class, *connection;
        char buffer[8192], *next, *end;
    } *http = YK_FFMPEG_7 ? NULL : av_opt_child_next(url, NULL);
    bool is_valid = http != NULL && http->buffer <= http->next && http->next <= http->end &&
                    http->end <= http->buffer + sizeof http->buffer;

    snprintf(out, size, "%.*s", is_valid ? (int)(http->end - http->next) : 0,
             is_valid ? http->next : "");
}

/* NULL unless the stream has at least `size` bytes of that type. */
static inline const uint8_t *yk_stream_side_data(const AVStream *stream,
                                                 enum AVPacketSideDataType type, size_t size)
{
#if YK_FFMPEG_7
    const AVPacketSideData *found = av_packet_side_data_get(
        stream->codecpar->coded_side_data, stream->codecpar->nb_coded_side_data, type);

    return found != NULL && found->size >= size ? found->data : NULL;
#else
    size_t found_size = 0;
    const uint8_t *found = av_stream_get_side_data(stream, type, &found_size);

    return found_size >= size ? found : NULL;
#endif
}
