/* hotplug.h - switches on displays that are connected after the X server has started. Xorg leaves
 * that to the desktop, so nothing is changed where one is running. */
#pragma once

#include "screen/window_place.h"

struct yk_hotplug {
    struct xcb_connection_t *server; /* NULL: there is none with RandR 1.3 */
    uint32_t root;
    uint64_t layout; /* a hash of the areas that the outputs showed at the start */
    struct yk_window_place place;
};

/* Connects, and switches on the displays that came late. Call this before the window is opened.
 * Returns false and `why` if it has no place. */
bool yk_hotplug_open(struct yk_hotplug *hotplug, const struct yk_player_options *options,
                     struct yk_refusal *why);
/* Call this several times a second. Returns true when the window has lost its place, or the outputs
 * show other areas than at the start, so that it no longer fits. */
bool yk_hotplug_turn(struct yk_hotplug *hotplug);
