/* worker.h - sends the core's requests to boxes, one job at a time. A request can block for minutes,
 * so it runs in a thread that the server does not wait for when it stops. */
#pragma once

#include <pthread.h>
#include <uv.h>

#include "config/config.h"
#include "control/core/model/box_job.h"

/* Needs static storage, because the thread can outlive the loop. The owner fills the first four
 * members. */
struct yk_box_worker {
    const struct yk_config *config; /* the site's network and key file */
    const struct yk_auth *auth;
    void *owner;
    void (*done)(void *owner, const struct yk_box_results *results); /* called on the loop */

    uv_async_t ended;
    pthread_mutex_t mutex; /* for `is_closed` and `ended` */
    bool is_closed;

    /* The thread's, while it runs. */
    struct yk_box_task *task;
};

void yk_box_worker_open(struct yk_box_worker *worker, uv_loop_t *loop);
/* Copies `job`. */
void yk_box_worker_begin(struct yk_box_worker *worker, const struct yk_box_job *job);
/* Abandons a job that is running. */
void yk_box_worker_close(struct yk_box_worker *worker);
