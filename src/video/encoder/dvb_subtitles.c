#include "encoder/dvb_subtitles.h"

#include <assert.h>
#include <math.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "encoder/convert.h"
#include "encoder/cues.h"
#include "encoder/dvb_segments.h"

#define BEGIN (-1) /* the track of a cue that holds a struct yk_dvb_tracks */
#define FIRST_PID 0x200
#define GENERATIONS 16
#define PACKET_MAX 65000 /* bytes that fit into a PES packet */
#define LATE_MAX_US 1000000
#define REPEAT_GAP_MIN_US 250000
#define BARS_MIN 30 /* in YK_DVB_UNIT; less is rounding, or the two conventions for SD video */

struct track {
    struct yk_dvb_page page;
    struct yk_cue *last; /* the packet that was sent last; NULL: none */
    int64_t sent_at, last_dts;
    bool precedes_keyframe; /* a screen that started there has missed it */
};

struct layout {
    int picture_height;
    struct yk_dvb_frame frame;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct yk_cues waiting;

static struct {
    struct yk_dvb_tracks declared;
    struct track tracks[YK_DVB_TRACKS_MAX];
    struct yk_dvb_picture picture;
    struct layout layout;
    /* A decoder keeps the first display size that it sees. Other PIDs make screens open a new one. */
    int generation;
    _Atomic bool wants_keyframe;
} state;

void yk_dvb_add(int track, int64_t time, const uint8_t *data, size_t size)
{
    pthread_mutex_lock(&lock);
    yk_cues_add(&waiting, track, time, 0, data, size <= PACKET_MAX ? size : 0);
    pthread_mutex_unlock(&lock);
}

void yk_dvb_begin(int64_t time, const struct yk_dvb_tracks *tracks)
{
    yk_dvb_add(BEGIN, time, (const uint8_t *)tracks, sizeof *tracks);
}

static struct yk_cue *next_cue(int64_t time)
{
    struct yk_cue *cue;

    pthread_mutex_lock(&lock);
    cue = yk_cues_next(&waiting, time);
    pthread_mutex_unlock(&lock);
    return cue;
}

/* ---- the layout */

struct yk_dvb_picture yk_dvb_picture_of(const AVFrame *frame)
{
    struct yk_content content = yk_content_of(frame, 0, false);

    return (struct yk_dvb_picture){frame->height, content.width / content.height};
}

void yk_dvb_set_picture(struct yk_dvb_picture picture)
{
    state.picture = picture;
}

static int with_bars(double ratio)
{
    int size = (int)lround(av_clipd(ratio, 1, 100) * YK_DVB_UNIT);

    return size < YK_DVB_UNIT + BARS_MIN ? YK_DVB_UNIT : size;
}

static struct layout layout_of(const AVCodecParameters *video)
{
    double aspect = (double)video->width / FFMAX(video->height, 1); /* if encoded: square pixels */

    if (state.picture.aspect <= 0 || aspect <= 0) {
        return (struct layout){video->height, {YK_DVB_UNIT, YK_DVB_UNIT}};
    }
    return (struct layout){
        state.picture.height,
        {with_bars(aspect / state.picture.aspect), with_bars(state.picture.aspect / aspect)}};
}

/* ---- the muxer */

int yk_dvb_add_streams(AVFormatContext *muxer)
{
    for (int i = 0; i < state.declared.count; i++) {
        const struct yk_dvb_track *track = &state.declared.tracks[i];
        AVStream *stream = avformat_new_stream(muxer, NULL);
        AVCodecParameters *codec = stream != NULL ? stream->codecpar : NULL;

        if (codec == NULL || av_dict_set(&stream->metadata, "language", track->languages, 0) < 0 ||
            (codec->extradata = av_mallocz(sizeof track->pages + AV_INPUT_BUFFER_PADDING_SIZE)) ==
                NULL) {
            return AVERROR(ENOMEM);
        }
        stream->id = FIRST_PID + state.generation * YK_DVB_TRACKS_MAX + i;
        stream->disposition = track->is_for_hard_of_hearing ? AV_DISPOSITION_HEARING_IMPAIRED : 0;
        codec->codec_type = AVMEDIA_TYPE_SUBTITLE;
        codec->codec_id = AV_CODEC_ID_DVB_SUBTITLE;
        codec->extradata_size = track->pages_size;
        memcpy(codec->extradata, track->pages, track->pages_size);
    }
    return 0;
}

struct output {
    AVFormatContext *muxer;
    int64_t origin;
};

/* Sends the track's last packet as of `time`, or an empty page if it has none. */
static void send_page(struct output output, int position, int64_t time)
{
    struct track *track = &state.tracks[position];
    const struct yk_cue *cue = track->last;
    const AVStream *stream =
        output.muxer->streams[(int)output.muxer->nb_streams - state.declared.count + position];
    AVPacket *packet = av_packet_alloc();

    assert(stream->codecpar->codec_id == AV_CODEC_ID_DVB_SUBTITLE);
    if (packet == NULL ||
        av_new_packet(packet, YK_DVB_GROWTH_MAX + (cue != NULL ? (int)cue->size : 0)) < 0) {
        av_packet_free(&packet);
        return;
    }
    packet->size = (int)(cue == NULL ? yk_dvb_write_empty(packet->data, &track->page)
                                     : yk_dvb_rewrite(packet->data, cue->data, cue->size,
                                                      &track->page, state.layout.frame,
                                                      (int)((time - cue->time) / AV_TIME_BASE)));
    track->sent_at = time;
    track->precedes_keyframe = false;
    track->last_dts = FFMAX(av_rescale_q(time - output.origin, AV_TIME_BASE_Q, stream->time_base),
                            track->last_dts + 1);
    packet->pts = packet->dts = track->last_dts;
    packet->stream_index = stream->index;
    if (packet->size > 0) {
        (void)av_write_frame(output.muxer, packet);
    }
    av_packet_free(&packet);
}

static void clear_pages(struct output output, int64_t time)
{
    for (int i = 0; i < state.declared.count; i++) {
        free(state.tracks[i].last);
        state.tracks[i].last = NULL;
        if (state.tracks[i].page.is_shown) {
            send_page(output, i, time);
        }
    }
}

/* A screen that starts at a keyframe gets the subtitle that is already shown. */
static void repeat_pages(struct output output, int64_t time)
{
    for (int i = 0; i < state.declared.count; i++) {
        const struct track *track = &state.tracks[i];

        if (track->precedes_keyframe && track->last != NULL && track->page.is_shown &&
            track->page.is_complete && time >= track->sent_at + REPEAT_GAP_MIN_US &&
            time < track->last->time + track->page.timeout_s * (int64_t)AV_TIME_BASE) {
            send_page(output, i, time);
        }
    }
}

/* Takes over the cue. True if the tracks have changed. */
static bool handle_cue(struct output output, struct yk_cue *cue, int64_t now)
{
    bool has_changed = false;

    cue->time = FFMAX(cue->time, now - LATE_MAX_US);
    if (cue->track == BEGIN) {
        struct yk_dvb_tracks before = state.declared;

        clear_pages(output, cue->time);
        memcpy(&state.declared, cue->data, sizeof state.declared);
        has_changed = !yk_dvb_tracks_are_same(&before, &state.declared);
    } else if (cue->track < state.declared.count) {
        free(state.tracks[cue->track].last);
        state.tracks[cue->track].last = cue;
        send_page(output, cue->track, cue->time);
        return false;
    }
    free(cue);
    return has_changed;
}

bool yk_dvb_write(AVFormatContext *muxer, int64_t origin, const AVPacket *frame)
{
    struct output output = {muxer, origin};
    struct layout layout = layout_of(muxer->streams[0]->codecpar);
    bool has_changed =
        state.declared.count > 0 && memcmp(&layout, &state.layout, sizeof layout) != 0;
    struct yk_cue *cue;

    state.layout = layout;
    if (has_changed) {
        clear_pages(output, frame->dts);
    }
    while (!has_changed && (cue = next_cue(frame->pts)) != NULL) {
        has_changed = handle_cue(output, cue, frame->dts);
    }
    if (has_changed) {
        state.generation = (state.generation + 1) % GENERATIONS;
        state.wants_keyframe = true;
        return false;
    }
    repeat_pages(output, frame->dts);
    if ((frame->flags & AV_PKT_FLAG_KEY) != 0) {
        state.wants_keyframe = false;
        for (int i = 0; i < state.declared.count; i++) {
            state.tracks[i].precedes_keyframe = true;
        }
    }
    return true;
}

bool yk_dvb_wants_keyframe(void)
{
    return state.wants_keyframe;
}
