/* network_download.h - fetches an image, a playlist or the start of anything else over HTTP. */
#pragma once

#include <libavcodec/codec_id.h>
#include <libavcodec/packet.h>
#include <libavformat/avio.h>

#include "media/document.h"

#define YK_HTTP_PROTOCOLS "http,https,httpproxy,tcp,tls"

struct yk_network_download {
    AVPacket *content; /* followed by a zero byte; the caller frees it, also after an error */
    enum yk_document_kind kind;
    bool is_complete;
    char location[YK_URL_MAX]; /* after redirects */
};

/* Returns 0 or a libav error. */
int yk_download(struct yk_network_download *download, const char *url,
                const AVIOInterruptCB *interrupt);
/* AV_CODEC_ID_NONE unless this is an image that can be shown. */
enum AVCodecID yk_download_image_codec(const struct yk_network_download *download);
