#include "encoder/network/network_upstream.h"
#include "encoder/network/network_audio.h"

#include <assert.h>
#include <libavutil/avstring.h>
#include <libavutil/parseutils.h>
#include <libavutil/time.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/url.h"
#include "encoder/network/network_clues.h"
#include "encoder/network/network_document.h"
#include "encoder/network/network_options.h"
#include "encoder/network/network_retune.h"
#include "encoder/network/network_tls.h"
#include "media/sandbox.h"

#define CONNECT_US 3500000
#define TRICKLE_US 1500000
#define MEASURE_PERIOD_US 50000
#define GROWTH_MAX (128 << 20)    /* bytes that the process may grow by without getting a packet */
#define TIME_MAX (INT64_MAX / 64) /* keeps sums of timestamps from overflowing */
#define UNTIMED_FRAME_US 40000
#define REFUSALS_MAX 6  /* in a row; the HLS demuxer would try every segment at once */
#define PLAYLISTS_MAX 3 /* that lead to each other */

#define UNTIMED_FORMATS "mpjpeg,mjpeg,jpeg_pipe,h264,hevc"

static bool has_scheme(const char *url, const char *scheme)
{
    return av_strstart(url, scheme, NULL) != 0;
}

bool yk_upstream_is_listener(const char *url)
{
    const char *query = strchr(url, '?');
    char mode[16];

    if (has_scheme(url, "srt:") && query != NULL &&
        av_find_info_tag(mode, sizeof mode, "mode", query)) {
        return strcmp(mode, "listener") == 0;
    }
    return has_scheme(url, "srt://:") || has_scheme(url, "srt://0.0.0.0:");
}

/* ---- limits */

static long resident_pages(void)
{
    FILE *file = fopen("/proc/self/statm", "re");
    char line[128] = "";

    if (file != NULL) {
        (void)!fgets(line, sizeof line, file);
        fclose(file);
    }
    return strtol(line + strcspn(line, " "), NULL, 10);
}

/* libavformat limits neither the length of a playlist nor the size of a frame. */
static bool is_growing(struct yk_upstream *input, int64_t now)
{
    long pages;

    if (now < FFMAX(input->read_at, input->measured_at) + MEASURE_PERIOD_US) {
        return false;
    }
    pages = resident_pages();
    if (input->measured_at <= input->read_at) {
        input->resident_pages = pages;
    }
    input->measured_at = now;
    return pages - input->resident_pages > GROWTH_MAX / sysconf(_SC_PAGESIZE);
}

static int should_abort(void *context)
{
    struct yk_upstream *input = context;
    int64_t now = av_gettime_relative();

    if (input->aborted != YK_CAUSE_NONE) {
        return true;
    }
    yk_tap_sample(&input->tap);
    if (!yk_clues.is_connecting) {
        input->connect_by = INT64_MAX;
    } else if (input->connect_by == INT64_MAX) {
        input->connect_by = now + CONNECT_US;
    }
    if (yk_retune_must_abort()) {
        input->aborted = YK_CAUSE_STALLED;
        return true;
    }
    if (!input->is_connected && input->is_listener) {
        input->aborted = yk_clues.cause; /* to report a rejected caller */
    } else if (yk_tap_has_drm(&input->tap)) {
        input->aborted = YK_CAUSE_DRM;
    } else if (yk_clues.has_new_map) {
        input->aborted = YK_CAUSE_NEW_MAP;
    } else if (yk_clues.reply == YK_REPLY_HTTP) {
        input->aborted = YK_CAUSE_NOT_RTSP;
    } else if (yk_clues.requested_at != 0 &&
               (yk_clues.refusals >= REFUSALS_MAX || yk_clues.retry_at > input->deadline)) {
        input->aborted = YK_CAUSE_STATUS;
    } else if (now > input->connect_by) {
        input->aborted = YK_CAUSE_NO_ANSWER;
    } else if (now > input->deadline) {
        input->aborted = YK_CAUSE_STALLED;
    } else if (is_growing(input, now)) {
        input->aborted = YK_CAUSE_OVERSIZED;
    }
    return input->aborted != YK_CAUSE_NONE;
}

/* If opening fails, libavformat closes the main input without notice, so it is not watched yet. */
static void tap_url(struct yk_upstream *input, AVIOContext *io, const char *url)
{
    if (io != input->format->pb) {
        yk_tap_add(&input->tap, io);
    }
    if (input->format->pb != NULL && has_scheme(url, "http")) {
        yk_tap_peek(&input->tap, input->format->pb);
    }
}

/* The HLS demuxer does not pass tls_verify on to playlists, segments and keys. */
static int open_url(AVFormatContext *format, AVIOContext **io, const char *url, int flags,
                    AVDictionary **options)
{
    struct yk_upstream *input = format->opaque;
    AVDictionary *own = NULL;
    int result;

    while (yk_clues.requested_at != 0 && av_gettime_relative() < yk_clues.retry_at) {
        if (should_abort(input)) {
            return AVERROR_EXIT;
        }
        av_usleep(MEASURE_PERIOD_US); /* the queue plays on */
    }
    options = options != NULL ? options : &own;
    result = yk_tls_set_options(options);
    if (result >= 0) {
        result = input->open_url(format, io, url, flags, options);
    }
    av_dict_free(&own);
    input->open_count++;
    input->open_error = result;
    if (result == AVERROR_HTTP_UNAUTHORIZED) { /* see cause_of_error */
        yk_clues_note_status(401);
    }
    if (result >= 0 && !input->is_connected) {
        input->is_connected = true;
        input->deadline = av_gettime_relative() + YK_UPSTREAM_START_US;
        if (avio_size(*io) == 0) {
            yk_clues.cause = YK_CAUSE_EMPTY; /* probing will only report an unknown format */
        }
    }
    if (result >= 0) {
        tap_url(input, *io, url);
    }
    return result;
}

static int close_url(AVFormatContext *format, AVIOContext *io)
{
    struct yk_upstream *input = format->opaque;

    yk_tap_remove(&input->tap, io);
    return input->close_url(format, io);
}

/* ---- opening */

static void reset(struct yk_upstream *input, const char *url)
{
    assert(url != input->url);
    *input = (struct yk_upstream){.deadline = av_gettime_relative() + YK_UPSTREAM_START_US,
                                  .connect_by = INT64_MAX,
                                  .is_listener = yk_upstream_is_listener(url),
                                  .error = AVERROR(ENOMEM)};
    av_strlcpy(input->url, url, sizeof input->url);
    yk_clues_reset();
    if (!yk_tls_expect(url)) {
        input->aborted = YK_CAUSE_TLS_LIBRARY;
    }
}

static bool try_open(struct yk_upstream *input, const char *url, const char *demuxer)
{
    reset(input, url);
    input->format = input->aborted == YK_CAUSE_NONE ? avformat_alloc_context() : NULL;
    if (input->format == NULL) {
        input->error = AVERROR(ENOMEM);
        return false;
    }
    input->open_url = input->format->io_open;
    input->format->io_open = open_url;
    input->close_url = input->format->io_close2;
    input->format->io_close2 = close_url;
    input->format->opaque = input;
    input->format->interrupt_callback = (AVIOInterruptCB){should_abort, input};
    input->error = yk_upstream_open_format(input, demuxer);
    return input->error >= 0;
}

static bool open_stream(struct yk_upstream *input, const char *url)
{
    return try_open(input, url, NULL) ||
           (yk_clues.needs_fallback && yk_clues.retry_at == 0 && !has_scheme(url, "rtsps:") &&
            try_open(input, url, has_scheme(url, "rtsp:") ? "rtsp" : "hls"));
}

static bool is_format(const struct yk_upstream *input, const char *names)
{
    return input->snapshots == NULL && av_match_list(input->format->iformat->name, names, ',') > 0;
}

/* True if libavformat has failed or guessed, or has found JPEG data, which may be a single image. */
static bool may_be_document(const struct yk_upstream *input)
{
    if (!has_scheme(input->url, "http")) {
        return false;
    }
    if (input->error >= 0) {
        return is_format(input, "mjpeg,jpeg_pipe") ||
               (!is_format(input, "hls") && input->format->probe_score <= AVPROBE_SCORE_RETRY);
    }
    return input->open_count <= 1 && input->aborted == YK_CAUSE_NONE &&
           (yk_clues.cause == YK_CAUSE_FORMAT ||
            (yk_clues.cause == YK_CAUSE_NONE && input->is_connected));
}

/* Fetches the URL once more to see what it is. True if it is a playlist, whose entry then replaces
 * `url`. Otherwise input->error is the result. */
static bool open_document(struct yk_upstream *input, char url[YK_URL_MAX],
                          const struct yk_encoder_settings *settings)
{
    bool was_opened = input->error >= 0, is_playlist = false;
    struct yk_network_download download;

    yk_upstream_close(input);
    reset(input, url);
    input->error = yk_download(&download, url, &(AVIOInterruptCB){should_abort, input});
    input->is_connected = download.location[0] != '\0';
    if (input->error < 0 || download.kind == YK_DOCUMENT_UNKNOWN) {
        if (was_opened && input->is_connected) {
            (void)try_open(input, url, NULL);
        } else if (input->error >= 0) {
            input->aborted = download.content->size == 0 ? YK_CAUSE_EMPTY : YK_CAUSE_FORMAT;
        }
    } else if (yk_document_demuxer(&download) != NULL) {
        (void)try_open(input, url, yk_document_demuxer(&download));
    } else if (yk_download_image_codec(&download) != AV_CODEC_ID_NONE && download.is_complete) {
        input->format = avformat_alloc_context();
        input->snapshots = input->format == NULL
                               ? NULL
                               : yk_snapshots_open(input->format, input->url, &download, settings);
        input->error = input->snapshots == NULL ? AVERROR(ENOMEM) : 0;
    } else {
        input->aborted = yk_document_follow(url, &download);
        is_playlist = input->aborted == YK_CAUSE_NONE;
    }
    av_packet_free(&download.content);
    return is_playlist;
}

static bool open_address(struct yk_upstream *input, const struct yk_encoder_settings *settings)
{
    char url[YK_URL_MAX];

    av_strlcpy(url, settings->source, sizeof url);
    for (int i = 0; i <= PLAYLISTS_MAX; i++) {
        (void)open_stream(input, url);
        if (!may_be_document(input) || !open_document(input, url, settings)) {
            input->is_entry = i > 0;
            return input->error >= 0 && input->aborted == YK_CAUSE_NONE;
        }
    }
    input->aborted = YK_CAUSE_NESTED_LIST;
    return false;
}

static enum yk_network_delivery find_delivery(const struct yk_upstream *input)
{
    int64_t size;

    if (has_scheme(input->url, "rtmp")) {
        return YK_DELIVERY_STREAM;
    }
    if (!has_scheme(input->url, "http") || input->snapshots != NULL) {
        return YK_DELIVERY_REAL_TIME;
    }
    if (input->is_hls) {
        return input->format->duration > 0 ? YK_DELIVERY_FILE : YK_DELIVERY_SEGMENTS;
    }
    size = avio_size(input->format->pb);
    if (size > 0 && size != INT32_MAX) { /* which some live servers declare */
        return YK_DELIVERY_FILE;
    }
    return input->is_untimed ? YK_DELIVERY_REAL_TIME : YK_DELIVERY_STREAM;
}

bool yk_upstream_open(struct yk_upstream *input, const struct yk_encoder_settings *settings)
{
    if (!open_address(input, settings)) {
        return false;
    }
    input->is_connected = true;
    input->is_hls = is_format(input, "hls");
    yk_tap_add(&input->tap, input->format->pb);
    input->is_untimed = is_format(input, UNTIMED_FORMATS);
    input->lacks_dts = is_format(input, "rtsp,matroska");
    input->delivery = find_delivery(input);
    input->deadline = av_gettime_relative() + YK_UPSTREAM_START_US;
    if (!input->is_hls) {
        yk_clues.cause = YK_CAUSE_NONE;
    }
    return true;
}

void yk_upstream_close(struct yk_upstream *input)
{
    yk_tap_clear(&input->tap);
    yk_snapshots_close(&input->snapshots);
    avformat_close_input(&input->format);
}

/* ---- reading */

static int64_t microseconds(int64_t time, AVRational unit)
{
    return time == AV_NOPTS_VALUE
               ? time
               : av_clip64(av_rescale_q(time, unit, AV_TIME_BASE_Q), -TIME_MAX, TIME_MAX);
}

static int read_frame(struct yk_upstream *input, AVPacket *packet)
{
    if (input->snapshots != NULL) {
        return yk_snapshots_read(input->snapshots, packet);
    }
    yk_audio_prevent_guess(input->format);
    return should_abort(input) ? AVERROR_EXIT : av_read_frame(input->format, packet);
}

bool yk_upstream_read(struct yk_upstream *input, AVPacket *packet)
{
    int64_t start = av_gettime_relative();
    AVRational unit;

    do {
        input->error = read_frame(input, packet);
    } while (input->error == AVERROR(EAGAIN));
    input->wait += av_gettime_relative() - FFMAX(start, yk_clues.requested_at);
    if (yk_clues.has_new_map) {
        input->aborted = YK_CAUSE_NEW_MAP;
    }
    if (input->error < 0 || input->aborted != YK_CAUSE_NONE) {
        av_packet_unref(packet);
        return false;
    }
    yk_clues.cause = YK_CAUSE_NONE;
    yk_clues.has_played = true;
    yk_clues.refusals = 0;
    input->open_error = 0;
    input->read_at = av_gettime_relative();
    unit = input->format->streams[packet->stream_index]->time_base;
    packet->pts = microseconds(packet->pts, unit);
    packet->dts = microseconds(packet->dts, unit);
    packet->duration = FFMAX(microseconds(packet->duration, unit), 0);
    if (input->is_untimed) {
        packet->pts = packet->dts = input->delivery == YK_DELIVERY_FILE
                                        ? input->frame_count++ * UNTIMED_FRAME_US
                                        : input->read_at;
        packet->duration = 0;
    }
    return true;
}

bool yk_upstream_is_finished(const struct yk_upstream *input)
{
    return (input->delivery == YK_DELIVERY_FILE || input->snapshots != NULL) &&
           input->error == AVERROR_EOF && input->aborted == YK_CAUSE_NONE;
}

bool yk_upstream_is_trickling(const struct yk_upstream *input)
{
    return input->aborted == YK_CAUSE_STALLED &&
           (input->is_hls || input->delivery == YK_DELIVERY_FILE) &&
           input->tap.data_at > input->deadline - TRICKLE_US;
}

/* ---- failures */

/* True if the demuxer had to read past the frames to reach the index, and cannot return. */
static bool needs_ranges(const struct yk_upstream *input)
{
    return input->format != NULL && is_format(input, "mov") && has_scheme(input->url, "http") &&
           input->format->pb->seekable == 0 && input->read_at == 0;
}

static enum yk_network_cause cause_of_error(const struct yk_upstream *input, int error)
{
    if (!input->is_connected && input->is_listener) {
        return error == AVERROR(EINVAL) ? YK_CAUSE_NONE : YK_CAUSE_PORT_IN_USE;
    }
    if (!input->is_connected && error == AVERROR(EIO) && has_scheme(input->url, "srt:")) {
        return YK_CAUSE_NO_ANSWER;
    }
    if (!input->is_connected && error == AVERROR(EIO) &&
        av_strnstr(input->url, "ps://", sizeof "rtsps://") != NULL) {
        return YK_CAUSE_TLS;
    }
    if (error == AVERROR_INVALIDDATA && has_scheme(input->url, "rtsp") &&
        yk_clues.reply == YK_REPLY_NONE) {
        return YK_CAUSE_CLOSED;
    }
    switch (error) {
    case AVERROR(ECONNREFUSED):
        return YK_CAUSE_REFUSED;
    case AVERROR(EHOSTUNREACH):
    case AVERROR(ENETUNREACH):
        return YK_CAUSE_NO_ROUTE;
    case AVERROR(ETIMEDOUT):
        return input->is_connected ? YK_CAUSE_STALLED : YK_CAUSE_NO_ANSWER;
    case AVERROR_EOF:
    case AVERROR_UNKNOWN:
    case AVERROR(EIO):
    case AVERROR(EPIPE):
    case AVERROR(ECONNRESET):
        return YK_CAUSE_CLOSED;
    case AVERROR_HTTP_UNAUTHORIZED: /* not logged if FFmpeg knows none of the login methods */
        yk_clues.status = 401;
        return YK_CAUSE_STATUS;
    case AVERROR_INVALIDDATA:
        if (needs_ranges(input)) {
            return YK_CAUSE_NEEDS_RANGES;
        }
        return input->open_count > 1 ? YK_CAUSE_BAD_SEGMENT : YK_CAUSE_FORMAT;
    default:
        return YK_CAUSE_NONE;
    }
}

/* A server that is stopping or starting may cut any answer short. */
static bool is_gone(const struct yk_upstream *input, enum yk_network_cause cause)
{
    return yk_clues.has_played && input->read_at == 0 &&
           (cause == YK_CAUSE_FORMAT || cause == YK_CAUSE_TLS || cause == YK_CAUSE_EMPTY ||
            cause == YK_CAUSE_RTMP_REJECTED);
}

void yk_upstream_explain(const struct yk_upstream *input, enum yk_network_cause finding,
                         struct yk_failure *failure)
{
    int error = input->open_error < 0 ? input->open_error : input->error;
    enum yk_network_cause cause = yk_tap_has_drm(&input->tap) ? YK_CAUSE_DRM : yk_clues.cause;

    if (cause == YK_CAUSE_NONE) {
        cause = input->aborted != YK_CAUSE_NONE ? input->aborted : cause_of_error(input, error);
    }
    if (cause == YK_CAUSE_STALLED || cause == YK_CAUSE_CLOSED) {
        if (finding != YK_CAUSE_NONE) {
            cause = finding;
        } else if (yk_upstream_is_trickling(input)) {
            cause = YK_CAUSE_TRICKLE;
        } else if (input->is_listener) {
            cause = YK_CAUSE_NO_CALLER;
        } else if (cause == YK_CAUSE_STALLED && has_scheme(input->url, "rtmp")) {
            cause = YK_CAUSE_RTMP_SILENT;
        }
    }
    if (is_gone(input, cause)) {
        cause = YK_CAUSE_GONE;
    } else if (!yk_clues.has_played && yk_document_is_webrtc(input->url, cause)) {
        cause = YK_CAUSE_WEBRTC;
    } else if (!yk_clues.has_played && cause == YK_CAUSE_CLOSED) {
        cause = YK_CAUSE_CLOSED_AT_START;
    }
    if (cause == YK_CAUSE_NONE) {
        yk_cause_fail_error(failure, input->url, error);
    } else if (cause == YK_CAUSE_STATUS) {
        yk_cause_fail_status(failure, input->url, yk_clues.status,
                             input->open_count > 1 || (input->is_entry && !yk_clues.has_played));
    } else {
        yk_cause_fail(failure, input->url, cause);
    }
    failure->needs_restart =
        failure->fault == YK_FAULT_SERVER_UNREACHABLE && yk_sandbox_resolver_is_stale();
}
