/* pipeline.h - a thread that encodes one frame while the caller reads and decodes the next. It has
 * no queue: the caller waits until the thread takes its frame. While it runs, it is the thread that
 * sends video. Functions that return int return 0 or a libav error. */
#pragma once

#include <pthread.h>

#include "encoder/source.h"

/* Zero this at the start. */
struct yk_pipeline {
    bool is_running;
    /* private */
    struct yk_source *source;
    pthread_t thread;
    pthread_mutex_t lock;
    pthread_cond_t has_changed;
    AVFrame *frame; /* offered to the thread, or NULL */
    int64_t decoding_us;
    int error;
};

int yk_pipeline_start(struct yk_pipeline *pipeline, struct yk_source *source);
/* Hands over a frame that took `decoding_us` to make. An error may be that of an earlier frame. */
int yk_pipeline_send(struct yk_pipeline *pipeline, const AVFrame *frame, int64_t decoding_us);
/* Waits for the last frame. Does nothing if the pipeline is not running. */
void yk_pipeline_stop(struct yk_pipeline *pipeline);
