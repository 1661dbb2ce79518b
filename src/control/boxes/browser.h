/* browser.h - asks avahi-daemon which boxes are waiting for adoption. Avahi's calls can block, so
 * they run in a thread. It opens no network socket, and logs nothing. */
#pragma once

#include <pthread.h>
#include <uv.h>

#include "control/core/model/box_job.h"

/* Needs static storage, because the thread can outlive the loop. The owner fills the first two
 * members. */
struct yk_box_browser {
    void *owner;
    void (*changed)(void *owner, const struct yk_box_discovery *discovery); /* called on the loop */

    uv_async_t woken;
    pthread_mutex_t mutex; /* for `woken` and the members below */
    bool is_closed;
    struct yk_box_discovery newest;
};

void yk_box_browser_open(struct yk_box_browser *browser, uv_loop_t *loop);
void yk_box_browser_close(struct yk_box_browser *browser);
