#include "encoder/capture/pipeline.h"

#include <assert.h>
#include <libavutil/time.h>

#define WAIT_US 40000

/* Returns how late the thread woke up, which tells a stalled host from a stalled input. */
static int64_t wait_for_frame(struct yk_pipeline *pipeline)
{
    int64_t late = 0;

    while (pipeline->is_running && pipeline->frame == NULL) {
        int64_t until = av_gettime_relative() + WAIT_US, now;
        struct timespec time = {until / AV_TIME_BASE, (long)(until % AV_TIME_BASE * 1000)};

        pthread_cond_timedwait(&pipeline->has_changed, &pipeline->lock, &time);
        now = av_gettime_relative();
        late = FFMAX(late, now - until);
    }
    return late;
}

/* Releases the lock meanwhile. The slower of the two threads limits the frame rate. */
static int encode(struct yk_pipeline *pipeline, int64_t late)
{
    const struct yk_source *source = pipeline->source;
    AVFrame *frame = pipeline->frame;
    int64_t start = av_gettime_relative() - late, decoding_us = pipeline->decoding_us, encoding_us;
    int error = pipeline->error;

    pipeline->frame = NULL;
    pthread_mutex_unlock(&pipeline->lock);
    pthread_cond_signal(&pipeline->has_changed);
    error = error < 0 ? error : yk_output_video(source->output, frame);
    av_frame_free(&frame);
    encoding_us = av_gettime_relative() - start;
    (void)yk_load_count_live(yk_output_load(source->output), FFMAX(encoding_us, decoding_us),
                             source->path);
    pthread_mutex_lock(&pipeline->lock);
    return error;
}

static void *run(void *argument)
{
    struct yk_pipeline *pipeline = argument;

    pthread_mutex_lock(&pipeline->lock);
    while (pipeline->is_running) {
        int64_t late = wait_for_frame(pipeline);

        if (pipeline->frame != NULL) {
            pipeline->error = encode(pipeline, late);
        }
    }
    pthread_mutex_unlock(&pipeline->lock);
    return NULL;
}

int yk_pipeline_start(struct yk_pipeline *pipeline, struct yk_source *source)
{
    pthread_condattr_t attributes;
    int error;

    assert(!pipeline->is_running);
    *pipeline = (struct yk_pipeline){
        .is_running = true, .source = source, .lock = PTHREAD_MUTEX_INITIALIZER};
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&pipeline->has_changed, &attributes);
    error = pthread_create(&pipeline->thread, NULL, run, pipeline);
    if (error != 0) {
        pipeline->is_running = false;
    }
    return AVERROR(error);
}

int yk_pipeline_send(struct yk_pipeline *pipeline, const AVFrame *frame, int64_t decoding_us)
{
    AVFrame *reference = av_frame_clone(frame);
    int error;

    assert(pipeline->is_running);
    if (reference == NULL) {
        return AVERROR(ENOMEM);
    }
    pthread_mutex_lock(&pipeline->lock);
    pipeline->frame = reference;
    pipeline->decoding_us = decoding_us;
    pthread_cond_signal(&pipeline->has_changed);
    while (pipeline->frame != NULL) {
        pthread_cond_wait(&pipeline->has_changed, &pipeline->lock);
    }
    error = pipeline->error;
    pthread_mutex_unlock(&pipeline->lock);
    return error;
}

void yk_pipeline_stop(struct yk_pipeline *pipeline)
{
    if (pipeline->is_running) {
        pthread_mutex_lock(&pipeline->lock);
        pipeline->is_running = false;
        pthread_mutex_unlock(&pipeline->lock);
        pthread_cond_signal(&pipeline->has_changed);
        pthread_join(pipeline->thread, NULL);
    }
}
