/* stage.h - a thread that works on one frame while its caller prepares the next. It has no queue:
 * one item at most waits for it. Functions that return int return 0 or a libav error. */
#pragma once

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>

struct yk_stage_item {
    void *frame;   /* an AVFrame or an AVPacket */
    bool is_still; /* the picture does not move */
};

/* Takes over `item`. `late_us` is how long the host kept the thread from running while it waited. */
typedef int yk_stage_work(void *context, struct yk_stage_item item, int64_t late_us);

/* Zero this at the start. */
struct yk_stage {
    bool is_running;
    /* private */
    bool measures_lateness;
    yk_stage_work *work;
    void *context;
    struct yk_stage_item item;
    pthread_t thread;
    pthread_mutex_t lock;
    pthread_cond_t has_changed;
    int error; /* the first */
};

/* Without `measures_lateness`, `late_us` is 0, and the thread sleeps until it has work. */
int yk_stage_start(struct yk_stage *stage, yk_stage_work *work, void *context,
                   bool measures_lateness);
/* Waits until the thread has begun the last item. */
void yk_stage_wait(struct yk_stage *stage);
/* Does the same, and then hands over the next; a NULL frame counts as a lack of memory. An error
 * may be that of an earlier item. */
int yk_stage_give(struct yk_stage *stage, struct yk_stage_item item);
/* Waits until all work is done. Does nothing if the stage is not running. */
void yk_stage_stop(struct yk_stage *stage);
