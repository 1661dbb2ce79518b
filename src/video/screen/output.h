/* output.h - switches the screen's output off when it is not used, so that the television goes to
 * standby. Only an X server can be asked for it (DPMS); elsewhere the picture is black. */
#pragma once

#include <stdbool.h>

#include "core/wire/types.h"

struct xcb_connection_t;

struct yk_output {
    struct xcb_connection_t *server; /* NULL: none that can switch it off */
    bool kept_timers;                /* the server switched the output off by itself before */
    yk_time after;                   /* without use; 0: never */
    yk_time used_at;
    bool is_off;
};

/* Connects to the X server, unless `after` is 0. */
void yk_output_open(struct yk_output *output, yk_time after, yk_time now);
/* Call this several times a second. Returns true while the picture has to be black; the output goes
 * off a moment later. */
bool yk_output_turn(struct yk_output *output, bool is_used, yk_time now);
