#include <stdlib.h>

#include "encoder/input.h"

static bool refuse(struct yk_failure *failure, int error)
{
    yk_fail(failure, YK_FAULT_INPUT_FAILED, "cannot capture the desktop; %s",
            error == AVERROR(EACCES) ? "Wayland desktops are not supported"
                                     : "set DISPLAY, and run: xhost +si:localuser:yoke");
    failure->needs_restart = true;
    return false;
}

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    AVFormatContext *input;
    char options[32];
    int result;

    snprintf(options, sizeof options, "framerate=%d", source->settings->frame_rate);
    result = yk_input_open(&input, "x11grab", getenv("DISPLAY"), options);
    source->state = input;
    yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){NULL});
    return result >= 0 || refuse(failure, result);
}

static void run(struct yk_source *source, struct yk_failure *failure)
{
    refuse(failure, yk_input_play(source, source->state));
}

const struct yk_source_ops yk_desktop_source = {prepare, run};
