/* window_place.h - puts the window on the X output that --mpv fs-screen-name names. While that is
 * missing, the screen borrows the one that mpv would take, unless another screen has claimed it. */
#pragma once

#include <xcb/randr.h>

#include "screen/player.h"

struct yk_window_place {
    xcb_connection_t *server; /* NULL: mpv alone places the window */
    xcb_window_t root;
    xcb_atom_t wanted, used; /* names of outputs, or XCB_NONE */
    xcb_window_t window;     /* for mpv to fill; XCB_NONE: it opens its own */
    bool needs_number; /* on a desktop, mpv up to 0.36 takes the output only as Xinerama's number */
    int64_t number;    /* of `used` */
};

/* Call this before mpv opens its window. Returns false and `why` if it must not. */
bool yk_window_place_open(struct yk_window_place *place, xcb_connection_t *server,
                          xcb_window_t root, const struct yk_player_options *options,
                          struct yk_refusal *why);
/* Call this several times a second. Returns false when the window has to leave its output. It waits
 * for the server only if the outputs have changed, or the screen has borrowed one. */
bool yk_window_place_keep(const struct yk_window_place *place, bool has_changed);
/* The output that the screen which has claimed this one wants; `unclaimed` if there is no claim. */
xcb_atom_t yk_window_place_claimant(xcb_connection_t *server, xcb_window_t root, xcb_atom_t output,
                                    xcb_atom_t unclaimed);
