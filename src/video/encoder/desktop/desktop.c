/* The source "desktop": the screen of the X server in $DISPLAY. */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>

#include "encoder/audio_input.h"
#include "encoder/decoder.h"
#include "encoder/desktop/desktop_loop.h"

struct desktop {
    struct yk_desktop_loop loop;
    struct yk_audio_input *audio;
};

static const struct {
    int error;
    struct yk_failure_type type;
} causes[] = {
    {AVERROR(ECONNREFUSED),
     {YK_FAULT_INPUT_FAILED, .cause = "the X server is not running or denies access",
      "log in, and in a terminal on that desktop run: xhost +si:localuser:yoke"}},
    {AVERROR(ECONNRESET),
     {YK_FAULT_INPUT_FAILED, .cause = "the X server closed the connection",
      "log in to the desktop again"}},
    {AVERROR(EACCES),
     {YK_FAULT_INPUT_FAILED, .cause = "cannot read the screen",
      "Wayland desktops are not supported, so use a Laptop source, a capture card or an X11 "
      "session"}},
    {AVERROR(ENOTSUP),
     {YK_FAULT_INPUT_FAILED, .cause = "unsupported color depth", "set the X server to 24 bits"}},
    {AVERROR(EFBIG),
     {YK_FAULT_PICTURE_TOO_LARGE,
      .cause = "the screen exceeds " AV_STRINGIFY(YK_VIDEO_MEGAPIXELS_MAX) " megapixels",
      "lower its resolution"}},
};

static const struct yk_failure_type *type_of(int error)
{
    for (size_t i = 0; i < FF_ARRAY_ELEMS(causes); i++) {
        if (causes[i].error == error) {
            return &causes[i].type;
        }
    }
    return NULL;
}

/* Frees the state and ends the encoder, because the sandbox forbids a new connection. */
static bool fail(struct yk_source *source, int error, struct yk_failure *failure)
{
    struct desktop *desktop = source->state;
    const char *display = getenv("DISPLAY");
    const struct yk_failure_type *type = type_of(error);

    if (display == NULL) {
        yk_fail(failure, YK_FAULT_INPUT_FAILED, "add Environment=DISPLAY=:0 to the agent's service",
                "desktop: DISPLAY is not set");
    } else if (type != NULL) {
        yk_fail(failure, type->fault, type->remedy, "desktop %.40s: %s", display, type->cause);
    } else {
        yk_fail_encoding(failure, error);
    }
    failure->needs_restart = true;
    yk_audio_input_close(desktop->audio);
    yk_grabber_close(&desktop->loop.grabber);
    free(desktop);
    source->state = NULL;
    return false;
}

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    struct desktop *desktop = calloc(1, sizeof *desktop);
    int error;

    if (desktop == NULL) {
        return yk_fail_encoding(failure, AVERROR(ENOMEM));
    }
    source->state = desktop;
    signal(SIGPIPE, SIG_IGN); /* XCB may write to a server that has just exited */
    desktop->loop.name = "desktop";
    error = yk_grabber_open(&desktop->loop.grabber, -1);
    if (error < 0) {
        return fail(source, error, failure);
    }
    desktop->loop.grabber.crops_to_even = yk_encoder_follows_size(source->settings);
    desktop->audio = yk_audio_input_confine(source, (const char *const[]){NULL});
    return true;
}

static void run(struct yk_source *source, struct yk_failure *failure)
{
    struct desktop *desktop = source->state;
    int error = yk_desktop_loop_start(&desktop->loop, source);

    while (error >= 0) {
        error = yk_desktop_loop_step(&desktop->loop, source);
    }
    fail(source, error, failure);
}

const struct yk_source_ops yk_desktop_source = {prepare, run};
