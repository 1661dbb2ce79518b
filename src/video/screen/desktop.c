#include "screen/desktop.h"

#include <stdlib.h>
#include <string.h>
#include <xcb/xcb.h>

#define GNOME_NAME "GNOME Shell"

xcb_connection_t *yk_desktop_connect(uint32_t *root)
{
    int number = 0;
    xcb_connection_t *server = xcb_connect(NULL, &number);
    xcb_screen_iterator_t screens;

    if (xcb_connection_has_error(server) != 0) { /* also if there is no screen of that number */
        xcb_disconnect(server);
        return NULL;
    }
    screens = xcb_setup_roots_iterator(xcb_get_setup(server));
    for (; number > 0; number--) {
        xcb_screen_next(&screens);
    }
    *root = screens.data->root;
    return server;
}

bool yk_desktop_is_running(xcb_connection_t *server, uint32_t root)
{
    xcb_get_window_attributes_reply_t *window =
        xcb_get_window_attributes_reply(server, xcb_get_window_attributes(server, root), NULL);
    bool is_managed =
        window != NULL && (window->all_event_masks & XCB_EVENT_MASK_SUBSTRUCTURE_REDIRECT) != 0;

    free(window);
    return is_managed;
}

uint32_t yk_desktop_atom(xcb_connection_t *server, const char *name, size_t size)
{
    xcb_intern_atom_reply_t *reply =
        xcb_intern_atom_reply(server, xcb_intern_atom(server, false, (uint16_t)size, name), NULL);
    xcb_atom_t atom = reply != NULL ? reply->atom : XCB_ATOM_NONE;

    free(reply);
    return atom;
}

bool yk_desktop_read_property(xcb_connection_t *server, uint32_t window, uint32_t atom, void *out,
                              uint32_t size)
{
    xcb_get_property_reply_t *value = xcb_get_property_reply(
        server, xcb_get_property(server, false, window, atom, XCB_ATOM_ANY, 0, size), NULL);
    bool is_found = value != NULL && xcb_get_property_value_length(value) >= (int)size;

    if (is_found) {
        memcpy(out, xcb_get_property_value(value), size);
    }
    free(value);
    return is_found;
}

void yk_desktop_write_property(xcb_connection_t *server, uint32_t window, uint32_t atom,
                               const void *value, uint32_t size)
{
    if (atom != XCB_NONE) {
        xcb_change_property(server, XCB_PROP_MODE_REPLACE, window, atom, XCB_ATOM_CARDINAL, 8, size,
                            value);
        xcb_flush(server);
    }
}

enum yk_desktop yk_desktop_find(void)
{
    xcb_window_t root, manager = XCB_WINDOW_NONE;
    xcb_connection_t *server = yk_desktop_connect(&root);
    char name[sizeof GNOME_NAME] = "";
    bool is_running;

    if (server == NULL) {
        return YK_DESKTOP_NONE;
    }
    yk_desktop_read_property(server, root, YK_ATOM(server, "_NET_SUPPORTING_WM_CHECK"), &manager,
                             sizeof manager);
    yk_desktop_read_property(server, manager, YK_ATOM(server, "_NET_WM_NAME"), name,
                             sizeof name - 1);
    is_running = yk_desktop_is_running(server, root);
    xcb_disconnect(server);
    if (strcmp(name, GNOME_NAME) == 0) {
        return YK_DESKTOP_GNOME;
    }
    return is_running ? YK_DESKTOP_OTHER : YK_DESKTOP_NONE;
}
