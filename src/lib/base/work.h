/* work.h - runs slow work like a save in a thread, and reports its end on the loop. If no
 * thread can be started, the work runs at once and blocks the loop. (libuv's own thread pool
 * would abort the process.) All work must be started from one loop. */
#pragma once

#include <uv.h>

#define YK_WORK_THREADS_MAX 32 /* further work waits, and starts in the order of arrival */
/* Background work can take only this many of those threads, and starts after all other work. So it
 * cannot hold up that work, even if it hangs. */
#define YK_WORK_BACKGROUND_MAX 16

struct yk_work {
    struct yk_work *next; /* while waiting for a thread */
    uv_thread_t thread;
    uv_async_t ended;
    _Bool has_thread;
    _Bool is_background; /* set by the owner, while the work is idle */
    void *owner;
    void (*run)(void *owner); /* runs in the thread */
    void (*done)(
        void *
            /* called on the loop, never from inside yk_work_begin; may begin the next work */
            owner);
};

/* Starts `run`. Each `work` can do one thing at a time, and must stay valid
 * until `done` is called. */
void yk_work_begin(struct yk_work *work, uv_loop_t *loop, void *owner, void (*run)(void *owner),
                   void (*done)(void *owner));

/* errno: why the last work had no thread; 0: it had one. */
int yk_work_threadless(void);
