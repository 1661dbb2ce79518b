#include "encoder/network/network_cause.h"

#include <assert.h>
#include <string.h>

#include "base/url.h"
#include "encoder/decoder.h"
#include "encoder/network/network_clues.h"

#define USE_STREAM "use the stream's HLS, RTSP, RTMP or SRT address"
#define USE_MD5 "set its digest algorithm to MD5 only"

static const struct yk_failure_type causes[] = {
    [YK_CAUSE_UNKNOWN_HOST] = {YK_FAULT_SERVER_UNREACHABLE, .cause = "cannot resolve the host name",
                               "check the URL and this host's DNS settings"},
    [YK_CAUSE_NO_ANSWER] = {YK_FAULT_SERVER_UNREACHABLE, .cause = "connection timed out",
                            "check the address, the port and the firewall"},
    [YK_CAUSE_REFUSED] = {YK_FAULT_SERVER_UNREACHABLE, .cause = "connection refused",
                          "check the port and that the server is running"},
    [YK_CAUSE_NO_ROUTE] = {YK_FAULT_SERVER_UNREACHABLE, .cause = "no route to host",
                           "check the address and the network connection"},
    [YK_CAUSE_PORT_IN_USE] = {YK_FAULT_INPUT_FAILED, .cause = "cannot listen on this address",
                              "use a local address and a free port above 1023"},
    [YK_CAUSE_NO_CALLER] = {YK_FAULT_NO_SIGNAL, .cause = "waiting for an SRT caller",
                            "start the sender and allow the UDP port in the firewall"},
    [YK_CAUSE_CLOSED] = {YK_FAULT_SERVER_UNREACHABLE, .cause = "the server closed the connection",
                         "check its log and its connection limit"},
    [YK_CAUSE_CLOSED_AT_START] =
        {YK_FAULT_SERVER_UNREACHABLE, .cause = "the server closed the connection",
         "check the URL's protocol, port and path, and the server's connection limit"},
    [YK_CAUSE_GONE] = {YK_FAULT_SERVER_UNREACHABLE,
                       .cause = "the server no longer provides the stream",
                       "check the camera or sender"},
    [YK_CAUSE_STALLED] = {YK_FAULT_SERVER_STALLED, .cause = "the server stalled and sends no video",
                          "check the server and the network"},
    [YK_CAUSE_NOT_STARTED] = {YK_FAULT_SERVER_STALLED, .cause = "no video received yet",
                              "if this persists, check the server and its keyframe interval"},
    [YK_CAUSE_UNTRUSTED] = {YK_FAULT_SERVER_ERROR,
                            .cause = "the TLS certificate is untrusted or expired",
                            "check this host's date and the CA"},
    [YK_CAUSE_WRONG_NAME] = {YK_FAULT_SERVER_ERROR,
                             .cause = "the TLS certificate does not match the host name",
                             "use a name that it lists"},
    [YK_CAUSE_OTHER_CERTIFICATE] = {YK_FAULT_SERVER_ERROR,
                                    .cause = "the TLS certificate is not the trusted one",
                                    "find out why it has changed"},
    [YK_CAUSE_TLS] = {YK_FAULT_SERVER_ERROR, .cause = "the TLS connection failed",
                      "check that this port uses TLS"},
    [YK_CAUSE_TLS_LIBRARY] = {YK_FAULT_INPUT_FAILED, .cause = "cannot check the TLS certificate",
                              "install FFmpeg libraries that use GnuTLS, such as Debian's"},
    [YK_CAUSE_DIGEST_SHA256] = {YK_FAULT_LOGIN_REFUSED,
                                .cause =
                                    "the server asks for a SHA-256 digest, which is not supported",
                                USE_MD5},
    [YK_CAUSE_DIGEST_SHA512] = {YK_FAULT_LOGIN_REFUSED,
                                .cause =
                                    "the server asks for a SHA-512 digest, which is not supported",
                                USE_MD5},
    [YK_CAUSE_DIGEST_OTHER] =
        {YK_FAULT_LOGIN_REFUSED,
         .cause = "the server asks for an unknown kind of digest, which is not supported", USE_MD5},
    [YK_CAUSE_LOGIN_METHOD] =
        {YK_FAULT_LOGIN_REFUSED,
         .cause =
             "the server asks for a login method that is not supported, such as Bearer or NTLM",
         "enable Basic or MD5 Digest authentication"},
    [YK_CAUSE_RTMP_LOGIN] = {YK_FAULT_LOGIN_REFUSED,
                             .cause = "wrong or missing user name or password",
                             "correct the login in the URL", "correct the login"},
    [YK_CAUSE_RTMP_SILENT] = {YK_FAULT_SERVER_STALLED,
                              .cause = "the server sends nothing for this stream",
                              "check the stream key, and that the sender is publishing"},
    [YK_CAUSE_RTMP_REJECTED] = {YK_FAULT_SERVER_ERROR,
                                .cause = "the server refused to play the stream",
                                "check the application and the stream key in the URL"},
    [YK_CAUSE_PASSPHRASE] = {YK_FAULT_LOGIN_REFUSED, .cause = "wrong SRT passphrase",
                             "use the same passphrase on both ends"},
    [YK_CAUSE_PASSPHRASE_LENGTH] = {YK_FAULT_LOGIN_REFUSED, .cause = "invalid SRT passphrase",
                                    "use 10 to 79 characters, and write & as %26"},
    [YK_CAUSE_ENCRYPTION] = {YK_FAULT_LOGIN_REFUSED, .cause = "only one end has an SRT passphrase",
                             "use the same passphrase on both ends"},
    [YK_CAUSE_REJECTED] = {YK_FAULT_SERVER_ERROR, .cause = "the server rejected the connection",
                           "check the stream ID and the server's connection limit"},
    [YK_CAUSE_FORBIDDEN_URL] =
        {YK_FAULT_SERVER_ERROR,
         .cause = "the server refers to a local file or a protocol that is not allowed",
         "correct its playlist or redirect"},
    [YK_CAUSE_FORMAT] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                         .cause = "the response is not a supported stream",
                         "check that the URL names the stream itself"},
    [YK_CAUSE_NOT_RTSP] = {YK_FAULT_SERVER_ERROR, .cause = "this port answers in HTTP, not RTSP",
                           "use the RTSP port, usually 554"},
    [YK_CAUSE_WEB_PAGE] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                           .cause = "this is a web page, such as a player or a login form",
                           USE_STREAM},
    [YK_CAUSE_DATA] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                       .cause = "the response is JSON or XML data, not video",
                       "check the path and the login in the URL"},
    [YK_CAUSE_PDF] = {YK_FAULT_UNSUPPORTED_PAYLOAD, .cause = "PDF is not supported",
                      "export the page as PNG or JPEG"},
    [YK_CAUSE_DASH] = {YK_FAULT_UNSUPPORTED_PAYLOAD, .cause = "MPEG-DASH is not supported",
                       USE_STREAM},
    [YK_CAUSE_SMOOTH_STREAMING] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                                   .cause = "Smooth Streaming is not supported", USE_STREAM},
    [YK_CAUSE_WEBRTC] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                         .cause = "WebRTC (WHEP, WHIP) is not supported", USE_STREAM},
    [YK_CAUSE_SDP] = {YK_FAULT_UNSUPPORTED_PAYLOAD, .cause = "SDP files are not supported",
                      USE_STREAM},
    [YK_CAUSE_IMAGE_FORMAT] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                               .cause = "GIF, TIFF and SVG images are not supported from a URL",
                               "use JPEG, PNG, WebP or BMP"},
    [YK_CAUSE_CHANNEL_LIST] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                               .cause = "this playlist is a list of several channels",
                               "open it in a text editor and use the address of one channel"},
    [YK_CAUSE_EMPTY_LIST] = {YK_FAULT_EMPTY_STREAM, .cause = "this playlist is empty",
                             "check the server's channels"},
    [YK_CAUSE_NESTED_LIST] = {YK_FAULT_SERVER_ERROR,
                              .cause = "this playlist leads only to more playlists",
                              "use the address of the stream itself"},
    [YK_CAUSE_MULTICAST_ENTRY] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                                  .cause = "this playlist names a UDP or RTP stream",
                                  "add that address with yoke add source --stream",
                                  "use the channel's HLS, RTSP, RTMP or SRT address"},
    [YK_CAUSE_FORBIDDEN_ENTRY] =
        {YK_FAULT_SERVER_ERROR,
         .cause = "this playlist names a local file or a protocol that is not allowed",
         "its entry must be a valid HTTP, RTSP or RTMP URL"},
    [YK_CAUSE_NEEDS_RANGES] = {YK_FAULT_SERVER_ERROR,
                               .cause =
                                   "this MP4 file needs range requests, which the server lacks",
                               "enable them, or remux it with -movflags faststart",
                               "upload the file instead"},
    [YK_CAUSE_BAD_SEGMENT] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                              .cause = "the playlist's segments are damaged or cannot be decrypted",
                              "check the server (DRM is not supported)"},
    [YK_CAUSE_OVERSIZED] = {YK_FAULT_SERVER_ERROR,
                            .cause = "a playlist, image or frame exceeds the memory limit",
                            "check the server"},
    [YK_CAUSE_EMPTY] = {YK_FAULT_EMPTY_STREAM, .cause = "the stream is empty",
                        "check the server's input"},
    [YK_CAUSE_NO_VIDEO] = {YK_FAULT_NO_VIDEO, .cause = "the stream has no video",
                           "check the URL and the program"},
    [YK_CAUSE_SILENT_VIDEO] = {YK_FAULT_NO_VIDEO, .cause = "no video arrives on the video track",
                               "check the server's input, and that the channel is not scrambled"},
    [YK_CAUSE_SCRAMBLED] = {YK_FAULT_SCRAMBLED, .cause = "the video is scrambled",
                            "descramble it at the sender"},
    [YK_CAUSE_DRM] = {YK_FAULT_ENCRYPTED,
                      .cause = "the video is encrypted (DRM), or its key is wrong",
                      "ask the provider for an unencrypted stream, or HLS with AES-128"},
    [YK_CAUSE_ENCRYPTED_AUDIO] = {YK_FAULT_AUDIO_INPUT_FAILED,
                                  .cause = "the audio is encrypted or scrambled",
                                  "use an unencrypted stream"},
    [YK_CAUSE_DAMAGED] = {YK_FAULT_PICTURE_DAMAGED,
                          .cause = "the video is damaged and the picture garbled",
                          "check the sender and the network, and that the stream is not encrypted"},
    [YK_CAUSE_SLOW_INPUT] = {YK_FAULT_INPUT_TOO_SLOW,
                             .cause = "the stream arrives too slowly, so the picture pauses",
                             "check the connection, or lower the stream's bit rate"},
    [YK_CAUSE_TRICKLE] = {YK_FAULT_SERVER_STALLED, .cause = "the stream arrives too slowly to play",
                          "check the connection, or lower the stream's bit rate"},
    [YK_CAUSE_LOWER_VARIANT] =
        {YK_FAULT_REDUCED_QUALITY,
         .cause = "playing a lower variant, because the connection is too slow for the best one",
         "check the connection"},
    [YK_CAUSE_NEW_MAP] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                          .cause = "the playlist changes its initialization segment (EXT-X-MAP)",
                          "use a stream with a single one, or with TS segments"},
    [YK_CAUSE_NO_KEYFRAME] = {YK_FAULT_UNSUPPORTED_PAYLOAD,
                              .cause = "the video has no usable keyframe",
                              "set the sender's keyframe interval to 1 or 2 s"},
    [YK_CAUSE_UNDECODABLE] = {YK_FAULT_UNSUPPORTED_PAYLOAD, .cause = "cannot decode the video",
                              "set the sender to H.264 or HEVC"},
    [YK_CAUSE_TOO_LARGE] = {YK_FAULT_PICTURE_TOO_LARGE,
                            .cause = "the video exceeds the limit of " AV_STRINGIFY(
                                YK_VIDEO_MEGAPIXELS_MAX) " megapixels",
                            "lower the sender's resolution"},
    [YK_CAUSE_TOO_SLOW] = {YK_FAULT_SOURCE_TOO_SLOW, .cause = "cannot transcode in real time",
                           "use a smaller stream, or H.264 or HEVC without a size or rate setting"},
    [YK_CAUSE_BAD_AUDIO] = {YK_FAULT_AUDIO_INPUT_FAILED, .cause = "cannot decode the audio",
                            "set the sender to AAC or G.711"},
};

bool yk_cause_fail(struct yk_failure *failure, const char *url, enum yk_network_cause cause)
{
    assert(causes[cause].cause != NULL);
    yk_fail_as(failure, YK_URL_REDACTED(url), &causes[cause]);
    if (cause == YK_CAUSE_UNTRUSTED || cause == YK_CAUSE_WRONG_NAME ||
        cause == YK_CAUSE_OTHER_CERTIFICATE) {
        memcpy(failure->certificate, yk_clues.certificate, sizeof failure->certificate);
        failure->box_remedy =
            "check the address, and trust the certificate only if the device is yours";
    }
    return false;
}

void yk_cause_report(enum yk_concern concern, const char *url, enum yk_network_cause cause)
{
    struct yk_failure problem;

    if (cause != YK_CAUSE_NONE) {
        yk_cause_fail(&problem, url, cause);
    }
    yk_status_set(concern, cause != YK_CAUSE_NONE ? &problem : NULL);
}

bool yk_cause_fail_status(struct yk_failure *failure, const char *url, int status, bool is_segment)
{
    const char *cause = "request failed", *remedy = "check the URL and the server's log";

    if (status == 401 && yk_clues.challenge != YK_CAUSE_NONE) {
        return yk_cause_fail(failure, url, yk_clues.challenge);
    }
    if (yk_clues.has_played && !is_segment &&
        (status == 404 || status == 410 || status == 454 || status / 100 == 5)) {
        return yk_fail(failure, causes[YK_CAUSE_GONE].fault, causes[YK_CAUSE_GONE].remedy,
                       "%s: status %d: %s", YK_URL_REDACTED(url), status,
                       causes[YK_CAUSE_GONE].cause);
    }
    if (status == 401) {
        cause = "wrong or missing user name or password";
        remedy = "correct the login in the URL";
    } else if (status == 403) {
        cause = "access denied";
        remedy = "check the password or token, and the account's permissions";
    } else if (status == 404 || status == 410) {
        cause = "not found";
        remedy = is_segment ? "check the server" : "check the path in the URL";
    } else if (status == 503) {
        cause = "the server or tuner is busy or unavailable";
        remedy = "check that it has started, and that other viewers leave it a free connection";
    } else if (status == 429) {
        cause = "too many requests";
        remedy = "yoke waits up to 10 minutes between attempts; restart the source to try now";
    }
    yk_fail(failure,
            status == 401 || status == 403 ? YK_FAULT_LOGIN_REFUSED : YK_FAULT_SERVER_ERROR, remedy,
            "%s: %s%s (status %d)", YK_URL_REDACTED(url), is_segment ? "playlist entry: " : "",
            cause, status);
    failure->box_remedy = status == 401 ? "correct the login" : NULL;
    return false;
}

bool yk_cause_fail_error(struct yk_failure *failure, const char *url, int libav_error)
{
    return yk_fail(failure, YK_FAULT_INPUT_FAILED, "check the URL and its options", "%s: %s",
                   YK_URL_REDACTED(url), av_err2str(libav_error));
}
