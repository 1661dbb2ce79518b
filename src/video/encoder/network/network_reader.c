#include "encoder/network/network_reader.h"

#include <libavutil/time.h>
#include <pthread.h>
#include <stdlib.h>

#include "base/retry.h"
#include "encoder/network/network_audio.h"
#include "encoder/network/network_clues.h"
#include "encoder/network/network_feed.h"
#include "encoder/network/network_retune.h"
#include "encoder/network/network_select.h"

#define SECOND INT64_C(1000000)
#define RETRY_US (SECOND / 2)
#define REJECTED_RETRY_US (3 * SECOND) /* when trying again will probably not help */
#define FIRST_REPORT_US (4 * SECOND)
#define STALL_US (5 * SECOND / 2)
#define KEYFRAME_US (20 * SECOND)
#define PACKETS_WITHOUT_VIDEO 40   /* show that a connection is alive */
#define BYTES_WITHOUT_VIDEO 500000 /* likewise */
#define NO_VIDEO_PACKETS 5000      /* in which every program has sent its table */
/* The MP4 demuxer indexes every packet, so a live connection is replaced after this many. */
#define INDEXED_PACKETS_MAX 1000000

/* The first packets are held until the tracks are chosen, but within these limits. */
#define HOLD_US SECOND
#define HOLD_FRAMES 30
#define HOLD_PACKETS 2048
#define HOLD_BYTES (16 << 20)

struct connection {
    struct yk_upstream input;
    struct yk_selection selection;
    AVPacket *held[HOLD_PACKETS];
    int held_count, held_frames;
    int64_t held_bytes;
    int64_t first_packet_at;
    int64_t frame_at, queued_at; /* when a frame last arrived, and was last queued */
    int64_t frame_gap;           /* the longest recent one */
    int64_t packets, packets_since_frame, frames, queued_frames;
    enum yk_network_cause verdict; /* ends the connection */
    bool must_switch;              /* to another variant */
};

struct reader {
    struct yk_encoder_settings settings; /* a retune changes the source */
    struct yk_network_feed feed;
    struct connection connection;
    struct yk_retry retry; /* since it last played */
    AVPacket *packet;
};

/* ---- packets */

/* Only video extends the deadline. A source with a low frame rate gets more time. */
static void extend_deadline(struct reader *reader, int64_t now)
{
    struct connection *connection = &reader->connection;
    int64_t timeout = STALL_US;

    if (connection->input.delivery == YK_DELIVERY_REAL_TIME ||
        connection->input.delivery == YK_DELIVERY_STREAM) {
        int64_t gap = connection->frames > 1 ? now - connection->frame_at : 0;

        connection->frame_gap = FFMAX(gap, connection->frame_gap * 9 / 10);
        timeout = connection->frames < 3
                      ? YK_UPSTREAM_START_US
                      : av_clip64(3 * connection->frame_gap, STALL_US, YK_UPSTREAM_START_US);
    } else if (connection->input.delivery == YK_DELIVERY_FILE) {
        timeout = 2 * STALL_US; /* reconnecting would return to the start */
    }
    connection->frame_at = now;
    connection->input.deadline = FFMAX(now, reader->feed.ends_at) + timeout;
}

static void feed_frame(struct reader *reader, const AVStream *stream, AVPacket *packet)
{
    struct connection *connection = &reader->connection;
    enum yk_fed fed = yk_feed_video(&reader->feed, stream, packet);
    int64_t now = av_gettime_relative();

    connection->frames++;
    connection->packets_since_frame = 0;
    if (fed == YK_FED_TOO_LARGE) {
        connection->verdict = YK_CAUSE_TOO_LARGE;
    } else if (fed == YK_FED_ENCRYPTED) {
        connection->verdict = YK_CAUSE_DRM;
    } else if (fed == YK_FED_SWITCH) {
        connection->must_switch = true;
    } else if (fed != YK_FED_DROPPED) {
        connection->queued_frames += fed == YK_FED_QUEUED;
        connection->queued_at = now;
        yk_retune_played();
    } else if (now > FFMAX(connection->queued_at, connection->first_packet_at) + KEYFRAME_US) {
        connection->verdict = YK_CAUSE_NO_KEYFRAME;
    }
    extend_deadline(reader, now);
}

static const AVStream *stream_of(const struct connection *connection, const AVPacket *packet)
{
    return connection->input.format->streams[packet->stream_index];
}

static void feed_packet(struct reader *reader, AVPacket *packet)
{
    struct connection *connection = &reader->connection;
    const AVStream *stream = stream_of(connection, packet);

    connection->packets_since_frame++;
    if (stream == connection->selection.tracks[YK_TRACK_VIDEO]) {
        feed_frame(reader, stream, packet);
    } else if (stream == connection->selection.tracks[YK_TRACK_AUDIO]) {
        yk_feed_audio(&reader->feed, stream, packet);
    } else {
        yk_network_subtitles_add(&reader->feed.subtitles, &reader->feed.timeline, stream, packet);
    }
}

/* ---- choosing tracks */

/* The audio format comes first, so that the first tables are complete. Then comes the first
 * keyframe, which places the audio on the timeline. */
static void release_held(struct reader *reader)
{
    struct connection *connection = &reader->connection;
    const AVStream *const *tracks = connection->selection.tracks;
    AVPacket **held = connection->held;

    yk_select_settle(&connection->selection);
    for (int i = 0; i < connection->held_count; i++) {
        if (stream_of(connection, held[i]) == tracks[YK_TRACK_AUDIO]) {
            (void)yk_feed_probe_audio(&reader->feed, tracks[YK_TRACK_AUDIO], held[i]);
        }
    }
    for (int i = 0; i < connection->held_count && connection->queued_frames == 0; i++) {
        if (stream_of(connection, held[i]) == tracks[YK_TRACK_VIDEO]) {
            feed_packet(reader, held[i]);
            av_packet_free(&held[i]);
        }
    }
    for (int i = 0; i < connection->held_count; i++) {
        if (held[i] != NULL) {
            feed_packet(reader, held[i]);
            av_packet_free(&held[i]);
        }
    }
    connection->held_count = 0;
}

static bool is_mp4(const AVStream *stream)
{
    return stream->pts_wrap_bits == 64 && stream->codecpar->codec_tag != 0;
}

static void hold(struct reader *reader, const AVPacket *packet)
{
    struct connection *connection = &reader->connection;
    const AVStream *stream = stream_of(connection, packet);
    AVPacket *copy = av_packet_clone(packet);

    if (copy != NULL) {
        connection->held[connection->held_count++] = copy;
    }
    connection->held_bytes += packet->size;
    /* In an MP4 fragment, the audio follows all of the video. */
    connection->held_frames +=
        !is_mp4(stream) && stream == yk_select_announced(&connection->selection, YK_TRACK_VIDEO);
    if (yk_select_is_complete(&connection->selection) || connection->held_count == HOLD_PACKETS ||
        connection->held_frames >= HOLD_FRAMES || connection->held_bytes > HOLD_BYTES ||
        connection->input.read_at > connection->first_packet_at + HOLD_US) {
        release_held(reader);
    }
}

/* ---- connections */

static bool needs_renewal(const struct connection *connection, const AVPacket *packet)
{
    const AVStream *stream = stream_of(connection, packet);

    return connection->packets > INDEXED_PACKETS_MAX && connection->queued_frames > 0 &&
           is_mp4(stream) && connection->input.delivery != YK_DELIVERY_FILE &&
           stream == connection->selection.tracks[YK_TRACK_VIDEO] &&
           (packet->flags & AV_PKT_FLAG_KEY) != 0;
}

/* Does not wait long for video that is not even announced. */
static void check_for_video(struct connection *connection)
{
    if (yk_select_announced(&connection->selection, YK_TRACK_VIDEO) != NULL) {
        connection->input.deadline = connection->first_packet_at + YK_UPSTREAM_START_US;
    } else {
        connection->input.deadline =
            connection->packets > NO_VIDEO_PACKETS ? 0 : connection->first_packet_at + STALL_US;
    }
}

/* True if the connection has ended normally. */
static bool read_packets(struct reader *reader)
{
    struct connection *connection = &reader->connection;
    AVPacket *packet = reader->packet;

    while (connection->verdict == YK_CAUSE_NONE && yk_upstream_read(&connection->input, packet)) {
        if (connection->packets++ == 0) {
            connection->first_packet_at = connection->input.read_at;
        }
        if (connection->must_switch || needs_renewal(connection, packet)) {
            av_packet_unref(packet);
            return true;
        }
        yk_audio_identify(connection->input.format->streams[packet->stream_index], packet);
        yk_select_note(&connection->selection, stream_of(connection, packet));
        if (connection->selection.is_settled) {
            feed_packet(reader, packet);
        } else {
            hold(reader, packet);
        }
        av_packet_unref(packet);
        if (connection->frames == 0) {
            check_for_video(connection);
        }
    }
    if (!connection->selection.is_settled) {
        release_held(reader);
    }
    return connection->verdict == YK_CAUSE_NONE && connection->queued_frames > 0 &&
           yk_upstream_is_finished(&connection->input);
}

static bool is_scrambled(const struct connection *connection)
{
    const AVStream *video = connection->selection.tracks[YK_TRACK_VIDEO];

    video = video != NULL ? video : yk_select_announced(&connection->selection, YK_TRACK_VIDEO);
    return yk_tap_is_scrambled(&connection->input.tap, video, connection->input.is_hls);
}

/* What the packets say about a connection that has stalled or ended. */
static enum yk_network_cause find_cause(const struct connection *connection)
{
    const AVIOContext *io = connection->input.format->pb;
    bool is_finished = yk_upstream_is_finished(&connection->input);

    if (is_scrambled(connection)) {
        return YK_CAUSE_SCRAMBLED;
    }
    if (connection->frames > 0) {
        if (connection->queued_frames == 0 && is_finished) {
            return YK_CAUSE_NO_KEYFRAME;
        }
        return connection->packets_since_frame > PACKETS_WITHOUT_VIDEO &&
                       connection->input.read_at > connection->frame_at + SECOND
                   ? YK_CAUSE_SILENT_VIDEO
                   : YK_CAUSE_NONE;
    }
    if (connection->input.format->nb_streams == 0) {
        return YK_CAUSE_EMPTY;
    }
    if (yk_select_announced(&connection->selection, YK_TRACK_VIDEO) == NULL) {
        return YK_CAUSE_NO_VIDEO;
    }
    /* A damaged stream yields bytes but no packets. */
    return is_finished ||
                   (!connection->input.is_hls && io != NULL && io->pos > BYTES_WITHOUT_VIDEO) ||
                   connection->packets > PACKETS_WITHOUT_VIDEO
               ? YK_CAUSE_SILENT_VIDEO
               : YK_CAUSE_NONE;
}

/* True if the connection has ended normally. */
static bool play(struct reader *reader, struct yk_failure *failure)
{
    struct connection *connection = &reader->connection;
    const struct yk_encoder_settings *settings = &reader->settings;
    enum yk_network_cause cause;

    *connection = (struct connection){
        .selection = {.program = settings->program, .language = settings->language}};
    if (!yk_upstream_open(&connection->input, settings)) {
        if (av_gettime_relative() > reader->feed.ends_at) {
            reader->feed.history_count = 0; /* a restarted server may repeat itself */
        }
        yk_upstream_explain(&connection->input, YK_CAUSE_NONE, failure);
        return false;
    }
    connection->selection.format = connection->input.format;
    yk_feed_connect(&reader->feed, &connection->selection);
    if (read_packets(reader)) {
        return true;
    }
    if (connection->verdict != YK_CAUSE_NONE) {
        return yk_cause_fail(failure, settings->source, connection->verdict);
    }
    if (settings->program != 0 && yk_select_lacks_program(&connection->selection)) {
        return yk_fail(failure, YK_FAULT_PROGRAM_MISSING, "correct or remove driver.program",
                       "%s: the stream has no program %d", YK_URL_REDACTED(settings->source),
                       settings->program);
    }
    cause = find_cause(connection);
    if ((cause == YK_CAUSE_NONE || yk_upstream_is_finished(&connection->input)) &&
        yk_bandwidth_fail(&reader->feed.bandwidth)) {
        return true;
    }
    yk_upstream_explain(&connection->input, cause, failure);
    return false;
}

static int64_t retry_period(const struct reader *reader, enum yk_fault fault)
{
    bool may_pass = fault == YK_FAULT_NONE || fault == YK_FAULT_SERVER_UNREACHABLE ||
                    fault == YK_FAULT_SERVER_STALLED ||
                    yk_upstream_is_listener(reader->settings.source);

    if (fault == YK_FAULT_SERVER_ERROR) {
        return SECOND; /* a server that is starting up answers 404 or 503 */
    }
    return may_pass ? RETRY_US : REJECTED_RETRY_US;
}

/* When the attempt may begin that follows the one from `start`. */
static int64_t next_attempt(struct reader *reader, enum yk_fault fault, int64_t start)
{
    int64_t pause = retry_period(reader, fault);

    if (reader->connection.queued_frames > 0) {
        reader->retry = (struct yk_retry){0};
    } else if ((fault == YK_FAULT_LOGIN_REFUSED || yk_clues.refusals > 0) &&
               !yk_upstream_is_listener(reader->settings.source)) {
        start = av_gettime_relative();
        pause = 1000 * yk_retry_pause(&reader->retry, pause / 1000, YK_PAUSE_REFUSED_MAX_MS);
    }
    return fault == YK_FAULT_NONE ? start + pause : FFMAX(start + pause, yk_clues.retry_at);
}

static void *read_forever(void *context)
{
    struct reader *reader = context;
    struct yk_failure failure = {.needs_restart = false};

    while (!failure.needs_restart) {
        int64_t start = av_gettime_relative(), until;
        enum yk_fault fault;

        if (yk_retune_begin(reader->settings.source)) {
            yk_feed_retune(&reader->feed);
            reader->retry = (struct yk_retry){0};
        }
        fault = play(reader, &failure) ? YK_FAULT_NONE : failure.fault;
        yk_feed_disconnect(&reader->feed);
        yk_upstream_close(&reader->connection.input);
        if (fault != YK_FAULT_NONE && yk_retune_failed(reader->settings.source, &failure)) {
            continue;
        }
        if ((yk_clues.has_new_map || fault == YK_FAULT_ENCRYPTED) &&
            reader->connection.input.delivery == YK_DELIVERY_FILE) {
            start = FFMAX(start, reader->feed.ends_at); /* or looping would hide the fault */
        }
        until = next_attempt(reader, fault, start);
        if (fault != YK_FAULT_NONE) {
            yk_queue_fail(reader->feed.queue, &failure, 0);
        }
        while (av_gettime_relative() < until && !yk_status_wants_channel()) {
            av_usleep((unsigned)av_clip64(until - av_gettime_relative(), 0, SECOND / 10));
        }
    }
    av_packet_free(&reader->packet);
    free(reader);
    return NULL;
}

int yk_network_reader_start(const struct yk_encoder_settings *settings, struct yk_queue *queue)
{
    struct reader *reader = calloc(1, sizeof *reader);
    bool is_listener = yk_upstream_is_listener(settings->source);
    int64_t now = av_gettime_relative();
    struct yk_failure waiting;
    pthread_t thread;
    int error;

    if (reader == NULL) {
        return AVERROR(ENOMEM);
    }
    reader->settings = *settings;
    reader->packet = av_packet_alloc();
    reader->feed.queue = queue;
    reader->feed.input = &reader->connection.input;
    yk_timeline_init(&reader->feed.timeline, now);
    yk_cause_fail(&waiting, settings->source,
                  is_listener ? YK_CAUSE_NO_CALLER : YK_CAUSE_NOT_STARTED);
    yk_queue_fail(queue, &waiting, now + (is_listener ? SECOND : FIRST_REPORT_US));
    error = reader->packet == NULL ? ENOMEM : pthread_create(&thread, NULL, read_forever, reader);
    if (error != 0) {
        av_packet_free(&reader->packet);
        free(reader);
        return AVERROR(error);
    }
    pthread_detach(thread);
    return 0;
}
