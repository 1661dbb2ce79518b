#include "encoder/network/network_download.h"

#include <libavutil/avstring.h>
#include <libavutil/mem.h>
#include <libavutil/opt.h>

#include "encoder/network/network_tls.h"

#define START_BYTES 4096 /* enough to identify a document */
#define PLAYLIST_BYTES_MAX (256 << 10)
#define IMAGE_BYTES_MAX (32 << 20)

enum AVCodecID yk_download_image_codec(const struct yk_network_download *download)
{
    switch (download->kind) {
    case YK_DOCUMENT_JPEG:
        return AV_CODEC_ID_MJPEG;
    case YK_DOCUMENT_PNG:
        return AV_CODEC_ID_PNG;
    case YK_DOCUMENT_WEBP:
        return AV_CODEC_ID_WEBP;
    case YK_DOCUMENT_BMP:
        return AV_CODEC_ID_BMP;
    default:
        return AV_CODEC_ID_NONE;
    }
}

static int size_limit(const struct yk_network_download *download)
{
    if (yk_download_image_codec(download) != AV_CODEC_ID_NONE) {
        return IMAGE_BYTES_MAX;
    }
    return download->kind == YK_DOCUMENT_M3U || download->kind == YK_DOCUMENT_PLS ||
                   download->kind == YK_DOCUMENT_XSPF
               ? PLAYLIST_BYTES_MAX
               : START_BYTES;
}

/* FFmpeg reports the end of a response that has no length as EIO. */
static bool is_end(AVIOContext *io, int error)
{
    return error == AVERROR_EOF || (error == AVERROR(EIO) && avio_size(io) < 0);
}

/* Doubles the content with each step, so that identifying it takes linear time. */
static int read_content(struct yk_network_download *download, AVIOContext *io)
{
    AVPacket *content = download->content;

    while (!download->is_complete && content->size < size_limit(download)) {
        int start = content->size, wanted = FFMAX(start, START_BYTES);
        int result = av_grow_packet(content, wanted);

        result = result < 0 ? result : avio_read(io, content->data + start, wanted);
        if (result < 0 && !is_end(io, result)) {
            return result;
        }
        av_shrink_packet(content, start + FFMAX(result, 0));
        download->is_complete = result < wanted;
        download->kind = yk_document_identify((const char *)content->data, (size_t)content->size);
    }
    return io->error < 0 && !is_end(io, io->error) ? io->error : 0;
}

int yk_download(struct yk_network_download *download, const char *url,
                const AVIOInterruptCB *interrupt)
{
    AVDictionary *options = NULL;
    AVIOContext *io = NULL;
    uint8_t *location = NULL;
    int result = av_dict_set(&options, "protocol_whitelist", YK_HTTP_PROTOCOLS, 0);

    *download = (struct yk_network_download){.content = av_packet_alloc()};
    if (result >= 0) {
        result = download->content == NULL ? AVERROR(ENOMEM) : yk_tls_set_options(&options);
    }
    if (result >= 0) {
        result = avio_open2(&io, url, AVIO_FLAG_READ, interrupt, &options);
    }
    if (result >= 0) {
        (void)av_opt_get(io, "location", AV_OPT_SEARCH_CHILDREN, &location);
        av_strlcpy(download->location, location != NULL ? (const char *)location : url,
                   sizeof download->location);
        result = read_content(download, io);
    }
    av_free(location);
    avio_closep(&io);
    av_dict_free(&options);
    return result;
}
