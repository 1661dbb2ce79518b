#include "encoder/file/clip_subtitles.h"

#include <stdio.h>
#include <stdlib.h>

#include "encoder/closed_captions.h"
#include "encoder/file/file_error.h"

#define IN_VIDEO (-1)         /* the track of captions that came with a frame */
#define READ_AHEAD_US 3000000 /* covers poor interleaving */
#define PACKETS_PER_FRAME 512

static const AVStream *find_caption_track(const AVFormatContext *input)
{
    for (unsigned i = 0; i < input->nb_streams; i++) {
        if (input->streams[i]->codecpar->codec_id == AV_CODEC_ID_EIA_608) {
            return input->streams[i];
        }
    }
    return NULL;
}

static bool has_tracks(const struct yk_reader *reader)
{
    const AVFormatContext *input = reader->container.input;

    for (unsigned i = 0; i < input->nb_streams; i++) {
        if (yk_is_subtitle_track(input, reader->video, input->streams[i])) {
            return true;
        }
    }
    return false;
}

void yk_clip_subtitles_open(struct yk_clip_subtitles *subtitles, const struct yk_reader *video,
                            int fd, const char *name)
{
    struct yk_reader *reader = &subtitles->reader;
    const AVFormatContext *input;
    const AVStream *forced;

    subtitles->read_until = INT64_MAX;
    if (!has_tracks(video) || yk_reader_open(reader, fd, name, AVMEDIA_TYPE_SUBTITLE) < 0) {
        return;
    }
    input = reader->container.input;
    forced = yk_forced_choose(input, reader->video, reader->audio);
    subtitles->read_until = INT64_MIN;
    subtitles->forced_track = forced;
    subtitles->forced = forced != NULL ? yk_forced_open(input, reader->video, forced) : NULL;
    subtitles->caption_track = find_caption_track(input);
    subtitles->has_captions = subtitles->caption_track != NULL;
    subtitles->tracks = yk_subtitle_tracks_find(
        input, reader->video, forced != NULL && yk_is_forced_track(forced) ? forced : NULL);
}

void yk_clip_subtitles_close(struct yk_clip_subtitles *subtitles)
{
    yk_forced_close(subtitles->forced);
    yk_cues_clear(&subtitles->waiting);
    yk_reader_close(&subtitles->reader);
}

/* A file with captions both in the video and in a track has the same ones twice. */
static void add_from_video(struct yk_clip_subtitles *subtitles, int64_t time, const uint8_t *data,
                           size_t size)
{
    if (subtitles->caption_track == NULL) {
        subtitles->has_captions = true;
        yk_cues_add(&subtitles->waiting, IN_VIDEO, time, 0, data, size);
    }
}

void yk_clip_subtitles_add_stored(struct yk_clip_subtitles *subtitles, struct yk_cues *captions)
{
    struct yk_cue *cue;

    if (!subtitles->has_begun) {
        yk_cues_clear(&subtitles->waiting);
    }
    while ((cue = yk_cues_next(captions, INT64_MAX)) != NULL) {
        add_from_video(subtitles, cue->time, cue->data, cue->size);
        free(cue);
    }
}

void yk_clip_subtitles_see(struct yk_clip_subtitles *subtitles, const AVFrame *frame)
{
    const AVFrameSideData *side = av_frame_get_side_data(frame, AV_FRAME_DATA_A53_CC);

    subtitles->picture = yk_dvb_picture_of(frame);
    if (side != NULL) {
        add_from_video(subtitles, frame->pts, side->data, side->size);
    }
}

static bool is_track(const AVStream *stream, int index)
{
    return stream != NULL && stream->index == index;
}

static void read_ahead(struct yk_clip_subtitles *subtitles, int64_t until)
{
    struct yk_reader *reader = &subtitles->reader;

    for (int i = 0; i < PACKETS_PER_FRAME && subtitles->read_until < until; i++) {
        const AVPacket *packet = yk_reader_read_packet(reader);

        if (packet == NULL) {
            subtitles->read_until = INT64_MAX;
        } else if (packet->pts == AV_NOPTS_VALUE) {
            continue;
        } else if (is_track(reader->video, packet->stream_index)) {
            subtitles->read_until = packet->pts;
        } else if (is_track(subtitles->forced_track, packet->stream_index) ||
                   is_track(subtitles->caption_track, packet->stream_index) ||
                   yk_subtitle_tracks_position(&subtitles->tracks, packet->stream_index) >= 0) {
            yk_cues_add(&subtitles->waiting, packet->stream_index, packet->pts, packet->duration,
                        packet->data, (size_t)packet->size);
        }
    }
}

void yk_clip_subtitles_play(struct yk_clip_subtitles *subtitles, int64_t start, int64_t time,
                            AVFrame *frame)
{
    struct yk_cue *cue;

    if (!subtitles->has_begun) {
        subtitles->has_begun = true;
        yk_closed_captions_erase();
        yk_dvb_begin(start, &subtitles->tracks.dvb);
    }
    yk_dvb_set_picture(subtitles->picture);
    read_ahead(subtitles, time + READ_AHEAD_US);
    while ((cue = yk_cues_next(&subtitles->waiting, time)) != NULL) {
        int position = yk_subtitle_tracks_position(&subtitles->tracks, cue->track);

        if (position >= 0) {
            yk_dvb_add(position, start + FFMAX(cue->time, 0), cue->data, cue->size);
        } else if (!is_track(subtitles->forced_track, cue->track)) {
            yk_closed_captions_add(cue->data, cue->size);
        } else if (subtitles->forced != NULL) {
            yk_forced_add(subtitles->forced, cue);
        }
        free(cue);
    }
    if (subtitles->forced != NULL) {
        yk_forced_draw(subtitles->forced, time, subtitles->picture.aspect, frame);
    }
}

bool yk_clip_subtitles_failed(const struct yk_clip_subtitles *subtitles, const char *path,
                              struct yk_failure *warning)
{
    const AVStream *optional = subtitles->tracks.unsupported;
    const char *remedy = NULL;
    const char *trouble =
        subtitles->forced != NULL ? yk_forced_trouble(subtitles->forced, &remedy) : NULL;
    char cause[YK_REFUSAL_MAX];

    if (subtitles->forced_track != NULL && subtitles->forced == NULL) {
        trouble = "the format of its forced subtitles is not supported";
        remedy = "convert them to SRT";
    }
    if (trouble == NULL && optional != NULL && !yk_is_forced_track(optional) &&
        subtitles->tracks.dvb.count == 0 && !subtitles->has_captions) {
        snprintf(cause, sizeof cause, "screens cannot show its %s subtitles as captions",
                 avcodec_get_name(optional->codecpar->codec_id));
        trouble = cause;
        remedy = "mark the track as forced to show it on all screens, or remove it";
    }
    if (trouble != NULL) {
        yk_fail_at(warning, YK_FAULT_SUBTITLES_UNSUPPORTED, path, trouble, remedy);
    }
    return trouble != NULL;
}
