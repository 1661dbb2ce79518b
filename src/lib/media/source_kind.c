#include "media/source_kind.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

static const struct yk_source_kind kinds[] = {
    {"test", YK_SOURCE_TEST, .is_live = false},
    {"desktop", YK_SOURCE_DESKTOP, .is_live = true, .needs_display = true, .is_private = true},
    {"share", YK_SOURCE_SHARE, .is_live = true, .is_private = true},
    {"capture:", YK_SOURCE_CAPTURE, .is_live = true, .has_path = true},
    {"file:", YK_SOURCE_FILE, .is_live = false, .has_path = true},
    {"rtsp://", YK_SOURCE_NETWORK, .is_live = true},
    {"rtsps://", YK_SOURCE_NETWORK, .is_live = true},
    {"rtmp://", YK_SOURCE_NETWORK, .is_live = true},
    {"rtmps://", YK_SOURCE_NETWORK, .is_live = true},
    {"srt://", YK_SOURCE_NETWORK, .is_live = true},
    {"http://", YK_SOURCE_NETWORK, .is_live = false},
    {"https://", YK_SOURCE_NETWORK, .is_live = false},
    {"page:http://", YK_SOURCE_PAGE, .is_live = true},
    {"page:https://", YK_SOURCE_PAGE, .is_live = true},
};

bool yk_source_kind_has_url(const struct yk_source_kind *kind)
{
    return kind != NULL && (kind->type == YK_SOURCE_NETWORK || kind->type == YK_SOURCE_PAGE);
}

const struct yk_source_kind *yk_source_kind_of(const char *name)
{
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        size_t size = strlen(kinds[i].prefix);

        if (yk_source_kind_has_url(&kinds[i]) && strncasecmp(name, kinds[i].prefix, size) == 0) {
            return &kinds[i];
        }
        if (strncmp(name, kinds[i].prefix, size) == 0 &&
            name[size] == (kinds[i].has_path ? '/' : '\0')) {
            return &kinds[i];
        }
    }
    return NULL;
}

const char *yk_source_kind_unsupported(const char *name)
{
    static const struct {
        const char *schemes, *text;
    } protocols[] = {
        {" webrtc whep whip wheps whips ", "WebRTC is not supported"},
        {" ws wss ", "WebSocket and WebRTC streams are not supported"},
        {" rtmpe rtmpt rtmpte rtmpts rtmfp ", "of RTMP's variants, only rtmps is supported"},
        {" rtspt rtspu rtsph rtspx ", "of RTSP's variants, only rtsps is supported"},
        {" ndi ", "NDI is not supported"},
        {" rist ", "RIST is not supported"},
        {" onvif ", "ONVIF discovery is not supported"},
        {" mms mmsh mmst ", "Windows Media streaming is not supported"},
        {" satip ", "SAT>IP is not supported"},
        {" ftp ftps sftp smb nfs ", "file servers are not supported, unless they are mounted"},
        {" udp rtp ", "UDP and RTP streams are supported only as multicast, with --stream"},
    };
    size_t size = strcspn(name, ": ");
    char word[16];

    if (strncmp(name + size, "://", 3) != 0 || size + sizeof "  " > sizeof word) {
        return NULL;
    }
    snprintf(word, sizeof word, " %.*s ", (int)size, name);
    for (size_t i = 0; i < sizeof protocols / sizeof protocols[0]; i++) {
        if (strcasestr(protocols[i].schemes, word) != NULL) {
            return protocols[i].text;
        }
    }
    return NULL;
}

const char *yk_source_kind_path(const struct yk_source_kind *kind, const char *name)
{
    return kind->has_path ? name + strlen(kind->prefix) : NULL;
}
