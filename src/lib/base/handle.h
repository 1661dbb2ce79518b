/* handle.h - opens and closes handles of the event loop. */
#pragma once

#include <uv.h>

/* Calls `ready` whenever `fd` is readable, and makes it non-blocking. Returns 0 or a negative libuv
 * error. */
static inline int yk_poll_open(uv_loop_t *loop, uv_poll_t *poll, int fd, void *owner,
                               uv_poll_cb ready)
{
    int error = uv_poll_init(loop, poll, fd);

    poll->data = owner;
    return error != 0 ? error : uv_poll_start(poll, UV_READABLE, ready);
}

/* Calls `due` once, no earlier than `deadline` (uv_hrtime). UINT64_MAX stops the timer. */
static inline void yk_timer_start_at(uv_timer_t *timer, uv_timer_cb due, uint64_t deadline)
{
    const uint64_t now = uv_hrtime(), millisecond = 1000000;

    if (deadline == UINT64_MAX) {
        uv_timer_stop(timer);
    } else {
        uv_update_time(timer->loop); /* the timer is relative to the loop's time */
        uv_timer_start(timer, due, deadline > now ? (deadline - now) / millisecond + 1 : 0, 0);
    }
}

/* False for zeroed memory, whose handle was never opened. */
static inline _Bool yk_handle_is_open(const void *handle)
{
    return ((const uv_handle_t *)handle)->type != UV_UNKNOWN_HANDLE && !uv_is_closing(handle);
}

static inline void yk_handle_close(void *handle)
{
    if (yk_handle_is_open(handle)) {
        uv_close(handle, NULL);
    }
}
