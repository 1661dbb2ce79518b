#include "encoder/network/network_document.h"

#include <libavformat/avformat.h>
#include <libavutil/avstring.h>

#include "encoder/network/network_clues.h"

const char *yk_document_demuxer(const struct yk_network_download *download)
{
    if (download->kind == YK_DOCUMENT_MULTIPART) {
        return "mpjpeg";
    }
    return download->kind == YK_DOCUMENT_JPEG_SEQUENCE ? "mjpeg" : NULL;
}

static enum yk_network_cause follow_playlist(char url[YK_URL_MAX],
                                             const struct yk_network_download *download)
{
    char entry[YK_URL_MAX], resolved[YK_URL_MAX], scheme[16];
    size_t count =
        yk_document_entries(entry, (const char *)download->content->data, download->kind);

    if (count > 1) {
        return YK_CAUSE_CHANNEL_LIST;
    }
    if (!download->is_complete) {
        return YK_CAUSE_OVERSIZED;
    }
    if (count == 0) {
        return YK_CAUSE_EMPTY_LIST;
    }
    if (av_stristart(entry, "udp:", NULL) || av_stristart(entry, "rtp:", NULL)) {
        return YK_CAUSE_MULTICAST_ENTRY;
    }
    if (!yk_url_resolve(resolved, download->location, entry)) {
        return YK_CAUSE_FORBIDDEN_ENTRY;
    }
    av_url_split(scheme, sizeof scheme, NULL, 0, NULL, 0, NULL, NULL, 0, resolved);
    /* Not SRT, whose URL could make the encoder listen. */
    if (av_match_list(scheme, "http,https,rtsp,rtsps,rtmp,rtmps", ',') <= 0) {
        return YK_CAUSE_FORBIDDEN_ENTRY;
    }
    av_strlcpy(url, resolved, YK_URL_MAX);
    return YK_CAUSE_NONE;
}

enum yk_network_cause yk_document_follow(char url[YK_URL_MAX],
                                         const struct yk_network_download *download)
{
    switch (download->kind) {
    case YK_DOCUMENT_M3U:
    case YK_DOCUMENT_PLS:
    case YK_DOCUMENT_XSPF:
        return follow_playlist(url, download);
    case YK_DOCUMENT_OTHER_IMAGE:
        return YK_CAUSE_IMAGE_FORMAT;
    case YK_DOCUMENT_DASH:
        return YK_CAUSE_DASH;
    case YK_DOCUMENT_SMOOTH_STREAMING:
        return YK_CAUSE_SMOOTH_STREAMING;
    case YK_DOCUMENT_SDP:
        return YK_CAUSE_SDP;
    case YK_DOCUMENT_PDF:
        return YK_CAUSE_PDF;
    case YK_DOCUMENT_WEB_PAGE:
        return YK_CAUSE_WEB_PAGE;
    case YK_DOCUMENT_DATA:
        return YK_CAUSE_DATA;
    default:
        return download->is_complete ? YK_CAUSE_FORMAT : YK_CAUSE_OVERSIZED;
    }
}

bool yk_document_is_webrtc(const char *url, enum yk_network_cause cause)
{
    bool is_refused =
        cause == YK_CAUSE_STATUS && yk_clues.status / 100 == 4 && yk_clues.status != 401;

    return (is_refused || cause == YK_CAUSE_EMPTY || cause == YK_CAUSE_DATA ||
            cause == YK_CAUSE_FORMAT) &&
           av_strstart(url, "http", NULL) &&
           (av_stristr(url, "/whep") != NULL || av_stristr(url, "/whip") != NULL ||
            av_stristr(url, "/webrtc") != NULL);
}
