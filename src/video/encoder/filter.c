#include "encoder/filter.h"

#include <libavfilter/buffersink.h>
#include <libavfilter/buffersrc.h>
#include <string.h>

#include "base/refusal.h"
#include "encoder/compat.h"

void yk_filter_reset(struct yk_encoder_filter *filter)
{
    avfilter_graph_free(&filter->graph);
    *filter = (struct yk_encoder_filter){.graph = NULL};
}

static int build(struct yk_encoder_filter *filter)
{
    AVFilterInOut *inputs = NULL, *outputs = NULL;
    int result;

    filter->graph = avfilter_graph_alloc();
    if (filter->graph == NULL) {
        return AVERROR(ENOMEM);
    }
    result = avfilter_graph_parse2(filter->graph, filter->description, &inputs, &outputs);
    avfilter_inout_free(&inputs);
    avfilter_inout_free(&outputs);
    if (result < 0) {
        return result;
    }
    /* The filters are in the order of the description until configuration adds converters. */
    filter->source = filter->graph->filters[0];
    filter->sink = filter->graph->filters[filter->graph->nb_filters - 1];
    return avfilter_graph_config(filter->graph, NULL);
}

int yk_filter_send(struct yk_encoder_filter *filter, const char *chain, const AVFrame *frame)
{
    char text[sizeof filter->description] = "";
    int result = 0;

    yk_append(text, sizeof text, "", "buffer=width=%d:height=%d:pix_fmt=%d:time_base=1/%d",
              frame->width, frame->height, frame->format, AV_TIME_BASE);
#if YK_FFMPEG_7
    yk_append(text, sizeof text, ":", "colorspace=%d:range=%d", frame->colorspace,
              frame->color_range);
    /* Filters overwrite each frame's aspect ratio with the one declared here. */
    if (frame->sample_aspect_ratio.num > 0 && frame->sample_aspect_ratio.den > 0) {
        yk_append(text, sizeof text, ":", "pixel_aspect=%d/%d", frame->sample_aspect_ratio.num,
                  frame->sample_aspect_ratio.den);
    }
#endif
    yk_append(text, sizeof text, ",", "%s,buffersink", chain);
    if (strcmp(text, filter->description) != 0) {
        yk_filter_reset(filter);
        memcpy(filter->description, text, sizeof text);
        result = build(filter);
    }
    if (result < 0) {
        yk_filter_reset(filter);
        return result;
    }
    return av_buffersrc_write_frame(filter->source, frame);
}

int yk_filter_flush(struct yk_encoder_filter *filter)
{
    return filter->graph == NULL ? 0 : av_buffersrc_add_frame(filter->source, NULL);
}

int yk_filter_receive(struct yk_encoder_filter *filter, AVFrame *frame)
{
    int result =
        filter->graph == NULL ? AVERROR(EAGAIN) : av_buffersink_get_frame(filter->sink, frame);

    if (result >= 0) {
        frame->pts =
            av_rescale_q(frame->pts, av_buffersink_get_time_base(filter->sink), AV_TIME_BASE_Q);
    }
    return result;
}

int yk_filter_apply(struct yk_encoder_filter *filter, const char *chain, AVFrame *frame)
{
    int result = yk_filter_send(filter, chain, frame);

    av_frame_unref(frame);
    return result < 0 ? result : yk_filter_receive(filter, frame);
}
