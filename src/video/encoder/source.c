#include "encoder/source.h"

#include <libavutil/time.h>
#include <stdio.h>

void yk_source_confine(enum yk_sandbox_role role, const char *const *paths)
{
    struct yk_refusal why;

    if (!yk_sandbox_files(role, paths, &why)) {
        fprintf(stderr, "%s\n", why.text);
    }
    if ((role != YK_SANDBOX_NETWORK && !yk_sandbox_addresses(&why)) ||
        !yk_sandbox_calls(role, &why)) {
        fprintf(stderr, "%s\n", why.text);
    }
}

struct yk_output_format yk_source_format(const struct yk_source *source)
{
    const struct yk_encoder_settings *settings = source->settings;
    const bool follows_size = yk_encoder_follows_size(settings);
    const bool is_computer = follows_size && settings->max_pixels != 0;
    const bool is_grabbed =
        settings->kind->type == YK_SOURCE_DESKTOP || settings->kind->type == YK_SOURCE_PAGE;

    return (struct yk_output_format){
        .video = yk_video_format_choose(settings, NULL),
        .follows_frames =
            settings->kind->type == YK_SOURCE_NETWORK || follows_size ? settings : NULL,
        .leeway = {.effort = true,
                   .size = settings->is_auto && !is_computer,
                   .rate = settings->is_auto && !settings->has_frame_rate},
        .has_own_shape =
            follows_size || (yk_encoder_follows_content(settings) && !settings->has_size),
        .has_sending_thread = settings->kind->type == YK_SOURCE_CAPTURE,
        .has_variable_rate = is_grabbed,
        .is_live = is_grabbed || settings->kind->type == YK_SOURCE_CAPTURE};
}

bool yk_fail_encoding(struct yk_failure *failure, int error)
{
    bool lacks_memory = error == AVERROR(ENOMEM);

    yk_fail(failure, YK_FAULT_PROCESS_FAILED,
            lacks_memory ? "free some memory, or lower driver.size"
                         : "check that FFmpeg's libraries include x264 and zimg",
            "cannot encode the stream: %s", av_err2str(error));
    failure->box_remedy = lacks_memory ? "choose a smaller picture size" : "update the box";
    return false;
}

void yk_sleep_until(int64_t time)
{
    int64_t left;

    while ((left = time - av_gettime_relative()) > 0) {
        av_usleep((unsigned)FFMIN(left, AV_TIME_BASE));
    }
}
