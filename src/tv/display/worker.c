#include "display/worker.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "base/clock.h"

static void run(void *owner)
{
    struct yk_display_worker *worker = owner;

    worker->run(worker->self);
}

static void finish(void *owner)
{
    struct yk_display_worker *worker = owner;
    struct yk_display_result result = worker->result; /* `done` may close the worker */

    close(worker->cancel);
    worker->is_busy = false;
    if (worker->is_closed) {
        worker->release(worker->self);
    } else {
        worker->env.done(worker->env.owner, &result);
    }
}

void yk_display_worker_start(struct yk_display_worker *worker, enum yk_display_request request)
{
    struct yk_display_result failure = {0};

    assert(!worker->is_busy && !worker->is_closed);
    worker->cancel = eventfd(0, EFD_CLOEXEC);
    if (worker->cancel < 0) {
        yk_display_fail(&failure, YK_FAULT_DISPLAY_CONTROL_FAILED,
                        "cannot start a request: %s; check the open file limit", strerror(errno));
        worker->env.done(worker->env.owner, &failure);
        return;
    }
    worker->request = request;
    worker->result = (struct yk_display_result){0};
    worker->is_busy = true;
    worker->work.is_background = true; /* a slow display must not delay a pairing's save */
    yk_work_begin(&worker->work, worker->env.loop, worker, run, finish);
}

void yk_display_worker_close(struct yk_display_worker *worker)
{
    worker->is_closed = true;
    if (worker->is_busy) {
        eventfd_write(worker->cancel, 1);
    } else {
        worker->release(worker->self);
    }
}

bool yk_display_worker_wait(const struct yk_display_worker *worker, int fd, short events,
                            yk_time until)
{
    for (yk_time now = yk_now(); now < until; now = yk_now()) {
        struct pollfd watched[] = {{.fd = worker->cancel, .events = POLLIN},
                                   {.fd = fd, .events = events}};

        if (poll(watched, 2, (int)((until - now) / YK_MS) + 1) > 0) {
            errno = ECANCELED;
            return watched[0].revents == 0;
        }
    }
    errno = ETIMEDOUT;
    return false;
}

bool yk_display_worker_is_cancelled(const struct yk_display_worker *worker)
{
    return poll(&(struct pollfd){.fd = worker->cancel, .events = POLLIN}, 1, 0) > 0;
}
