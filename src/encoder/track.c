#include "encoder/track.h"

#include <libavcodec/avcodec.h>
#include <libavfilter/avfilter.h>
#include <libavfilter/buffersink.h>
#include <libavfilter/buffersrc.h>
#include <libavformat/avformat.h>
#include <libavutil/channel_layout.h>
#include <libavutil/pixdesc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MICROSECONDS ((AVRational){1, 1000000})
#define GAP_MAX 5000000 /* us; a longer one is not time that passed, but a clock that was set */
#define STEP 20000      /* us; from the last frame to the first one after such a gap */
#define GRAPH_MAX 1024  /* bytes of a description */

struct yk_track {
    AVFormatContext *input;
    const AVStream *stream;
    AVCodecContext *decoder;
    char *filters;
    AVFilterGraph *graph; /* for frames as described in `shape` */
    AVFilterContext *entry, *exit;
    char shape[GRAPH_MAX]; /* "": there was no frame yet */
    AVPacket *packet;
    AVFrame *decoded, *frame;
    bool is_waiting; /* `frame` was not taken yet */
    bool is_empty;   /* nothing has come since the file began again */
    int64_t given;   /* pts of the last frame from the filters */
    int64_t last;    /* us; the time of the last decoded frame */
    int64_t shift;   /* us; from the source's times to ours */
};

/* ---- opening; what a failure leaves behind ends with the process */

static int open_input(struct yk_track *track, const struct yk_track_source *source)
{
    const AVInputFormat *format = source->format ? av_find_input_format(source->format) : NULL;
    AVDictionary *options = NULL;
    int result;

    if (source->format != NULL && format == NULL) {
        return AVERROR_DEMUXER_NOT_FOUND;
    }
    result = av_dict_parse_string(&options, source->options, "=", ":", 0);
    if (result >= 0) {
        result = avformat_open_input(&track->input, source->url, format, &options);
    }
    av_dict_free(&options);
    return result < 0 ? result : avformat_find_stream_info(track->input, NULL);
}

static int open_decoder(struct yk_track *track, bool is_sound)
{
    const AVCodec *codec = NULL;
    int result = av_find_best_stream(
        track->input, is_sound ? AVMEDIA_TYPE_AUDIO : AVMEDIA_TYPE_VIDEO, -1, -1, &codec, 0);

    if (result < 0) {
        return result;
    }
    for (unsigned i = 0; i < track->input->nb_streams; i++) {
        if (i != (unsigned)result) {
            track->input->streams[i]->discard = AVDISCARD_ALL;
        }
    }
    track->stream = track->input->streams[result];
    track->decoder = avcodec_alloc_context3(codec);
    if (track->decoder == NULL) {
        return AVERROR(ENOMEM);
    }
    result = avcodec_parameters_to_context(track->decoder, track->stream->codecpar);
    return result < 0 ? result : avcodec_open2(track->decoder, codec, NULL);
}

struct yk_track *yk_track_open(const struct yk_track_source *source, int *error)
{
    struct yk_track *track = calloc(1, sizeof *track);

    *error = AVERROR(ENOMEM);
    if (track == NULL) {
        return NULL;
    }
    track->given = INT64_MIN;
    track->filters = av_strdup(source->filters);
    track->packet = av_packet_alloc();
    track->decoded = av_frame_alloc();
    track->frame = av_frame_alloc();
    if (track->filters != NULL && track->packet != NULL && track->decoded != NULL &&
        track->frame != NULL) {
        *error = open_input(track, source);
    }
    if (*error >= 0) {
        *error = open_decoder(track, source->is_sound);
    }
    return *error < 0 ? NULL : track;
}

/* ---- filters */

static void describe_entry(char out[GRAPH_MAX], const AVFrame *frame, bool is_sound)
{
    AVChannelLayout layout = frame->ch_layout;
    char channels[64];

    if (!is_sound) {
        snprintf(out, GRAPH_MAX, "buffer=width=%d:height=%d:pix_fmt=%s:time_base=1/1000000",
                 frame->width, frame->height, av_get_pix_fmt_name(frame->format));
        return;
    }
    if (layout.order == AV_CHANNEL_ORDER_UNSPEC) {
        av_channel_layout_default(&layout, frame->ch_layout.nb_channels);
    }
    av_channel_layout_describe(&layout, channels, sizeof channels);
    snprintf(out, GRAPH_MAX,
             "abuffer=sample_rate=%d:sample_fmt=%s:channel_layout=%s:time_base=1/1000000",
             frame->sample_rate, av_get_sample_fmt_name(frame->format), channels);
}

/* Makes the filters for frames like the one that was decoded. The shape may change within a film,
 * and the filters rely on it: they would write beyond the memory of their pictures. */
static int adapt_filters(struct yk_track *track)
{
    bool is_sound = track->decoder->codec_type == AVMEDIA_TYPE_AUDIO;
    AVFilterInOut *unused_in = NULL, *unused_out = NULL;
    char shape[GRAPH_MAX], all[2 * GRAPH_MAX];
    int result;

    describe_entry(shape, track->decoded, is_sound);
    if (strcmp(shape, track->shape) == 0) {
        return 0;
    }
    memcpy(track->shape, shape, sizeof shape);
    snprintf(all, sizeof all, "%s,%s,%s", shape, track->filters,
             is_sound ? "abuffersink" : "buffersink");
    avfilter_graph_free(&track->graph);
    track->graph = avfilter_graph_alloc();
    if (track->graph == NULL) {
        return AVERROR(ENOMEM);
    }
    track->graph->nb_threads = 1;
    result = avfilter_graph_parse2(track->graph, all, &unused_in, &unused_out);
    if (result < 0) {
        return result;
    }
    /* They are in the order of the text, until further ones are added for the formats. */
    track->entry = track->graph->filters[0];
    track->exit = track->graph->filters[track->graph->nb_filters - 1];
    return avfilter_graph_config(track->graph, NULL);
}

/* ---- frames */

/* Gives the decoded frame a time of ours. */
static void set_time(struct yk_track *track)
{
    int64_t start = track->input->start_time == AV_NOPTS_VALUE ? 0 : track->input->start_time;
    int64_t time = track->decoded->best_effort_timestamp;

    if (time == AV_NOPTS_VALUE) {
        time = track->last + STEP;
    } else {
        time = av_rescale_q(time, track->stream->time_base, MICROSECONDS) - start + track->shift;
    }
    if (time > track->last + GAP_MAX || time < track->last - GAP_MAX) {
        track->shift += track->last + STEP - time;
        time = track->last + STEP;
    }
    track->last = track->decoded->pts = time;
}

/* Pictures and sound of a file move by its whole length, so that they stay together. */
static int begin_again(struct yk_track *track)
{
    AVFormatContext *input = track->input;
    int64_t start = input->start_time == AV_NOPTS_VALUE ? 0 : input->start_time;

    if (track->is_empty) {
        return AVERROR_INVALIDDATA;
    }
    track->is_empty = true;
    track->shift = input->duration > 0 ? track->shift + input->duration : track->last + STEP;
    avcodec_flush_buffers(track->decoder);
    if (avformat_seek_file(input, -1, INT64_MIN, start, start, 0) >= 0) {
        return 0;
    }
    return avformat_seek_file(input, -1, 0, 0, 0, AVSEEK_FLAG_BYTE);
}

static int read_packet(struct yk_track *track)
{
    int result = av_read_frame(track->input, track->packet);

    if (result == AVERROR_EOF) {
        return avcodec_send_packet(track->decoder, NULL); /* gives the last frames */
    }
    if (result >= 0) {
        if (track->packet->stream_index == track->stream->index) {
            (void)avcodec_send_packet(track->decoder,
                                      track->packet); /* a damaged one is left out */
        }
        av_packet_unref(track->packet);
    }
    return result;
}

/* Brings one step nearer to the next frame. */
static int advance(struct yk_track *track)
{
    int result = avcodec_receive_frame(track->decoder, track->decoded);

    if (result == AVERROR_EOF) {
        return begin_again(track);
    }
    if (result < 0) {
        return read_packet(track);
    }
    track->is_empty = false;
    set_time(track);
    result = adapt_filters(track);
    return result < 0 ? result : av_buffersrc_add_frame(track->entry, track->decoded);
}

/* Gets a frame from the filters. New ones may begin with a time that was given already: such a
 * frame is left out. */
static int next_frame(struct yk_track *track)
{
    int result =
        track->graph == NULL ? AVERROR(EAGAIN) : av_buffersink_get_frame(track->exit, track->frame);

    if (result >= 0 && track->frame->pts > track->given) {
        track->given = track->frame->pts;
        track->is_waiting = true;
    } else if (result >= 0) {
        av_frame_unref(track->frame);
    }
    return result;
}

AVFrame *yk_track_next(struct yk_track *track, int64_t *time, int *error)
{
    while (!track->is_waiting) {
        *error = next_frame(track);
        if (*error == AVERROR(EAGAIN)) {
            *error = advance(track);
        }
        if (*error < 0) {
            return NULL;
        }
    }
    *time = av_rescale_q(track->frame->pts, yk_track_unit(track), MICROSECONDS);
    return track->frame;
}

void yk_track_release(struct yk_track *track)
{
    av_frame_unref(track->frame);
    track->is_waiting = false;
}

AVRational yk_track_unit(const struct yk_track *track)
{
    return av_buffersink_get_time_base(track->exit);
}
