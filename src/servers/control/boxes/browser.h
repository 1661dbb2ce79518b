/* browser.h - asks avahi-daemon which boxes announce a service type. Avahi's calls can block, so
 * they run in a thread. It opens no network socket, and logs nothing. */
#pragma once

#include "control/boxes/threads.h"
#include "control/core/model/box_job.h"

/* Needs static storage, because the thread can outlive the loop. The owner fills the first three
 * members. */
struct yk_box_browser {
    const char *type; /* NULL: that of waiting boxes */
    void *owner;
    void (*changed)(void *owner, const struct yk_box_discovery *discovery); /* called on the loop */

    struct yk_box_threads threads;
    struct yk_box_discovery newest; /* under their mutex */
};

void yk_box_browser_open(struct yk_box_browser *browser, uv_loop_t *loop);
