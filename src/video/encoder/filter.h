/* filter.h - a chain of video filters that is rebuilt when its input changes size or format.
 * Each pts is in microseconds. Functions that return int return 0 or a libav error. */
#pragma once

#include <libavfilter/avfilter.h>

#define YK_FILTER_CHAIN_MAX 1024

/* Starts zeroed. */
struct yk_encoder_filter {
    AVFilterGraph *graph;
    AVFilterContext *source, *sink;
    char description[2 * YK_FILTER_CHAIN_MAX];
};

/* Frees the graph and the frames in it. The filter can be used again. */
void yk_filter_reset(struct yk_encoder_filter *filter);
/* Passes a frame to `chain`, which is in libavfilter's syntax and must contain no user's text. */
int yk_filter_send(struct yk_encoder_filter *filter, const char *chain, const AVFrame *frame);
/* Marks the end of the input, so that delayed frames can be received. */
int yk_filter_flush(struct yk_encoder_filter *filter);
/* AVERROR(EAGAIN) or AVERROR_EOF if no frame is ready. */
int yk_filter_receive(struct yk_encoder_filter *filter, AVFrame *frame);
/* Replaces `frame` with the output of a chain that has no delay. */
int yk_filter_apply(struct yk_encoder_filter *filter, const char *chain, AVFrame *frame);
