/* desktop.h - finds out whether a desktop manages the X server, and which one. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

struct xcb_connection_t;

enum yk_desktop { YK_DESKTOP_NONE, YK_DESKTOP_GNOME, YK_DESKTOP_OTHER };

/* Connects to the server that DISPLAY names, and gives its root window. NULL if that fails. */
struct xcb_connection_t *yk_desktop_connect(uint32_t *root);
/* True if the server has a window manager. */
bool yk_desktop_is_running(struct xcb_connection_t *server, uint32_t root);
uint32_t yk_desktop_atom(struct xcb_connection_t *server, const char *name, size_t size);
#define YK_ATOM(server, name) yk_desktop_atom(server, name, strlen(name))
/* False, and `out` is unchanged, unless the property has at least `size` bytes. */
bool yk_desktop_read_property(struct xcb_connection_t *server, uint32_t window, uint32_t atom,
                              void *out, uint32_t size);
void yk_desktop_write_property(struct xcb_connection_t *server, uint32_t window, uint32_t atom,
                               const void *value, uint32_t size);
/* Makes a connection of its own, so call this before yk_sandbox_calls. */
enum yk_desktop yk_desktop_find(void);
