#include "encoder/network/network_clues.h"

#include <dlfcn.h>
#include <libavutil/avstring.h>
#include <libavutil/crc.h>
#include <libavutil/time.h>
#include <srt/srt.h>
#include <string.h>

#include "base/retry.h"
#include "encoder/compat.h"

struct yk_clues yk_clues;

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

void yk_clues_note_status(int status)
{
    yk_clues.refusals += status == 401 || status == 403 || status == 429;
    yk_clues.status = status;
}

static void set_status(int status)
{
    yk_clues_note_status(status);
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
