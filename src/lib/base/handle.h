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
