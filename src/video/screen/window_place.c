#include "screen/window_place.h"

#include <mpv/client.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "screen/desktop.h"
#include "screen/mpv_settings.h"

#define CLAIM_TIME (20 * YK_SECOND) /* outlasts a player's restart */
#define BORROW_DELAY_S 3            /* for the claims of screens that start at the same time */

/* The value of the root window's property that has an output's name. */
struct claim {
    yk_time until;
    uint64_t wanted;
};

xcb_atom_t yk_window_place_claimant(xcb_connection_t *server, xcb_window_t root, xcb_atom_t output,
                                    xcb_atom_t unclaimed)
{
    struct claim claim = {0};

    yk_desktop_read_property(server, root, output, &claim, sizeof claim);
    return claim.until > yk_now() ? (xcb_atom_t)claim.wanted : unclaimed;
}

/* RandR has a monitor for each output that is on, even if its TV is disconnected. Returns false if
 * it does not list them: it is too old, or somebody has defined other monitors. Their order is
 * Xinerama's, with the primary first. */
static bool choose(const struct yk_window_place *place, xcb_randr_monitor_info_t *chosen,
                   int64_t *number)
{
    xcb_randr_get_monitors_reply_t *all = xcb_randr_get_monitors_reply(
        place->server, xcb_randr_get_monitors(place->server, place->root, true), NULL);
    bool is_listed = true;

    *chosen = (xcb_randr_monitor_info_t){.x = INT16_MAX};
    if (all == NULL) {
        return false;
    }
    for (xcb_randr_monitor_info_iterator_t each = xcb_randr_get_monitors_monitors_iterator(all);
         each.rem > 0; xcb_randr_monitor_info_next(&each)) {
        bool has_wanted = place->wanted != XCB_NONE && chosen->name == place->wanted;
        bool is_default = place->needs_number ? chosen->name == XCB_NONE
                                              : each.data->x + each.data->y < chosen->x + chosen->y;

        if (each.data->name == place->wanted || (!has_wanted && is_default)) {
            *chosen = *each.data;
            *number = all->nMonitors - each.rem;
        }
        is_listed &= each.data->automatic;
    }
    free(all);
    return is_listed;
}

static bool is_borrowed(const struct yk_window_place *place)
{
    return place->wanted != XCB_NONE && place->wanted != place->used;
}

/* A missing output is claimed too, so that nobody borrows it when it appears. */
static bool renew_claims(const struct yk_window_place *place)
{
    const struct claim own = {yk_now() + CLAIM_TIME, place->wanted};
    bool may_use =
        !is_borrowed(place) || (place->used != XCB_NONE &&
                                yk_window_place_claimant(place->server, place->root, place->used,
                                                         place->wanted) == place->wanted);

    yk_desktop_write_property(place->server, place->root, place->wanted, &own, sizeof own);
    if (may_use && place->used != place->wanted) {
        yk_desktop_write_property(place->server, place->root, place->used, &own, sizeof own);
    }
    return may_use;
}

static const char *option(const struct yk_player_options *options, const char *start)
{
    const char *value = yk_mpv_find_option(options->mpv, options->mpv_count, start);

    return value != NULL ? value : "";
}

static void create_window(struct yk_window_place *place, const xcb_randr_monitor_info_t *area)
{
    xcb_connection_t *server = place->server;
    xcb_atom_t full_screen = YK_ATOM(server, "_NET_WM_STATE_FULLSCREEN");

    place->window = xcb_generate_id(server);
    xcb_create_window(server, XCB_COPY_FROM_PARENT, place->window, place->root, area->x, area->y,
                      area->width, area->height, 0, XCB_WINDOW_CLASS_INPUT_OUTPUT,
                      XCB_COPY_FROM_PARENT, XCB_CW_BACK_PIXEL, &(uint32_t){0});
    /* For a window manager that starts later. */
    xcb_change_property(server, XCB_PROP_MODE_REPLACE, place->window,
                        YK_ATOM(server, "_NET_WM_STATE"), XCB_ATOM_ATOM, 32, 1, &full_screen);
    free(xcb_request_check(server, xcb_map_window_checked(server, place->window)));
}

bool yk_window_place_open(struct yk_window_place *place, xcb_connection_t *server,
                          xcb_window_t root, const struct yk_player_options *options,
                          struct yk_refusal *why)
{
    bool is_full = strcmp(option(options, "fs="), "no") != 0;
    const char *name = is_full ? option(options, "fs-screen-name=") : "";
    bool is_placed_otherwise = option(options, "fs-screen=")[0] != '\0' ||
                               option(options, "screen=")[0] != '\0' ||
                               (!is_full && option(options, "screen-name=")[0] != '\0');
    bool has_desktop = server != NULL && yk_desktop_is_running(server, root);
    xcb_randr_monitor_info_t area;

    *place = (struct yk_window_place){.server = server,
                                      .root = root,
                                      .needs_number = has_desktop && mpv_client_api_version() <
                                                                         MPV_MAKE_VERSION(2, 2)};
    if (server != NULL && name[0] != '\0') {
        place->wanted = YK_ATOM(server, name);
    }
    if (server == NULL || yk_mpv_has_display("WAYLAND_DISPLAY") ||
        strcmp(option(options, "vo="), "null") == 0 || is_placed_otherwise ||
        !choose(place, &area, &place->number)) {
        *place = (struct yk_window_place){0};
        return true;
    }
    place->used = area.name;
    if (renew_claims(place) && is_borrowed(place)) {
        sleep(BORROW_DELAY_S);
    }
    if (!renew_claims(place)) {
        return yk_refuse(why, YK_EXIT_NOT_YET,
                         "output \"%.40s\": unknown or switched off; connect its TV, or give "
                         "fs-screen-name a name that xrandr lists",
                         name);
    }
    /* mpv does not find an output whose TV is disconnected, and 0.35 then confuses the others. */
    if (place->wanted != XCB_NONE && !has_desktop) {
        create_window(place, &area);
    }
    return true;
}

bool yk_window_place_keep(const struct yk_window_place *place, bool has_changed)
{
    xcb_randr_monitor_info_t area;
    bool has_moved = has_changed && place->wanted != XCB_NONE &&
                     choose(place, &area, &(int64_t){0}) && area.name != place->used;

    return place->server == NULL || (!has_moved && renew_claims(place));
}
