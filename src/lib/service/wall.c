#include "service/wall.h"

#include <errno.h>
#include <string.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#include "base/handle.h"
#include "service/log.h"

/* Arms a timer that never expires; the kernel cancels it when the clock is set. */
static int arm(int fd)
{
    struct itimerspec never = {.it_value.tv_sec = INT32_MAX};

    never.it_value.tv_sec += time(NULL);
    return timerfd_settime(fd, TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET, &never, NULL);
}

static void readable(uv_poll_t *poll, int status, int events)
{
    struct yk_wall_watch *watch = poll->data;
    uint64_t expirations;

    (void)status;
    (void)events;
    if (read(watch->fd, &expirations, sizeof expirations) < 0 && errno != ECANCELED) {
        return;
    }
    arm(watch->fd);
    watch->stepped(watch->owner);
}

int yk_wall_open(struct yk_wall_watch *watch, uv_loop_t *loop, void *owner,
                 void (*stepped)(void *owner))
{
    int error;

    watch->owner = owner;
    watch->stepped = stepped;
    watch->fd = timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK | TFD_CLOEXEC);
    if (watch->fd < 0) {
        return -errno;
    }
    if (arm(watch->fd) != 0) {
        yk_log(YK_LOG_WARNING,
               "this kernel does not report changes of the clock (%s); restart this program after "
               "setting the clock",
               strerror(errno));
    }
    error = yk_poll_open(loop, &watch->poll, watch->fd, watch, readable);
    if (error != 0) {
        close(watch->fd);
    }
    return error;
}

void yk_wall_close(struct yk_wall_watch *watch)
{
    uv_close((uv_handle_t *)&watch->poll, NULL);
    close(watch->fd);
}
