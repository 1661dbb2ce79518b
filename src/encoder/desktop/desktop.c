/* The source "desktop": the screen of the X server in $DISPLAY. */
#include <errno.h>
#include <libavutil/time.h>
#include <signal.h>
#include <stdlib.h>

#include "encoder/audio_input.h"
#include "encoder/decoder.h"
#include "encoder/desktop/desktop_grab.h"
#include "encoder/load.h"

struct desktop {
    struct yk_grabber grabber;
    struct yk_audio_input *audio;
    AVFrame *frame;
};

static const char *cause_of(int error)
{
    switch (error) {
    case AVERROR(ECONNREFUSED):
        return "the X server is not running or denies access; in a terminal on that desktop, run: "
               "xhost +si:localuser:yoke";
    case AVERROR(ECONNRESET):
        return "the X server closed the connection; log in to the desktop again";
    case AVERROR(EACCES):
        return "cannot read the screen; Wayland desktops are not supported, so log in to an X11 "
               "session";
    case AVERROR(ENOTSUP):
        return "unsupported color depth; set the X server to 24 bits";
    case AVERROR(EFBIG):
        return "the screen exceeds " AV_STRINGIFY(
            YK_VIDEO_MEGAPIXELS_MAX) " megapixels; lower its resolution";
    default:
        return NULL;
    }
}

/* Frees the state and ends the encoder, because the sandbox forbids a new connection. */
static bool fail(struct yk_source *source, int error, struct yk_failure *failure)
{
    struct desktop *desktop = source->state;
    const char *display = getenv("DISPLAY"), *cause = cause_of(error);

    if (display == NULL) {
        yk_fail(failure, YK_FAULT_INPUT_FAILED,
                "desktop: DISPLAY is not set; add Environment=DISPLAY=:0 to the agent's service");
    } else if (cause != NULL) {
        yk_fail(failure,
                error == AVERROR(EFBIG) ? YK_FAULT_PICTURE_TOO_LARGE : YK_FAULT_INPUT_FAILED,
                "desktop %.40s: %s", display, cause);
    } else {
        yk_fail_encoding(failure, error);
    }
    failure->needs_restart = true;
    yk_audio_input_close(desktop->audio);
    yk_grabber_close(&desktop->grabber);
    av_frame_free(&desktop->frame);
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
    desktop->frame = av_frame_alloc();
    error = desktop->frame == NULL ? AVERROR(ENOMEM) : yk_grabber_open(&desktop->grabber);
    if (error < 0) {
        return fail(source, error, failure);
    }
    desktop->audio = yk_audio_input_confine(source, (const char *const[]){NULL});
    return true;
}

static void run(struct yk_source *source, struct yk_failure *failure)
{
    struct desktop *desktop = source->state;
    int64_t period = (int64_t)(AV_TIME_BASE / source->settings->frame_rate);
    struct yk_load load = {0};
    int error = yk_audio_input_start_output(source);
    int64_t due = av_gettime_relative(), late, missed = 0;

    while (error >= 0) {
        yk_sleep_until(due);
        av_frame_unref(desktop->frame);
        error = yk_grabber_read(&desktop->grabber, desktop->frame);
        if (error == 0) {
            desktop->frame->pts = due;
            error = yk_output_video(source->output, desktop->frame);
        }
        late = FFMAX(av_gettime_relative() - due - period, 0);
        due += period + late; /* a frame is never older than it need be */
        missed += FFMIN(late, AV_TIME_BASE);
        yk_load_count_live(&load, (int)(missed / period), source->settings->frame_rate, "desktop");
        missed %= period;
    }
    fail(source, error, failure);
}

const struct yk_source_ops yk_desktop_source = {prepare, run};
