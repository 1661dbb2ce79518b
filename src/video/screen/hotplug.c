#include "screen/hotplug.h"

#include <stdlib.h>
#include <string.h>
#include <xcb/randr.h>

#include "screen/desktop.h"
#include "screen/displays.h"

#define OUTPUTS_MAX 64
#define PIXELS_PER_CM 38 /* 96 dpi, as Xorg assumes */
#define HASH_FACTOR 65599
/* A property of the root window, so that it outlasts the player and is shared by all screens. */
#define SETTLED "_YOKE_SETTLED_OUTPUTS"

/* The state of the server, as far as it is needed to add an output. */
struct layout {
    xcb_connection_t *server;
    xcb_window_t root;
    xcb_randr_get_screen_resources_current_reply_t *resources;
    int output_count;
    xcb_randr_get_output_info_reply_t *outputs[OUTPUTS_MAX]; /* NULL: it has vanished */
    uint16_t width, height;                                  /* of all that is shown */
    uint64_t hash;
};

/* The caller frees the result, which may be NULL. */
static xcb_randr_get_crtc_info_reply_t *read_crtc(const struct layout *layout,
                                                  xcb_randr_crtc_t crtc)
{
    return xcb_randr_get_crtc_info_reply(
        layout->server,
        xcb_randr_get_crtc_info(layout->server, crtc, layout->resources->config_timestamp), NULL);
}

static void measure(struct layout *layout)
{
    const xcb_randr_crtc_t *crtcs = xcb_randr_get_screen_resources_current_crtcs(layout->resources);

    layout->hash = layout->width = layout->height = 0;
    for (int i = 0; i < layout->resources->num_crtcs; i++) {
        xcb_randr_get_crtc_info_reply_t *crtc = read_crtc(layout, crtcs[i]);

        if (crtc != NULL && crtc->mode != XCB_NONE) {
            uint16_t right = (uint16_t)(crtc->x + crtc->width);
            uint16_t bottom = (uint16_t)(crtc->y + crtc->height);

            layout->width = right > layout->width ? right : layout->width;
            layout->height = bottom > layout->height ? bottom : layout->height;
            layout->hash = layout->hash * HASH_FACTOR + ((uint64_t)right << 48) +
                           ((uint64_t)bottom << 32) + ((uint64_t)crtc->width << 16) + crtc->height;
        }
        free(crtc);
    }
}

/* Switches the CRTC off if `output` is NULL. */
static void set_crtc(struct layout *layout, xcb_randr_crtc_t crtc, const xcb_randr_output_t *output,
                     xcb_randr_mode_t mode)
{
    xcb_randr_set_crtc_config_cookie_t request = xcb_randr_set_crtc_config(
        layout->server, crtc, XCB_CURRENT_TIME, layout->resources->config_timestamp,
        (int16_t)(output != NULL ? layout->width : 0), 0, mode, XCB_RANDR_ROTATION_ROTATE_0,
        output != NULL, output);

    free(xcb_randr_set_crtc_config_reply(layout->server, request, NULL));
    measure(layout);
}

static xcb_randr_crtc_t find_free_crtc(const struct layout *layout,
                                       const xcb_randr_get_output_info_reply_t *output)
{
    const xcb_randr_crtc_t *crtcs = xcb_randr_get_output_info_crtcs(output);

    for (int i = 0; i < output->num_crtcs; i++) {
        xcb_randr_get_crtc_info_reply_t *crtc = read_crtc(layout, crtcs[i]);
        bool is_free = crtc != NULL && crtc->num_outputs == 0;

        free(crtc);
        if (is_free) {
            return crtcs[i];
        }
    }
    return XCB_NONE;
}

/* An output lists its preferred modes first. */
static const xcb_randr_mode_info_t *find_mode(const struct layout *layout,
                                              const xcb_randr_get_output_info_reply_t *output)
{
    const xcb_randr_mode_info_t *modes =
        xcb_randr_get_screen_resources_current_modes(layout->resources);

    for (int i = 0; i < layout->resources->num_modes; i++) {
        if (modes[i].id == xcb_randr_get_output_info_modes(output)[0]) {
            return &modes[i];
        }
    }
    return NULL;
}

/* Places it to the right of the others. */
static void switch_on(struct layout *layout, int index)
{
    const xcb_randr_mode_info_t *mode = find_mode(layout, layout->outputs[index]);
    xcb_randr_crtc_t crtc = find_free_crtc(layout, layout->outputs[index]);
    uint16_t width, height;

    if (mode == NULL || crtc == XCB_NONE) {
        return;
    }
    width = (uint16_t)(layout->width + mode->width);
    height = mode->height > layout->height ? mode->height : layout->height;
    xcb_randr_set_screen_size(layout->server, layout->root, width, height,
                              width * 10u / PIXELS_PER_CM, height * 10u / PIXELS_PER_CM);
    set_crtc(layout, crtc,
             xcb_randr_get_screen_resources_current_outputs(layout->resources) + index, mode->id);
}

static bool is_built_in(const xcb_randr_get_output_info_reply_t *output)
{
    static const char *const panels[] = {"eDP", "LVDS", "DSI"};

    for (size_t i = 0; i < sizeof panels / sizeof *panels; i++) {
        if (output->name_len >= strlen(panels[i]) &&
            memcmp(xcb_randr_get_output_info_name(output), panels[i], strlen(panels[i])) == 0) {
            return true;
        }
    }
    return false;
}

static struct yk_displays read_displays(const struct layout *layout)
{
    struct yk_displays displays = {0};

    displays.is_first =
        !yk_desktop_read_property(layout->server, layout->root, YK_ATOM(layout->server, SETTLED),
                                  &displays.settled, sizeof displays.settled);
    for (int i = 0; i < layout->output_count; i++) {
        const xcb_randr_get_output_info_reply_t *output = layout->outputs[i];

        if (output != NULL) {
            bool is_connected =
                output->connection == XCB_RANDR_CONNECTION_CONNECTED && output->num_modes > 0;
            xcb_atom_t name = yk_desktop_atom(layout->server,
                                              (const char *)xcb_randr_get_output_info_name(output),
                                              output->name_len);

            displays.connected |= (uint64_t)is_connected << i;
            displays.on |= (uint64_t)(output->crtc != XCB_NONE) << i;
            displays.built_in |= (uint64_t)is_built_in(output) << i;
            displays.wanted |= (uint64_t)(yk_window_place_claimant(layout->server, layout->root,
                                                                   name, XCB_NONE) == name)
                               << i;
        }
    }
    return displays;
}

static void arrange(struct layout *layout)
{
    struct yk_displays displays = read_displays(layout);
    struct yk_display_plan plan = yk_displays_plan(&displays);

    yk_desktop_write_property(layout->server, layout->root, YK_ATOM(layout->server, SETTLED),
                              &plan.settled, sizeof plan.settled);
    for (int i = 0; i < layout->output_count; i++) {
        if ((plan.switch_off >> i & 1) != 0) {
            set_crtc(layout, layout->outputs[i]->crtc, NULL, XCB_NONE);
        }
    }
    for (int i = 0; i < layout->output_count; i++) {
        if ((plan.switch_on >> i & 1) != 0) {
            switch_on(layout, i);
        }
    }
}

static void read_outputs(struct layout *layout)
{
    const xcb_randr_output_t *ids =
        xcb_randr_get_screen_resources_current_outputs(layout->resources);

    for (int i = 0; i < layout->resources->num_outputs && i < OUTPUTS_MAX; i++) {
        layout->outputs[layout->output_count++] = xcb_randr_get_output_info_reply(
            layout->server,
            xcb_randr_get_output_info(layout->server, ids[i], layout->resources->config_timestamp),
            NULL);
    }
}

/* Returns the hash of the resulting layout. The grab keeps a second screen's player out. */
static uint64_t update(const struct yk_hotplug *hotplug)
{
    xcb_connection_t *server = hotplug->server;
    struct layout layout = {.server = server, .root = hotplug->root, .hash = hotplug->layout};

    if (yk_desktop_is_running(server, hotplug->root)) {
        return hotplug->layout;
    }
    xcb_grab_server(server);
    layout.resources = xcb_randr_get_screen_resources_current_reply(
        server, xcb_randr_get_screen_resources_current(server, hotplug->root), NULL);
    if (layout.resources != NULL) {
        read_outputs(&layout);
        measure(&layout);
        arrange(&layout);
    }
    xcb_ungrab_server(server);
    xcb_flush(server);
    for (int i = 0; i < layout.output_count; i++) {
        free(layout.outputs[i]);
    }
    free(layout.resources);
    return layout.hash;
}

static bool has_randr(xcb_connection_t *server)
{
    const xcb_query_extension_reply_t *extension = xcb_get_extension_data(server, &xcb_randr_id);
    xcb_randr_query_version_reply_t *version = NULL;
    bool is_recent;

    if (extension != NULL && extension->present) {
        version =
            xcb_randr_query_version_reply(server, xcb_randr_query_version(server, 1, 3), NULL);
    }
    is_recent = version != NULL && version->minor_version >= 3;
    free(version);
    return is_recent;
}

bool yk_hotplug_open(struct yk_hotplug *hotplug, const struct yk_player_options *options,
                     struct yk_refusal *why)
{
    *hotplug = (struct yk_hotplug){0};
    hotplug->server = yk_desktop_connect(&hotplug->root);
    if (hotplug->server != NULL && !has_randr(hotplug->server)) {
        xcb_disconnect(hotplug->server);
        hotplug->server = NULL;
    }
    if (hotplug->server != NULL) {
        /* An output that stays on while its mode changes causes only an event of its CRTC. */
        xcb_randr_select_input(hotplug->server, hotplug->root,
                               XCB_RANDR_NOTIFY_MASK_OUTPUT_CHANGE |
                                   XCB_RANDR_NOTIFY_MASK_CRTC_CHANGE);
        hotplug->layout = update(hotplug);
    }
    return yk_window_place_open(&hotplug->place, hotplug->server, hotplug->root, options, why);
}

bool yk_hotplug_turn(struct yk_hotplug *hotplug)
{
    xcb_generic_event_t *event;
    bool has_changed = false;

    while (hotplug->server != NULL && (event = xcb_poll_for_event(hotplug->server)) != NULL) {
        has_changed |= event->response_type != 0; /* an error must not cause another attempt */
        free(event);
    }
    return (has_changed && update(hotplug) != hotplug->layout) ||
           !yk_window_place_keep(&hotplug->place, has_changed);
}
