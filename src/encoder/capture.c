#include "encoder/input.h"

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    (void)failure;
    yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){source->path, NULL});
    return true;
}

static void run(struct yk_source *source, struct yk_failure *failure)
{
    AVFormatContext *input;
    int result;

    do {
        result = yk_input_open(&input, "v4l2", source->path, "");
    } while (result >= 0 && (result = yk_input_play(source, input)) == AVERROR_EOF);
    yk_fail(failure, YK_FAULT_INPUT_FAILED, "%s: %s", source->path, av_err2str(result));
    failure->needs_restart = true;
}

const struct yk_source_ops yk_capture_source = {prepare, run};
