#include "encoder/stage.h"

#include <assert.h>
#include <libavutil/avutil.h>
#include <libavutil/time.h>

#define WAIT_US 10000

/* Returns how late the thread woke up, which tells a stalled host from a stalled input. */
static int64_t wait_for_item(struct yk_stage *stage)
{
    int64_t late = 0;

    while (stage->is_running && stage->item.frame == NULL) {
        if (!stage->measures_lateness) {
            pthread_cond_wait(&stage->has_changed, &stage->lock);
            continue;
        }

        int64_t until = av_gettime_relative() + WAIT_US, now;
        struct timespec time = {.tv_sec = until / AV_TIME_BASE,
                                .tv_nsec = (long)(until % AV_TIME_BASE * 1000)};

        pthread_cond_timedwait(&stage->has_changed, &stage->lock, &time);
        now = av_gettime_relative();
        late = FFMAX(late, now - until);
    }
    return late;
}

static void *run(void *argument)
{
    struct yk_stage *stage = argument;

    for (int error = 0;;) {
        pthread_mutex_lock(&stage->lock);
        stage->error = stage->error < 0 ? stage->error : error;

        int64_t late = wait_for_item(stage);
        struct yk_stage_item item = stage->item;

        stage->item.frame = NULL;
        pthread_mutex_unlock(&stage->lock);
        pthread_cond_broadcast(&stage->has_changed);
        if (item.frame == NULL) {
            return NULL;
        }
        error = stage->work(stage->context, item, late);
    }
}

int yk_stage_start(struct yk_stage *stage, yk_stage_work *work, void *context,
                   bool measures_lateness)
{
    pthread_condattr_t attributes;
    int error;

    assert(!stage->is_running);
    *stage = (struct yk_stage){.is_running = true,
                               .measures_lateness = measures_lateness,
                               .work = work,
                               .context = context,
                               .lock = PTHREAD_MUTEX_INITIALIZER};
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&stage->has_changed, &attributes);
    error = pthread_create(&stage->thread, NULL, run, stage);
    if (error != 0) {
        stage->is_running = false;
    }
    return AVERROR(error);
}

void yk_stage_wait(struct yk_stage *stage)
{
    assert(stage->is_running);
    pthread_mutex_lock(&stage->lock);
    while (stage->item.frame != NULL) {
        pthread_cond_wait(&stage->has_changed, &stage->lock);
    }
    pthread_mutex_unlock(&stage->lock);
}

int yk_stage_give(struct yk_stage *stage, struct yk_stage_item item)
{
    int error;

    yk_stage_wait(stage);
    pthread_mutex_lock(&stage->lock);
    stage->item = item;
    error = item.frame == NULL ? AVERROR(ENOMEM) : stage->error;
    pthread_mutex_unlock(&stage->lock);
    pthread_cond_broadcast(&stage->has_changed);
    return error;
}

void yk_stage_stop(struct yk_stage *stage)
{
    if (stage->is_running) {
        pthread_mutex_lock(&stage->lock);
        stage->is_running = false;
        pthread_mutex_unlock(&stage->lock);
        pthread_cond_broadcast(&stage->has_changed);
        pthread_join(stage->thread, NULL);
    }
}
