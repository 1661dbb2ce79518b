/* computer.h - performs YK_CONTROL_COMPUTE in a forked child, which ends with the server. A thread
 * reads its answer. Other threads may hold any lock during the fork, and only malloc's are released
 * in the child. So it must not log, or use stdio's streams or the C library's time functions. */
#pragma once

#include "base/work.h"
#include "control/core/control.h"

struct yk_computer {
    void *owner;
    void (*done)(void *owner, json_t *computed); /* borrowed; NULL: it has failed */

    pid_t child; /* not above 0: there is none */
    int error;   /* errno: why there is none */
    int from_child;
    bool is_cancelled;
    yk_time deadline;
    struct yk_work work;
    json_t *computed;
};

/* Computes one answer. `done` is called in any case, and never from inside this function. */
void yk_computer_begin(struct yk_computer *computer, uv_loop_t *loop, struct yk_control *core,
                       yk_time deadline);
/* For a stop. Kills the child, if there is one. `done` follows. */
void yk_computer_cancel(struct yk_computer *computer);
