#include "encoder/tracks.h"

int yk_tracks_fill_audio(struct yk_tracks *tracks, int64_t pts)
{
    int result;

    pthread_mutex_lock(&tracks->lock);
    result = tracks->audio == NULL ? 0 : yk_audio_fill(tracks->audio, pts - tracks->audio_wait_us);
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

int yk_tracks_start(struct yk_tracks *tracks, const struct yk_output_format *format,
                    const AVCodecContext *encoder, struct yk_marker marker)
{
    AVCodecParameters *video = avcodec_parameters_alloc();
    int result = video == NULL ? AVERROR(ENOMEM) : avcodec_parameters_from_context(video, encoder);

    pthread_mutex_lock(&tracks->lock);
    tracks->audio_wait_us = format->audio_wait_us;
    if (result >= 0 && format->has_audio) {
        result = yk_audio_open(&tracks->audio, tracks->sender);
    }
    if (result >= 0) {
        result =
            yk_sender_start(tracks->sender, video,
                            format->has_audio ? yk_audio_parameters(tracks->audio) : NULL, marker);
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
    yk_audio_close(&tracks->audio);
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
    result = tracks->audio == NULL ? 0 : yk_audio_splice(tracks->audio, frame, pts, end);
    pthread_mutex_unlock(&tracks->lock);
    return result;
}

int yk_tracks_audio(struct yk_tracks *tracks, const AVFrame *frame)
{
    int result;

    pthread_mutex_lock(&tracks->lock);
    result = tracks->audio == NULL ? 0 : yk_audio_write(tracks->audio, frame);
    pthread_mutex_unlock(&tracks->lock);
    return result;
}
