#include "encoder/network/network_subtitles.h"

#include <stdlib.h>

#include "base/url.h"
#include "encoder/dvb_subtitles.h"
#include "encoder/status.h"

#define JUMP_MIN_US 500000
#define LATE_MAX_US 10000000 /* an older subtitle belongs to the content before a jump */

void yk_network_subtitles_add(struct yk_network_subtitles *subtitles,
                              const struct yk_network_timeline *timeline, const AVStream *stream,
                              const AVPacket *packet)
{
    struct yk_times times = {packet->pts, YK_NO_TIME, 0};

    if (stream->codecpar->codec_id != AV_CODEC_ID_DVB_SUBTITLE) {
        return;
    }
    if (stream->pts_wrap_bits == 33) {
        yk_timeline_unwrap(timeline, &times);
    }
    yk_cues_add(&subtitles->waiting, stream->index,
                times.pts != YK_NO_TIME ? times.pts : timeline->video.input, 0, packet->data,
                (size_t)packet->size);
}

static void report(const struct yk_subtitle_tracks *tracks, const char *url)
{
    const AVStream *lost = tracks->unsupported;
    struct yk_failure warning;

    if (lost == NULL || (tracks->dvb.count > 0 && !yk_is_forced_track(lost))) {
        yk_status_set(YK_CONCERN_SUBTITLES, NULL);
        return;
    }
    yk_fail(&warning, YK_FAULT_SUBTITLES_UNSUPPORTED,
            yk_is_forced_track(lost)
                ? "copy the file to this host, and use it as a file: source"
                : "for captions, have the server send DVB subtitles or CEA-608",
            "%s: its %s subtitles cannot be shown", YK_URL_REDACTED(url),
            avcodec_get_name(lost->codecpar->codec_id));
    yk_status_set(YK_CONCERN_SUBTITLES, &warning);
}

static void begin(struct yk_network_subtitles *subtitles, const struct yk_subtitle_tracks *tracks,
                  AVFormatContext *format, int64_t pts)
{
    subtitles->is_started = true;
    subtitles->began_at = pts;
    subtitles->tracks = tracks->dvb;
    yk_dvb_begin(pts, &tracks->dvb);
    for (int i = 0; i < tracks->dvb.count; i++) { /* choosing an HLS variant has discarded them */
        format->streams[tracks->indexes[i]]->discard = AVDISCARD_DEFAULT;
    }
}

/* Packets wait in the input's time until the video reaches them, because the tracks arrive at a
 * jump of the timestamps at different moments. */
void yk_network_subtitles_follow(struct yk_network_subtitles *subtitles,
                                 const struct yk_network_timeline *timeline,
                                 const struct yk_upstream *input, const AVStream *video,
                                 int64_t pts)
{
    struct yk_subtitle_tracks tracks = yk_subtitle_tracks_find(input->format, video, NULL);
    int64_t offset = timeline->video.offset, earliest = pts - LATE_MAX_US;
    bool is_new = !subtitles->is_started || llabs(offset - subtitles->offset) > JUMP_MIN_US ||
                  !yk_dvb_tracks_are_same(&tracks.dvb, &subtitles->tracks);
    struct yk_cue *cue;

    subtitles->offset = offset;
    report(&tracks, input->url);
    if (is_new) {
        begin(subtitles, &tracks, input->format, pts);
    }
    while ((cue = yk_cues_next(&subtitles->waiting, pts - offset)) != NULL) {
        int position = yk_subtitle_tracks_position(&tracks, cue->track);
        int64_t time = cue->time + offset;

        if (position >= 0 && time >= earliest) {
            yk_dvb_add(position, FFMAX(time, subtitles->began_at), cue->data, cue->size);
        }
        free(cue);
    }
}

void yk_network_subtitles_disconnect(struct yk_network_subtitles *subtitles)
{
    yk_cues_clear(&subtitles->waiting);
    subtitles->is_started = false;
}
