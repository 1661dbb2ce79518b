/* displays.h - decides which outputs of an X server the player switches on. Does no I/O. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Sets of outputs, with one bit for each. */
struct yk_displays {
    uint64_t connected, on, built_in;
    uint64_t wanted;  /* a screen has named it */
    uint64_t settled; /* from the last plan for this server */
    bool is_first;    /* there was none */
};

struct yk_display_plan {
    uint64_t switch_off, switch_on;
    uint64_t settled; /* if one of these is off, somebody wants that */
};

struct yk_display_plan yk_displays_plan(const struct yk_displays *displays);
