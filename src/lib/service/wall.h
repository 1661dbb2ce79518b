/* wall.h - reads the wall clock, and detects when it is set while the agent runs. */
#pragma once

#include <uv.h>

#include "base/clock.h"

struct yk_wall_watch {
    uv_poll_t poll;
    int fd;
    void *owner;
    void (*stepped)(void *owner);
};

/* Returns 0 or a negative libuv error. `stepped` is called from the loop after the clock was
 * set. If the kernel cannot report that, this is logged, and `stepped` is never called. */
int yk_wall_open(struct yk_wall_watch *watch, uv_loop_t *loop, void *owner,
                 void (*stepped)(void *owner));
/* The memory must stay until the loop has run once more. */
void yk_wall_close(struct yk_wall_watch *watch);
