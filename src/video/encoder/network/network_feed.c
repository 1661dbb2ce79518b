#include "encoder/network/network_feed.h"

#include <assert.h>
#include <libavutil/avstring.h>
#include <libavutil/time.h>
#include <math.h>

#include "encoder/network/network_audio.h"
#include "encoder/network/remux_format.h"

#define SECOND INT64_C(1000000)
#define CATCH_UP 2000 /* a backlog shrinks by 1 part in this many */
#define AUDIO_ERRORS_MAX 25
#define ASPECT_TOLERANCE 0.03 /* covers the two conventions for SD video: 704 and 720 pixels */

static_assert(YK_NO_TIME == AV_NOPTS_VALUE, "packet times are passed to the timeline as they are");

static const struct pacing {
    int64_t reserve; /* buffered at the start and after an underrun */
    int64_t backlog; /* more than this means that the server's clock is fast */
    int64_t limit;   /* reading pauses here */
} pacings[] = {
    [YK_DELIVERY_STREAM] = {SECOND / 2, 2 * SECOND, 15 * SECOND},
    [YK_DELIVERY_SEGMENTS] = {SECOND, 40 * SECOND, 60 * SECOND},
    [YK_DELIVERY_FILE] = {SECOND / 2, INT64_MAX, 15 * SECOND},
};

/* ---- pacing */

static int64_t schedule(struct yk_network_feed *feed, enum yk_track track, int64_t dts)
{
    const struct pacing *pacing = &pacings[feed->input->delivery];
    int64_t now = av_gettime_relative(), ahead = dts + feed->delay - now;

    if (feed->input->delivery == YK_DELIVERY_REAL_TIME) {
        return track == YK_TRACK_VIDEO ? feed->jitter.connection.due
                                       : yk_jitter_audio(&feed->jitter, dts, now);
    }
    if (track == YK_TRACK_VIDEO && (ahead < 0 || feed->ends_at == 0)) {
        feed->delay = now + pacing->reserve - dts;
    } else if (track == YK_TRACK_VIDEO && pacing->backlog != INT64_MAX &&
               (ahead > pacing->backlog || yk_queue_is_half_full(feed->queue))) {
        feed->delay -= feed->timeline.video.step / CATCH_UP;
    }
    if (dts + feed->delay - now > pacing->limit) {
        av_usleep(SECOND);
    }
    return dts + feed->delay;
}

/* MPEG-TS timestamps wrap every 26.5 hours, and libavformat corrects only the first wrap. */
static struct yk_times times_of(const struct yk_network_feed *feed,
                                const struct yk_feed_track *track, const AVPacket *packet)
{
    struct yk_times times = {packet->pts, packet->dts, packet->duration};

    if (track->stream->pts_wrap_bits == 33) {
        yk_timeline_unwrap(&feed->timeline, &times);
    }
    return times;
}

static bool enqueue(struct yk_network_feed *feed, enum yk_track track, AVPacket *packet,
                    const struct yk_times *times)
{
    const AVBufferRef *format = track == YK_TRACK_VIDEO ? feed->video.format : feed->audio.format;
    int64_t due = schedule(feed, track, times->dts);

    /* The first frame resets the output's tracks, so no audio may overtake it. */
    feed->starts_at = feed->starts_at != 0 ? feed->starts_at : due;
    due = track == YK_TRACK_AUDIO ? FFMAX(due, feed->starts_at) : due;
    packet->pts = times->pts;
    packet->dts = times->dts;
    feed->ends_at = FFMAX(feed->ends_at, due);
    feed->lag = track == YK_TRACK_VIDEO ? due - times->dts : feed->lag;
    av_packet_free_side_data(packet); /* such as PES stream IDs */
    return av_buffer_replace(&packet->opaque_ref, format) >= 0 &&
           yk_queue_push(feed->queue,
                         (struct yk_queued){.packet = packet, .track = track, .due = due}) >= 0;
}

/* ---- tracks */

static bool is_current(const struct yk_feed_track *track, const AVStream *stream)
{
    return track->stream == stream && track->format != NULL &&
           yk_track_format_of(track->format)->stream->codecpar->codec_id ==
               stream->codecpar->codec_id;
}

static bool set_track(struct yk_feed_track *track, const AVStream *stream)
{
    av_buffer_unref(&track->format);
    *track = (struct yk_feed_track){.stream = stream,
                                    .format = stream != NULL ? yk_track_format_new(stream) : NULL};
    return track->format != NULL;
}

void yk_feed_connect(struct yk_network_feed *feed, struct yk_selection *selection)
{
    feed->selection = selection;
    feed->may_drift = av_strstart(feed->input->url, "rtsp", NULL);
    feed->drift = (struct yk_audio_drift){0};
    feed->bandwidth.input = feed->input;
    yk_bandwidth_start(&feed->bandwidth, selection);
}

void yk_feed_disconnect(struct yk_network_feed *feed)
{
    yk_bitstream_close(&feed->bitstream);
    yk_decoder_close(&feed->audio_probe);
    yk_network_subtitles_disconnect(&feed->subtitles);
    set_track(&feed->video, NULL);
    set_track(&feed->audio, NULL);
}

void yk_feed_retune(struct yk_network_feed *feed)
{
    yk_queue_hold(feed->queue);
    feed->is_retuned = true;
    feed->ends_at = 0;
    feed->history_count = 0;
    feed->bandwidth = (struct yk_bandwidth){.warning = feed->bandwidth.warning};
}

/* ---- audio */

static void warn_about_audio(struct yk_network_feed *feed, enum yk_network_cause cause)
{
    if (cause != feed->audio_warning) {
        feed->audio_warning = cause;
        yk_cause_report(YK_CONCERN_AUDIO, feed->input->url, cause);
    }
}

/* A scrambled track delivers nothing. Any other silent track is normal: many encoders announce
 * audio although their input has none. */
static void check_silent_audio(struct yk_network_feed *feed)
{
    const AVStream *audio = yk_select_announced(feed->selection, YK_TRACK_AUDIO);

    if (feed->audio.stream == NULL) {
        warn_about_audio(feed, yk_tap_is_scrambled(&feed->input->tap, audio, feed->input->is_hls)
                                   ? YK_CAUSE_ENCRYPTED_AUDIO
                                   : YK_CAUSE_NONE);
    }
}

/* MPEG-TS does not state the sample rate, which the muxer needs. */
static bool decode_audio(struct yk_network_feed *feed, const AVPacket *packet)
{
    AVCodecParameters *codec = yk_track_format_of(feed->audio.format)->stream->codecpar;
    AVFrame *frame = av_frame_alloc();
    bool is_decoded = frame != NULL && yk_decoder_send(feed->audio_probe, packet) >= 0 &&
                      yk_decoder_receive(feed->audio_probe, frame) >= 0 && frame->sample_rate > 0 &&
                      av_channel_layout_copy(&codec->ch_layout, &frame->ch_layout) >= 0;

    if (is_decoded) {
        codec->sample_rate = frame->sample_rate;
        codec->frame_size = frame->nb_samples;
        feed->audio_duration = av_rescale(frame->nb_samples, SECOND, frame->sample_rate);
        yk_decoder_close(&feed->audio_probe);
    }
    av_frame_free(&frame);
    return is_decoded;
}

bool yk_feed_probe_audio(struct yk_network_feed *feed, const AVStream *stream,
                         const AVPacket *packet)
{
    if (yk_is_encrypted(stream, packet)) {
        set_track(&feed->audio, NULL);
        feed->audio.stream = stream;
        warn_about_audio(feed, YK_CAUSE_ENCRYPTED_AUDIO);
        return false;
    }
    if (!is_current(&feed->audio, stream)) {
        yk_decoder_close(&feed->audio_probe);
        feed->audio_errors = 0;
        if (set_track(&feed->audio, stream)) {
            (void)yk_decoder_open(&feed->audio_probe, stream, YK_DECODE_LIVE);
        }
    }
    if (!feed->audio.is_started) {
        feed->audio.is_started = feed->audio_probe != NULL && decode_audio(feed, packet);
        feed->audio_errors = FFMIN(feed->audio_errors + 1, AUDIO_ERRORS_MAX);
        if (feed->audio.is_started || feed->audio_errors == AUDIO_ERRORS_MAX) {
            warn_about_audio(feed, feed->audio.is_started ? YK_CAUSE_NONE : YK_CAUSE_BAD_AUDIO);
        }
    }
    return feed->audio.is_started;
}

static void feed_audio_frame(struct yk_network_feed *feed, const AVStream *stream, AVPacket *packet)
{
    if (yk_feed_probe_audio(feed, stream, packet) && feed->video.is_started) {
        struct yk_times times = times_of(feed, &feed->audio, packet);

        times.duration = feed->audio_duration;
        if (feed->may_drift && times.pts != YK_NO_TIME) {
            times.pts += feed->drift.correction;
        }
        if (yk_timeline_audio(&feed->timeline, &times)) {
            yk_drift_note(&feed->drift, &times, &feed->timeline);
            (void)enqueue(feed, YK_TRACK_AUDIO, packet, &times);
        }
    }
}

void yk_feed_audio(struct yk_network_feed *feed, const AVStream *stream, AVPacket *packet)
{
    AVPacket *frame;

    feed->may_drift &=
        av_packet_get_side_data(packet, AV_PKT_DATA_MPEGTS_STREAM_ID, NULL) == NULL &&
        av_packet_get_side_data(packet, AV_PKT_DATA_PRFT, NULL) == NULL;
    while ((frame = yk_audio_split(stream, packet)) != NULL) {
        feed_audio_frame(feed, stream, frame);
        av_packet_free(&frame);
    }
    feed_audio_frame(feed, stream, packet);
}

/* ---- video */

static uint64_t fingerprint(const AVPacket *packet)
{
    return (uint64_t)yk_wrapped_ticks(packet->pts) ^ (uint64_t)packet->size << 40;
}

/* Each connection to a live playlist starts a few segments back. Without this check, a playlist
 * that has stopped would loop and look healthy. */
static bool is_repeated(const struct yk_network_feed *feed, const AVPacket *keyframe)
{
    for (size_t i = 0; i < FFMIN(feed->history_count, YK_FEED_HISTORY); i++) {
        if (feed->history[i] == fingerprint(keyframe)) {
            return feed->input->delivery == YK_DELIVERY_SEGMENTS;
        }
    }
    return false;
}

/* libavformat decrypts SAMPLE-AES even with a wrong or missing key. */
static bool fails_to_decrypt(const struct yk_network_feed *feed, const AVPacket *keyframe)
{
    const AVStream *stream = yk_track_format_of(feed->video.format)->stream;

    return yk_tap_may_be_encrypted(&feed->input->tap) &&
           yk_check_keyframe(stream, keyframe).bad_frames > 0;
}

static bool open_video(struct yk_network_feed *feed, const AVStream *stream)
{
    yk_bitstream_close(&feed->bitstream);
    if (yk_bitstream_supports(stream->codecpar->codec_id) &&
        yk_bitstream_open(&feed->bitstream, stream->codecpar) < 0) {
        stream = NULL;
    }
    return set_track(&feed->video, stream);
}

/* MPEG-TS cannot carry a pixel aspect ratio that only the container states. */
static bool loses_aspect(const struct yk_network_feed *feed, AVRational coded)
{
    AVRational stated = feed->video.stream->sample_aspect_ratio;

    if (stated.num <= 0 || stated.den <= 0 || stated.num == stated.den) {
        return false;
    }
    return fabs(av_q2d(stated) / av_q2d(coded) - 1) > ASPECT_TOLERANCE;
}

static void start_video(struct yk_network_feed *feed, const AVPacket *keyframe,
                        const struct yk_frame_facts *facts)
{
    struct yk_track_format *format = yk_track_format_of(feed->video.format);

    feed->reorder = (struct yk_network_reorder){.depth = 0};
    if (feed->bitstream != NULL) {
        struct yk_sequence_facts probe = yk_bitstream_probe(feed->bitstream, keyframe);
        int depth = av_clip(probe.reorder_depth, 0, YK_REORDER_MAX);

        format->stream->codecpar->width = facts->width;
        format->stream->codecpar->height = facts->height;
        format->stream->codecpar->video_delay = depth;
        format->can_copy &= !loses_aspect(feed, probe.pixel_aspect);
        feed->reorder.depth = feed->input->lacks_dts ? depth : 0;
    }
    format->audio = feed->audio.is_started ? av_buffer_ref(feed->audio.format) : NULL;
    feed->video.is_started = true;
    feed->starts_at = 0;
    feed->first_pts = keyframe->pts;
    if (feed->is_retuned) { /* the timestamps go on as they did for the still picture */
        feed->is_retuned = false;
        yk_timeline_init(&feed->timeline, av_gettime_relative() +
                                              pacings[feed->input->delivery].reserve - feed->lag);
    }
    yk_timeline_restart(&feed->timeline);
    yk_jitter_restart(&feed->jitter);
}

/* In an open GOP, the frames that are shown before the first keyframe lack their references. */
static bool is_leading(struct yk_network_feed *feed, int64_t pts)
{
    if (feed->first_pts == AV_NOPTS_VALUE || pts == AV_NOPTS_VALUE) {
        return false;
    }
    if (pts > feed->first_pts || pts < feed->first_pts - SECOND) {
        feed->first_pts = AV_NOPTS_VALUE;
    }
    return pts < feed->first_pts;
}

static int64_t derive_dts(struct yk_network_feed *feed, const AVPacket *packet, bool is_b_frame)
{
    /* libavformat loses the time of the first RTP frame, which is usually 0. */
    if (!feed->reorder.is_started && (packet->flags & AV_PKT_FLAG_KEY) == 0) {
        bool is_near_zero = packet->pts > 0 && packet->pts < SECOND / 2;

        (void)yk_reorder_dts(&feed->reorder, is_near_zero ? 0 : packet->pts - SECOND / 5, false);
    }
    return yk_reorder_dts(&feed->reorder, packet->pts, is_b_frame);
}

/* A frame without a timestamp of its own gets the time at which it is due. */
static void place_real_time_frame(struct yk_network_feed *feed, struct yk_times *times)
{
    const struct yk_upstream *input = feed->input;

    if (input->is_untimed) {
        times->pts = times->dts = yk_jitter_video(&feed->jitter, YK_NO_TIME, false, input->read_at);
    }
    yk_timeline_video(&feed->timeline, times, input->read_at - feed->frame_at);
    if (!input->is_untimed) {
        (void)yk_jitter_video(&feed->jitter, times->dts, feed->audio.is_started, input->read_at);
    }
}

static bool enqueue_video(struct yk_network_feed *feed, AVPacket *packet, bool is_b_frame)
{
    const struct yk_upstream *input = feed->input;
    struct yk_times times = times_of(feed, &feed->video, packet);
    int64_t pts = packet->pts, previous_dts = feed->timeline.video.dts;

    if ((packet->flags & AV_PKT_FLAG_KEY) != 0) {
        feed->history[feed->history_count++ % YK_FEED_HISTORY] = fingerprint(packet);
        check_silent_audio(feed);
    }
    if (input->lacks_dts && times.pts != YK_NO_TIME) {
        times.dts = derive_dts(feed, packet, is_b_frame);
    }
    if (input->delivery == YK_DELIVERY_REAL_TIME) {
        place_real_time_frame(feed, &times);
    } else {
        yk_timeline_video(&feed->timeline, &times, 0);
    }
    yk_network_subtitles_follow(&feed->subtitles, &feed->timeline, input, feed->video.stream,
                                times.pts);
    feed->frame_at = input->read_at;
    yk_bandwidth_note(&feed->bandwidth, pts, times.dts - previous_dts,
                      input->delivery == YK_DELIVERY_REAL_TIME ? input->read_at - times.dts
                                                               : feed->delay);
    return enqueue(feed, YK_TRACK_VIDEO, packet, &times);
}

enum yk_fed yk_feed_video(struct yk_network_feed *feed, const AVStream *stream, AVPacket *packet)
{
    struct yk_frame_facts facts = {stream->codecpar->width, stream->codecpar->height,
                                   (packet->flags & AV_PKT_FLAG_KEY) == 0};

    if (yk_is_encrypted(stream, packet)) {
        return YK_FED_ENCRYPTED;
    }
    if ((!is_current(&feed->video, stream) && !open_video(feed, stream)) ||
        (feed->bitstream != NULL && yk_bitstream_rewrite(feed->bitstream, packet, &facts) < 0)) {
        return YK_FED_DROPPED;
    }
    if ((int64_t)facts.width * facts.height > YK_VIDEO_MEGAPIXELS_MAX * INT64_C(1000000)) {
        return YK_FED_TOO_LARGE;
    }
    if (!feed->video.is_started) {
        if ((packet->flags & AV_PKT_FLAG_KEY) == 0) {
            return YK_FED_DROPPED;
        }
        if (is_repeated(feed, packet) || yk_bandwidth_has_played(&feed->bandwidth, packet)) {
            return YK_FED_REPEATED;
        }
        if (fails_to_decrypt(feed, packet)) {
            return YK_FED_ENCRYPTED;
        }
        start_video(feed, packet, &facts);
    } else if (yk_bandwidth_wants_switch(&feed->bandwidth, packet)) {
        return YK_FED_SWITCH;
    }
    return !is_leading(feed, packet->pts) && enqueue_video(feed, packet, facts.is_b_frame)
               ? YK_FED_QUEUED
               : YK_FED_DROPPED;
}
