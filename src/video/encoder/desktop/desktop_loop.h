/* desktop_loop.h - sends the screen of an X server as it changes. Functions return 0 or a libav
 * error. */
#pragma once

#include "encoder/desktop/desktop_grab.h"
#include "encoder/source.h"

struct yk_desktop_loop {
    /* Set by the owner. */
    struct yk_grabber grabber;
    const char *name; /* in a report of overload */
    bool is_held;     /* the last picture is repeated, and the screen is not read */

    bool has_sent;
    int64_t period, due, earliest;
};

/* Starts the output. */
int yk_desktop_loop_start(struct yk_desktop_loop *loop, struct yk_source *source);
/* Waits for a change, for at most a frame's period, and sends a frame if one is due. */
int yk_desktop_loop_step(struct yk_desktop_loop *loop, struct yk_source *source);
