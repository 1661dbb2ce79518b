/* worker.h - performs a display's request in a thread, so that a dialogue with a slow device can be
 * written in sequence and never delays the loop. */
#pragma once

#include "base/work.h"
#include "display/display.h"

struct yk_display_worker {
    struct yk_display_env env;
    void *self;
    void (*run)(void *self);     /* in the thread: performs `request` and fills `result` */
    void (*release)(void *self); /* on the loop, after the close */
    enum yk_display_request request;
    struct yk_display_result result;
    struct yk_work work;
    int cancel; /* an eventfd, while `is_busy` */
    bool is_busy, is_closed;
};

/* The first four members must be set, and the others zeroed, before the first call. */
void yk_display_worker_start(struct yk_display_worker *worker, enum yk_display_request request);
void yk_display_worker_close(struct yk_display_worker *worker);

/* For the thread: waits for poll events of `fd`, which may be -1, until a time of yk_now. Returns
 * false with errno ETIMEDOUT or ECANCELED. */
bool yk_display_worker_wait(const struct yk_display_worker *worker, int fd, short events,
                            yk_time until);
bool yk_display_worker_is_cancelled(const struct yk_display_worker *worker);
