/* threads.h - threads that can block for minutes, so the server does not wait for them when it
 * stops. They pass their results to the loop under one mutex. */
#pragma once

#include <pthread.h>
#include <stdbool.h>
#include <uv.h>

#define YK_BOX_STACK_BYTES ((size_t)512 * 1024)

/* Needs static storage, because a thread can outlive the loop. */
struct yk_box_threads {
    pthread_mutex_t mutex; /* also for what the owner shares with its threads */
    uv_async_t woken;      /* its `data` is the owner */
    bool is_closed;
};

void yk_box_threads_open(struct yk_box_threads *threads, uv_loop_t *loop, void *owner,
                         uv_async_cb on_woken);
bool yk_box_thread_start(void *(*run)(void *argument), void *argument);
/* Releases the mutex, and optionally wakes the loop. False: the loop has closed. */
bool yk_box_threads_unlock(struct yk_box_threads *threads, bool wakes_loop);
void yk_box_threads_close(struct yk_box_threads *threads);
