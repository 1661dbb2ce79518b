#include "encoder/tracks.h"

int yk_tracks_fill_audio(struct yk_tracks *tracks, int64_t pts)
{
    int result = 0;

    pthread_mutex_lock(&tracks->lock);
    for (int i = 0; result >= 0 && i < tracks->audio_count; i++) {
        result = yk_audio_fill(tracks->audio[i], pts - tracks->audio_wait_us);
    }
    pthread_mutex_unlock(&tracks->lock);
    return result;
}

static int write_video(struct yk_tracks *tracks, AVPacket *packet, bool offers_keyframes)
{
    int result;

    pthread_mutex_lock(&tracks->lock);
    yk_sender_offer_keyframes(tracks->sender, offers_keyframes);
    result = yk_sender_write_yielding(tracks->sender, packet, &tracks->lock);
    pthread_mutex_unlock(&tracks->lock);
    return result;
}

static int write_encoded(struct yk_tracks *tracks, AVPacket *packet, bool is_before_pause)
{
    int64_t pts = packet->pts;
    int result = write_video(tracks, packet, true);

    if (is_before_pause) {
        pthread_mutex_lock(&tracks->lock);
        yk_sender_pause(tracks->sender);
        pthread_mutex_unlock(&tracks->lock);
    }
    return result < 0 ? result : yk_tracks_fill_audio(tracks, pts);
}

static int write_in_thread(void *tracks, struct yk_stage_item item, int64_t late_us)
{
    AVPacket *packet = item.frame;
    int result = write_encoded(tracks, packet, item.is_still);

    (void)late_us;
    av_packet_free(&packet);
    return result;
}

static int add_audio(struct yk_tracks *tracks, enum yk_audio_coding coding,
                     struct yk_sender_tracks *sent)
{
    struct yk_audio **audio = &tracks->audio[tracks->audio_count];
    enum yk_track track = (enum yk_track)(YK_TRACK_AUDIO + tracks->audio_count);
    int result = yk_audio_open(audio, coding, tracks->sender, track);

    if (result >= 0) {
        sent->of[track] = yk_audio_parameters(*audio);
        tracks->audio_count++;
    }
    return result;
}

int yk_tracks_start(struct yk_tracks *tracks, const struct yk_output_format *format,
                    const AVCodecContext *encoder, struct yk_marker marker)
{
    AVCodecParameters *video = avcodec_parameters_alloc();
    int result = video == NULL ? AVERROR(ENOMEM) : avcodec_parameters_from_context(video, encoder);
    struct yk_sender_tracks sent = {{video}};

    pthread_mutex_lock(&tracks->lock);
    tracks->audio_wait_us = format->audio_wait_us;
    if (result >= 0 && format->has_low_delay) { /* screens play the first track */
        result = add_audio(tracks, YK_AUDIO_UNCOMPRESSED, &sent);
    }
    if (result >= 0 && format->has_audio) {
        result = add_audio(tracks, YK_AUDIO_AAC, &sent);
    }
    if (result >= 0) {
        result = yk_sender_start(tracks->sender, sent, marker);
    }
    pthread_mutex_unlock(&tracks->lock);
    avcodec_parameters_free(&video);
    return result >= 0 && format->has_sending_thread
               ? yk_stage_start(&tracks->sending, write_in_thread, tracks, false)
               : result;
}

void yk_tracks_stop(struct yk_tracks *tracks)
{
    yk_stage_stop(&tracks->sending);
    pthread_mutex_lock(&tracks->lock);
    while (tracks->audio_count > 0) {
        yk_audio_close(&tracks->audio[--tracks->audio_count]);
    }
    pthread_mutex_unlock(&tracks->lock);
}

int yk_tracks_video(struct yk_tracks *tracks, AVPacket *packet, bool is_before_pause)
{
    return tracks->sending.is_running
               ? yk_stage_give(&tracks->sending,
                               (struct yk_stage_item){av_packet_clone(packet), is_before_pause})
               : write_encoded(tracks, packet, is_before_pause);
}

int yk_tracks_stored_video(struct yk_tracks *tracks, AVPacket *packet)
{
    return write_video(tracks, packet, false);
}

int yk_tracks_stored_audio(struct yk_tracks *tracks, struct yk_slice frame, int64_t pts,
                           int64_t end)
{
    int result;

    pthread_mutex_lock(&tracks->lock);
    result = tracks->audio_count == 0 ? 0 : yk_audio_splice(tracks->audio[0], frame, pts, end);
    pthread_mutex_unlock(&tracks->lock);
    return result;
}

int yk_tracks_audio(struct yk_tracks *tracks, const AVFrame *frame)
{
    int result = 0;

    pthread_mutex_lock(&tracks->lock);
    for (int i = 0; result >= 0 && i < tracks->audio_count; i++) {
        result = yk_audio_write(tracks->audio[i], frame);
    }
    pthread_mutex_unlock(&tracks->lock);
    return result;
}
