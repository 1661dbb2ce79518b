/* worker.h - sends the core's requests to boxes, each job in its own thread. */
#pragma once

#include "config/config.h"
#include "control/boxes/own_key.h"
#include "control/boxes/threads.h"
#include "control/core/model/box_job.h"

/* Needs static storage, because the thread can outlive the loop. The owner fills the first five
 * members. */
struct yk_box_worker {
    const struct yk_config *config; /* the site's network and key file */
    struct yk_auth *auth;           /* a key rotation changes it */
    const char *database;
    void *owner;
    void (*done)(void *owner, const struct yk_box_results *results); /* called on the loop */

    struct yk_own_key own_key;
    struct yk_box_threads threads;
    struct yk_box_task *ended; /* a list, under their mutex */
};

void yk_box_worker_open(struct yk_box_worker *worker, uv_loop_t *loop);
/* Copies `job`. */
void yk_box_worker_begin(struct yk_box_worker *worker, const struct yk_box_job *job);
