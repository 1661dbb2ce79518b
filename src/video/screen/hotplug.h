/* hotplug.h - switches on displays that are connected after the X server has started. Xorg leaves
 * that to the desktop, so nothing is changed where one is running. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct xcb_connection_t;

struct yk_hotplug {
    struct xcb_connection_t *server; /* NULL: there is none with RandR 1.3 */
    uint32_t root;
    uint64_t layout; /* a hash of the areas that the outputs showed at the start */
};

/* Connects, and switches on the displays that came late. Call this before the window is opened. */
void yk_hotplug_open(struct yk_hotplug *hotplug);
/* Call this several times a second; it waits for the server only after a change. Returns true when
 * the outputs show other areas than at the start, so that the window no longer fits. */
bool yk_hotplug_turn(struct yk_hotplug *hotplug);
