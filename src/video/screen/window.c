#include "screen/window.h"

#include <mpv/client.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xcb/xcb.h>

#include "base/stringify.h"
#include "media/language.h"
#include "media/protocol.h"
#include "screen/cable.h"
#include "screen/captions.h"
#include "screen/kms.h"
#include "screen/window_place.h"

#define TIMEOUT_S 10.0
#define CONNECT_ATTEMPTS 3
#define CONNECT_PAUSE_US 100000

static const char *const our_options[] = {
    /* Nothing that a desktop player has: files, keys, programs. */
    "config=no",
    "load-scripts=no",
    "load-stats-overlay=no",
    "load-osd-console=no",
    "load-auto-profiles=no",
    "load-console=no",
    "load-select=no",
    "load-positioning=no",
    "load-commands=no",
    "osc=no",
    "ytdl=no",
    "input-default-bindings=no",
    "input-vo-keyboard=no",
    "fs=yes",
    "cursor-autohide=always",
    "stop-screensaver=always",
    "osd-font=DejaVu Sans",     /* lettering.c knows its widths; Noto would become the default */
    "osd-back-color=#d0101820", /* texts can be read over any picture */
    "osd-border-style=background-box", /* since mpv 0.39 the colour alone draws no box */
    /* CEA-608: 32 columns on a box, sized by the picture. Only mpv 0.40 has the last option. */
    "sub-font=DejaVu Sans Mono",
    ("sub-font-size=" YK_STRINGIFY(YK_CAPTION_FONT_SIZE)),
    "sub-back-color=#e0000000",
    "sub-border-style=background-box",
    "sub-scale-with-window=no",
    "sub-use-margins=no",
    "sub-lavc-o=data_field=first",
    /* The window is there before the first stream, and keeps the last picture after each. */
    "idle=yes",
    "force-window=yes",
    "keep-open=yes",
    "keep-open-pause=no", /* otherwise the next stream would start paused */
    "image-display-duration=inf",
    "alpha=blend", /* behind a logo is black, not a pattern; newer versions of mpv: */
    "background=color",
    "profile=low-latency",
    "profile=fast", /* the default scalers of mpv 0.40 are too slow for small graphics chips */
    /* Outputs without a GPU convert colours in software, where the default takes twice as long. */
    "sws-allow-zimg=no",
    "sws-fast=yes",
    "demuxer-lavf-analyzeduration=0.1",
    "demuxer-lavf-probesize=32768", /* YK_REMUX_PROBE_SIZE */
    "demuxer-readahead-secs=3",     /* a delay can be measured only as far as mpv reads ahead */
    "rebase-start-time=no",         /* positions are compared with the receiver's timestamps */
    "video-timing-offset=0",        /* so that a new position tells when its frame was due */
    ("audio-delay=" YK_AUDIO_DELAY),
    "deinterlace=auto",
    ("vd-lavc-o=max_pixels=" YK_FRAME_PIXELS_MAX),
    "vo=gpu,x11,drm",
    "gpu-api=opengl,vulkan", /* the order of mpv 0.35, so that both use the same drivers */
    "ao=alsa",
    /* Nobody hears one percent, and the filter that corrects the pitch adds a delay. */
    "audio-pitch-correction=no",
    /* Some sound cards report their position once a period. Most frames would then seem late. */
    "autosync=30",
};

static bool set_option(mpv_handle *mpv, const char *option, struct yk_refusal *why)
{
    char name[64];
    size_t size = strcspn(option, "=");
    int error;

    snprintf(name, sizeof name, "%.*s", (int)size, option);
    error = mpv_set_option_string(mpv, name, option[size] == '=' ? option + size + 1 : "yes");
    return error >= 0 || yk_refuse(why, YK_EXIT_USAGE, "--mpv: \"%.200s\": %s; see mpv(1)", option,
                                   mpv_error_string(error));
}

/* The methods of auto-safe, without VDPAU, which needs a new socket, and without Vulkan, which
 * starts a device at every switch even where it cannot decode. */
#define GPU_METHODS "nvdec,vaapi,drm,nvdec-copy,vaapi-copy,drm-copy"

/* auto-safe does not include V4L2. The copying variant works with every output. */
static const char *decoding_methods(bool has_v4l2)
{
    if (mpv_client_api_version() < MPV_MAKE_VERSION(2, 1)) { /* mpv 0.35 takes no list */
        return has_v4l2 ? "v4l2m2m-copy" : "auto-safe";
    }
    return has_v4l2 ? "v4l2m2m-copy," GPU_METHODS : GPU_METHODS;
}

static bool has_server(void)
{
    const char *display = getenv("DISPLAY");

    return display != NULL && display[0] != '\0';
}

/* mpv tries all outputs in `vo`, and its core logs a fatal message when none works. An output may
 * log one too, as Vulkan does without a device, but then mpv goes on to the next. */
static bool has_given_up(const mpv_event *event)
{
    const mpv_event_log_message *message = event->data;

    return event->event_id == MPV_EVENT_LOG_MESSAGE && strcmp(message->prefix, "cplayer") == 0;
}

static bool wait_for_window(mpv_handle *mpv, struct yk_refusal *why)
{
    const mpv_event *event;
    struct yk_cable_target target;

    mpv_observe_property(mpv, 0, "vo-configured", MPV_FORMAT_FLAG);
    do {
        event = mpv_wait_event(mpv, TIMEOUT_S);
        if (event->event_id == MPV_EVENT_PROPERTY_CHANGE) {
            const mpv_event_property *property = event->data;

            if (property->format == MPV_FORMAT_FLAG && *(int *)property->data != 0) {
                mpv_unobserve_property(mpv, 0);
                return true;
            }
        }
    } while (event->event_id != MPV_EVENT_NONE && !has_given_up(event));
    if (has_server()) {
        return yk_refuse(why, YK_EXIT_UNANSWERED,
                         "X server \"%.40s\": connected, but no video output works; try "
                         "--mpv vo=x11; see mpv(1)",
                         getenv("DISPLAY"));
    }
    if (yk_cable_read_target(&target)) {
        return yk_refuse(
            why, YK_EXIT_UNANSWERED,
            "%s: a TV is connected, but the graphics card shows no picture; its driver "
            "may lack atomic mode-setting, another program may use it, or an option may be wrong",
            target.port);
    }
    return yk_refuse(why, YK_EXIT_UNANSWERED,
                     "DISPLAY is not set and no DRM output is available to this user; connect a "
                     "TV, or set DISPLAY=:0 in /etc/default/yoke-screen and restart the service");
}

/* mpv would also take "1920x1080@60" for an interlaced mode, so it gets an index. */
static void set_port(mpv_handle *mpv)
{
    struct yk_cable_target target;

    if (yk_cable_read_target(&target)) {
        mpv_set_option_string(mpv, "drm-device", target.card);
        mpv_set_option_string(mpv, "drm-connector", target.port);
        mpv_set_option_string(mpv, "drm-mode", target.mode);
        /* With 3, the default, a frame appears only when the next one is drawn. */
        mpv_set_option_string(mpv, "swapchain-depth", "2");
    }
}

/* `output` is for the option "vo"; NULL: as in our options. */
static mpv_handle *open_window(const char *output, const struct yk_player_options *options,
                               const struct yk_window_place *place, bool has_v4l2,
                               struct yk_refusal *why)
{
    mpv_handle *mpv = mpv_create();
    struct yk_refusal unknown; /* an option that this build of mpv lacks is not needed */
    bool is_open = mpv != NULL || yk_refuse(why, YK_EXIT_INTERNAL, "player: out of memory");

    for (size_t i = 0; is_open && i < sizeof our_options / sizeof *our_options; i++) {
        (void)set_option(mpv, our_options[i], &unknown);
    }
    if (is_open) {
        mpv_set_option_string(mpv, "hwdec", decoding_methods(has_v4l2));
        set_port(mpv);
    }
    if (is_open && place->window != XCB_NONE) {
        mpv_set_option(mpv, "wid", MPV_FORMAT_INT64, &(int64_t){place->window});
    } else if (is_open && place->wanted != XCB_NONE && place->needs_number) {
        mpv_set_option(mpv, "screen", MPV_FORMAT_INT64, &(int64_t){place->number});
    }
    if (is_open && output != NULL) {
        mpv_set_option_string(mpv, "vo", output);
    }
    for (size_t i = 0; is_open && i < options->mpv_count; i++) {
        is_open = set_option(mpv, options->mpv[i], why);
    }
    if (is_open) {
        mpv_request_log_messages(mpv, "fatal");
        is_open = mpv_initialize(mpv) >= 0
                      ? wait_for_window(mpv, why)
                      : yk_refuse(why, YK_EXIT_INTERNAL,
                                  "player: failed to initialize mpv; try \"mpv --idle\"");
    }
    if (!is_open && mpv != NULL) {
        mpv_terminate_destroy(mpv);
        mpv = NULL;
    }
    return mpv;
}

/* mpv forgets to close a card on which it could not render, and only the first who opened a card
 * may draw on it. */
static void close_cards(void)
{
    for (int fd = STDERR_FILENO; (fd = yk_kms_find_descriptor("/dev/dri/", fd)) >= 0;) {
        close(fd);
    }
}

/* Retries, because a server that is resetting drops new connections. NULL when all fail. */
static xcb_connection_t *connect_to_server(void)
{
    for (int i = 0; i < CONNECT_ATTEMPTS; i++) {
        xcb_connection_t *server = xcb_connect(NULL, NULL);

        if (xcb_connection_has_error(server) == 0) {
            return server;
        }
        xcb_disconnect(server);
        usleep(CONNECT_PAUSE_US);
    }
    return NULL;
}

static void refuse_server(const char *display, struct yk_refusal *why)
{
    yk_refuse(why, YK_EXIT_UNANSWERED, "X server \"%.40s\": not running, or access denied; %s",
              display,
              strcmp(display, YK_SCREEN_OWN_DISPLAY) == 0
                  ? "enable yoke-x.service, or see why it fails: journalctl -u yoke-x"
                  : "in a terminal on that desktop, run: xhost +si:localuser:yoke-screen");
}

/* An X server resets when its last client leaves, and mpv reconnects for each output that it tries.
 * Our own connection prevents those resets, which are slow and can make a working output fail. */
static mpv_handle *open_on_server(const struct yk_player_options *options,
                                  const struct yk_window_place *place, bool has_v4l2,
                                  struct yk_refusal *why)
{
    xcb_connection_t *server = connect_to_server();
    mpv_handle *mpv = open_window(NULL, options, place, has_v4l2, why);

    if (server != NULL) {
        xcb_disconnect(server);
    } else if (mpv == NULL && why->exit == YK_EXIT_UNANSWERED) {
        refuse_server(getenv("DISPLAY"), why);
    }
    return mpv;
}

mpv_handle *yk_window_open(const struct yk_player_options *options,
                           const struct yk_window_place *place, bool has_v4l2,
                           struct yk_refusal *why)
{
    mpv_handle *mpv;

    if (has_server()) {
        return open_on_server(options, place, has_v4l2, why);
    }
    mpv = open_window("gpu", options, place, has_v4l2, why);
    if (mpv == NULL && why->exit == YK_EXIT_UNANSWERED) {
        close_cards();
        mpv = open_window("drm", options, place, has_v4l2, why);
    }
    return mpv;
}

static bool has_value(mpv_handle *mpv, const char *property, const char *expected)
{
    char *value = mpv_get_property_string(mpv, property);
    bool is_equal = value != NULL && strcmp(value, expected) == 0;

    mpv_free(value);
    return is_equal;
}

bool yk_window_is_disabled(mpv_handle *mpv, const char *property)
{
    return has_value(mpv, property, "no");
}

bool yk_window_is_enabled(mpv_handle *mpv, const char *property)
{
    return has_value(mpv, property, "yes");
}

bool yk_window_draws_in_software(mpv_handle *mpv)
{
    return has_value(mpv, "current-vo", "x11") || has_value(mpv, "current-vo", "drm");
}

struct yk_preferences yk_window_extract_preferences(mpv_handle *mpv)
{
    struct yk_preferences preferences = {0};
    char *languages = mpv_get_property_string(mpv, "alang");
    int64_t track;

    if (languages != NULL) {
        languages[strcspn(languages, ",-")] = '\0';
        (void)yk_language_parse(preferences.selection.language, languages);
        mpv_free(languages);
    }
    if (mpv_get_property(mpv, "options/aid", MPV_FORMAT_INT64, &track) >= 0 && track > 0) {
        preferences.audio_track = (unsigned)track;
        mpv_set_property_string(mpv, "options/aid", "auto");
    }
    return preferences;
}
