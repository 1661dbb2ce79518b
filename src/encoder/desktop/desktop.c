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
    int64_t period;
    struct yk_load load;
    int64_t missed, next_count_at; /* for `load` */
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
      "Wayland desktops are not supported, so log in to an X11 session"}},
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
    yk_grabber_close(&desktop->grabber);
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
    desktop->period = (int64_t)(AV_TIME_BASE / source->settings->frame_rate);
    error = yk_grabber_open(&desktop->grabber);
    if (error < 0) {
        return fail(source, error, failure);
    }
    desktop->grabber.crops_to_even = yk_encoder_follows_size(source->settings);
    desktop->audio = yk_audio_input_confine(source, (const char *const[]){NULL});
    return true;
}

/* A period in which a frame could have been sent counts as a frame. */
static void count_load(struct desktop *desktop, int64_t due, double frame_rate)
{
    int64_t now = av_gettime_relative(), period = desktop->period;

    desktop->missed += av_clip64(now - due - period, 0, AV_TIME_BASE);
    if (now >= desktop->next_count_at) {
        yk_load_count_live(&desktop->load, (int)(desktop->missed / period), frame_rate, "desktop");
        desktop->missed %= period;
        desktop->next_count_at = FFMAX(desktop->next_count_at + period, now);
    }
}

/* Drawing wakes the loop at once. The pointer and keyframe requests are polled twice per period. */
static void run(struct yk_source *source, struct yk_failure *failure)
{
    struct desktop *desktop = source->state;
    struct yk_grabber *grabber = &desktop->grabber;
    int error = yk_audio_input_start_output(source);
    int64_t due = av_gettime_relative(), earliest = due, now;
    enum yk_grab grab;

    while (error >= 0) {
        yk_sleep_until(earliest);
        yk_grabber_wait(grabber, due);
        now = av_gettime_relative();
        due = FFMIN(due, now);
        error = yk_grabber_read(grabber, &grab);
        if (error == 0) {
            grabber->picture.frame->pts = now;
            error = grab == YK_GRAB_CHANGED
                        ? yk_output_video(source->output, grabber->picture.frame)
                        : yk_output_rest(source->output, now);
        }
        count_load(desktop, due, source->settings->frame_rate);
        earliest = FFMAX(yk_output_ready_at(source->output),
                         grab == YK_GRAB_REDRAWN ? due + desktop->period : 0);
        due = FFMAX3(due + desktop->period / 2, earliest, av_gettime_relative());
    }
    fail(source, error, failure);
}

const struct yk_source_ops yk_desktop_source = {prepare, run};
