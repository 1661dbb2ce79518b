#include "encoder/network/remux.h"

#include "encoder/closed_captions.h"
#include "encoder/dvb_subtitles.h"
#include "encoder/network/remux_format.h"

#define AUDIO_WAIT_US 1500000 /* MPEG-TS muxers send video up to a second before its audio */
#define COPY_HOLD_MS 200      /* copied audio may wait for the next video frame */
#define UNDECODED_MAX 40      /* more packets than any decoder holds back */

static bool must_transcode(const struct yk_encoder_settings *settings)
{
    return settings->has_size || settings->has_frame_rate || settings->has_kbits_per_s;
}

/* ---- transcoding */

/* A snapshot that has not changed need not be decoded again. */
static bool is_shown(const struct yk_network_remux *remux, const AVPacket *packet)
{
    return packet != NULL && remux->shown != NULL && packet->data == remux->shown->data;
}

/* NULL drains the decoder. */
static int transcode_video(struct yk_network_remux *remux, const AVPacket *packet)
{
    int result = 0;

    if (is_shown(remux, packet)) {
        return yk_output_repeat(remux->source->output, packet->pts);
    }
    (void)yk_decoder_send(remux->video.decoder, packet);
    remux->undecoded = FFMIN(remux->undecoded + 1, UNDECODED_MAX);
    while (yk_decoder_receive(remux->video.decoder, remux->frame) >= 0) {
        remux->undecoded = 0;
        yk_closed_captions_add_frame(remux->frame);
        yk_dvb_set_picture(yk_dvb_picture_of(remux->frame));
        result = yk_output_video(remux->source->output, remux->frame);
        av_frame_unref(remux->frame);
    }
    (void)av_buffer_replace(
        &remux->shown, packet != NULL && remux->undecoded == 0 && result >= 0 ? packet->buf : NULL);
    return remux->undecoded == UNDECODED_MAX ? AVERROR_INVALIDDATA : result;
}

static void transcode_audio(struct yk_network_remux *remux, const AVPacket *packet)
{
    (void)yk_decoder_send(remux->audio.decoder, packet);
    while (yk_decoder_receive(remux->audio.decoder, remux->frame) >= 0) {
        (void)(remux->aac != NULL ? yk_audio_write(remux->aac, remux->frame)
                                  : yk_output_audio(remux->source->output, remux->frame));
        av_frame_unref(remux->frame);
    }
}

/* ---- changes of format */

static void close_track(struct yk_remux_track *track)
{
    yk_decoder_close(&track->decoder);
    av_buffer_unref(&track->format);
}

/* Leaves no track after an error, or if `reference` is NULL. */
static int open_track(struct yk_remux_track *track, const AVBufferRef *reference, bool must_decode)
{
    int result;

    close_track(track);
    result = av_buffer_replace(&track->format, reference);
    if (result >= 0 && reference != NULL &&
        (must_decode || !yk_track_format_of(reference)->can_copy)) {
        result =
            yk_decoder_open(&track->decoder, yk_track_format_of(reference)->stream, YK_DECODE_LIVE);
    }
    if (result < 0) {
        close_track(track);
    }
    return result;
}

void yk_remux_stop(struct yk_network_remux *remux)
{
    close_track(&remux->video);
    close_track(&remux->audio);
    yk_audio_close(&remux->aac);
    av_frame_free(&remux->frame);
    av_buffer_unref(&remux->shown);
    yk_output_stop(remux->source->output);
}

/* Other codecs need the player's parser. A server with B-frames does not aim at low latency, and
 * often sends them in bursts. */
static struct yk_marker marker_of(const AVCodecParameters *video, const AVCodecParameters *audio)
{
    return (struct yk_marker){
        .has_whole_frames =
            (video->codec_id == AV_CODEC_ID_H264 || video->codec_id == AV_CODEC_ID_HEVC) &&
            (audio == NULL || audio->codec_id == AV_CODEC_ID_AAC),
        .hold_ms = audio == NULL && video->video_delay == 0 ? 0 : COPY_HOLD_MS};
}

static int start_copying(struct yk_network_remux *remux)
{
    struct yk_sender *sender = remux->source->sender;
    const AVCodecParameters *video = yk_track_format_of(remux->video.format)->stream->codecpar;
    const AVCodecParameters *audio = NULL;

    yk_output_stop(remux->source->output);
    if (remux->audio.decoder == NULL && remux->audio.format != NULL) {
        audio = yk_track_format_of(remux->audio.format)->stream->codecpar;
    } else if (remux->audio.decoder != NULL &&
               yk_audio_open(&remux->aac, YK_AUDIO_AAC, sender, YK_TRACK_AUDIO) >= 0) {
        audio = yk_audio_parameters(remux->aac);
    }
    if (audio != NULL && yk_sender_start(sender, (struct yk_sender_tracks){{video, audio}},
                                         marker_of(video, audio)) >= 0) {
        return 0;
    }
    close_track(&remux->audio);
    return yk_sender_start(sender, (struct yk_sender_tracks){{video}}, marker_of(video, NULL));
}

/* Sets the audio track, which may be NULL, and starts the output for both tracks. */
static int start(struct yk_network_remux *remux, const AVBufferRef *audio, bool is_encoding)
{
    struct yk_output_format format = yk_source_format(remux->source);
    bool had_audio = remux->audio.format != NULL;

    yk_audio_close(&remux->aac);
    (void)open_track(&remux->audio, audio, remux->video.decoder != NULL);
    if (remux->video.decoder == NULL) {
        return start_copying(remux);
    }
    format.has_audio = remux->audio.format != NULL;
    format.audio_wait_us = AUDIO_WAIT_US;
    return is_encoding && format.has_audio == had_audio
               ? 0
               : yk_output_start(remux->source->output, &format);
}

static int change_video(struct yk_network_remux *remux, const AVBufferRef *reference)
{
    const struct yk_track_format *format = yk_track_format_of(reference);
    bool is_encoding = remux->video.decoder != NULL;
    int result;

    if (remux->frame == NULL && (remux->frame = av_frame_alloc()) == NULL) {
        return AVERROR(ENOMEM);
    }
    if (is_encoding) {
        (void)transcode_video(remux, NULL);
    }
    yk_closed_captions_erase();
    yk_dvb_set_picture((struct yk_dvb_picture){0});
    remux->audio_serial =
        (format->audio != NULL ? yk_track_format_of(format->audio)->serial : remux->audio_serial);
    result = open_track(&remux->video, reference, must_transcode(remux->source->settings));
    return result < 0 ? result : start(remux, format->audio, is_encoding);
}

static bool belongs_to(const struct yk_remux_track *track, const AVPacket *packet)
{
    return track->format != NULL && track->format->data == packet->opaque_ref->data;
}

static int follow_format(struct yk_network_remux *remux, enum yk_track track,
                         const AVPacket *packet)
{
    uint64_t serial = yk_track_format_of(packet->opaque_ref)->serial;

    if (track == YK_TRACK_VIDEO && !belongs_to(&remux->video, packet) &&
        (packet->flags & AV_PKT_FLAG_KEY) != 0) {
        return change_video(remux, packet->opaque_ref);
    }
    if (track == YK_TRACK_AUDIO && remux->video.format != NULL && serial > remux->audio_serial) {
        remux->audio_serial = serial;
        return start(remux, packet->opaque_ref, true);
    }
    return 0;
}

int yk_remux_write(struct yk_network_remux *remux, enum yk_track track, AVPacket *packet)
{
    int result = follow_format(remux, track, packet);

    if (result < 0) {
        yk_remux_stop(remux);
    } else if (belongs_to(&remux->video, packet) && remux->video.decoder != NULL) {
        result = transcode_video(remux, packet);
    } else if (belongs_to(&remux->video, packet)) {
        result = yk_sender_write(remux->source->sender, track, packet);
    } else if (belongs_to(&remux->audio, packet) && remux->audio.decoder != NULL) {
        transcode_audio(remux, packet);
    } else if (belongs_to(&remux->audio, packet)) {
        (void)yk_sender_write(remux->source->sender, track, packet);
    }
    return result;
}
