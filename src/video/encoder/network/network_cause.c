#include "encoder/network/network_cause.h"

#include <assert.h>
#include <dlfcn.h>
#include <libavutil/avstring.h>
#include <libavutil/crc.h>
#include <libavutil/time.h>
#include <srt/srt.h>
#include <string.h>

#include "base/retry.h"
#include "encoder/compat.h"
#include "encoder/decoder.h"
#include "media/url.h"

struct yk_clues yk_clues;

/* ---- logs */

struct clue {
    const char *text; /* NULL ends a table */
    enum yk_network_cause cause;
};

static const struct clue libav_clues[] = {
    {"Failed to resolve hostname", YK_CAUSE_UNKNOWN_HOST},
    {"Peer certificate failed verification", YK_CAUSE_UNTRUSTED},
    {"Unable to verify peer certificate", YK_CAUSE_UNTRUSTED},
    {"does not match hostname", YK_CAUSE_WRONG_NAME},
    {"Protocol '%s' not on whitelist", YK_CAUSE_FORBIDDEN_URL},
    {"is not a common multimedia extension", YK_CAUSE_FORBIDDEN_URL},
    {"Format not on whitelist", YK_CAUSE_FORMAT},
    {"Empty playlist", YK_CAUSE_EMPTY},
    {"No credentials set", YK_CAUSE_RTMP_LOGIN},
    {"Incorrect username", YK_CAUSE_RTMP_LOGIN},
    {"Authentication failed", YK_CAUSE_RTMP_LOGIN},
    {NULL, YK_CAUSE_NONE},
};

static const struct clue srt_clues[] = {
    {"BADSECRET", YK_CAUSE_PASSPHRASE},
    {"Incorrect passphrase", YK_CAUSE_PASSPHRASE},
    {"UNSECURE", YK_CAUSE_ENCRYPTION},
    {"Password required or unexpected", YK_CAUSE_ENCRYPTION},
    {"REJECT reported", YK_CAUSE_REJECTED},
    {NULL, YK_CAUSE_NONE},
};

static void match(const struct clue *clues, const char *text)
{
    for (; clues->text != NULL && yk_clues.cause == YK_CAUSE_NONE; clues++) {
        if (strstr(text, clues->text) != NULL) {
            yk_clues.cause = clues->cause;
        }
    }
}

static void set_status(int status)
{
    yk_clues.refusals += status == 401 || status == 403 || status == 429;
    yk_clues.status = status;
    yk_clues.cause = YK_CAUSE_STATUS;
}

/* The MP4 demuxer ignores all but the first EXT-X-MAP. Each reload of a live playlist fetches the
 * map again, possibly with a new token in the query. */
static void watch_maps(const char *format, va_list arguments)
{
    static uint32_t location;
    static unsigned playlist;

    if (av_strstart(format, "HLS request for url '%s', offset %" PRId64 ", playlist %d", NULL)) {
        const char *url = va_arg(arguments, const char *);
        uint32_t offset = (uint32_t)va_arg(arguments, int64_t);

        location = av_crc(av_crc_get_table(AV_CRC_32_IEEE), offset, (const uint8_t *)url,
                          strcspn(url, "?"));
        playlist = (unsigned)va_arg(arguments, int);
        if (yk_clues.requested_at == 0) { /* a variant that has failed must not stop the others */
            yk_clues.retry_at = 0;
            yk_clues.refusals = 0;
        }
        yk_clues.requested_at = av_gettime_relative();
    } else if (av_strstart(format, "Downloading an initialization section", NULL) &&
               playlist < FF_ARRAY_ELEMS(yk_clues.maps)) {
        yk_clues.has_new_map |= yk_clues.maps[playlist] != 0 && yk_clues.maps[playlist] != location;
        yk_clues.maps[playlist] = location;
    }
}

/* FFmpeg answers the last Digest challenge, or else a Basic one. */
static void read_challenge(const char *header)
{
    const char *method, *algorithm;

    if (!av_stristart(header, "WWW-Authenticate:", &method)) {
        return;
    }
    method += strspn(method, " \t");
    algorithm = av_stristr(method, "algorithm=");
    algorithm = algorithm != NULL ? algorithm + strlen("algorithm=") : "MD5";
    algorithm += *algorithm == '"';
    if (av_stristart(method, "Digest ", NULL)) {
        yk_clues.challenge = av_strstart(algorithm, "MD5", NULL)        ? YK_CAUSE_NONE
                             : av_stristart(algorithm, "SHA-256", NULL) ? YK_CAUSE_DIGEST_SHA256
                             : av_stristart(algorithm, "SHA-512", NULL) ? YK_CAUSE_DIGEST_SHA512
                                                                        : YK_CAUSE_DIGEST_OTHER;
        yk_clues.has_challenge = true;
    } else if (!yk_clues.has_challenge) {
        yk_clues.has_challenge = av_stristart(method, "Basic ", NULL) != 0;
        yk_clues.challenge = yk_clues.has_challenge ? YK_CAUSE_NONE : YK_CAUSE_LOGIN_METHOD;
    }
}

static void read_retry_after(const char *line)
{
    static _Thread_local long status;

    if (av_strstart(line, "HTTP/", NULL) || av_strstart(line, "RTSP/", NULL)) {
        status = strtol(line + strcspn(line, " "), NULL, 10);
    } else if (yk_retry_after_applies(status) && av_stristart(line, "Retry-After:", &line)) {
        yk_clues.retry_at = av_gettime_relative() + 1000 * yk_retry_after(line);
    }
}

static void read_skipped_headers(void *context)
{
    char text[8192], *rest = text;

    yk_http_unread(context, text, sizeof text);
    while (rest != NULL && strcspn(rest, "\r\n") > 0) {
        read_retry_after(strsep(&rest, "\n"));
    }
}

/* The RTSP demuxer reports a closed connection as invalid data, and ignores an HTTP response. */
static void watch_headers(const char *format, va_list arguments)
{
    if (strcmp(format, "header='%s'\n") == 0) {
        const char *header = va_arg(arguments, const char *);

        read_challenge(header);
        read_retry_after(header);
        if (av_stristart(header, "X-HDHomeRun-Error:", &header)) {
            yk_clues.hdhomerun_error = (int)strtol(header, NULL, 10);
        }
    } else if (strcmp(format, "Sending:\n%s--\n") == 0) {
        yk_clues.reply = YK_REPLY_NONE;
    } else if (strcmp(format, "line='%s'\n") == 0) {
        const char *line = va_arg(arguments, const char *);

        if (yk_clues.reply == YK_REPLY_NONE) {
            yk_clues.reply = av_strstart(line, "HTTP/", NULL) ? YK_REPLY_HTTP : YK_REPLY_OTHER;
        }
        read_challenge(line);
        read_retry_after(line);
    }
}

/* Matches format strings, which a server cannot influence. */
static void read_libav_log(void *context, int level, const char *format, va_list arguments)
{
    watch_maps(format, arguments);
    if (level > AV_LOG_VERBOSE) {
        watch_headers(format, arguments);
        return;
    }
    if (av_strstart(format, "Starting connection attempt", NULL)) {
        yk_clues.is_connecting = true;
    } else if (av_strstart(format, "Successfully connected", NULL) ||
               av_strstart(format, "Connection to %s failed", NULL)) {
        yk_clues.is_connecting = false;
    } else if (av_strstart(format, "HTTP error %d", NULL)) {
        set_status(va_arg(arguments, int));
        read_skipped_headers(context);
    } else if (av_strstart(format, "method %s failed: %d", NULL)) {
        yk_clues.needs_fallback = strcmp(va_arg(arguments, const char *), "SETUP") == 0;
        set_status(va_arg(arguments, int));
    } else if (av_strstart(format, "Nonmatching transport", NULL) ||
               av_strstart(format, "Not detecting m3u8/hls", NULL)) {
        yk_clues.needs_fallback = true;
    } else if (av_strstart(format, "Server error: %s", NULL)) {
        if (level <= AV_LOG_ERROR && yk_clues.cause == YK_CAUSE_NONE) {
            yk_clues.cause = YK_CAUSE_RTMP_REJECTED;
        }
    } else if (av_strstart(format, "Picture size %u", NULL)) {
        yk_clues.has_oversized_frames = va_arg(arguments, unsigned) > 0;
    } else {
        match(libav_clues, format);
    }
}

static void read_srt_log(void *context, int level, const char *file, int line, const char *area,
                         const char *message)
{
    (void)context, (void)level, (void)file, (void)line, (void)area;
    match(srt_clues, message);
}

void yk_clues_collect(void)
{
    __typeof__(&srt_setloghandler) set_srt_handler;

    av_log_set_callback(read_libav_log);
    /* Use the libsrt that FFmpeg has loaded. Linking could add a second one, for another TLS
     * library. */
    *(void **)&set_srt_handler = dlsym(RTLD_DEFAULT, "srt_setloghandler");
    if (set_srt_handler != NULL) {
        set_srt_handler(NULL, read_srt_log);
    }
}

void yk_clues_reset(void)
{
    yk_clues.cause = yk_clues.challenge = YK_CAUSE_NONE;
    yk_clues.is_connecting = yk_clues.needs_fallback = yk_clues.has_challenge = false;
    yk_clues.reply = YK_REPLY_NONE;
    yk_clues.has_new_map = false;
    yk_clues.hdhomerun_error = 0;
    yk_clues.refusals = 0;
    yk_clues.retry_at = yk_clues.requested_at = 0;
    memset(yk_clues.maps, 0, sizeof yk_clues.maps);
}

/* ---- messages */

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
