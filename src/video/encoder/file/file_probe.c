/* Probes a file by playing its start. */
#include <libavutil/time.h>
#include <unistd.h>

#include "encoder/file/clip.h"
#include "encoder/file/file_error.h"
#include "encoder/file/renderer.h"
#include "encoder/probe.h"

#define PICTURE_AT_US 1000000 /* many videos fade in from black */
#define DECODING_MAX_US 3000000
#define PAGES_MAX_US 30000000 /* later pages are checked only when they play */

static bool check_pages(const char *path, int count, const struct yk_encoder_settings *settings,
                        struct yk_failure *failure)
{
    int64_t deadline = av_gettime_relative() + PAGES_MAX_US;

    for (int page = 1; page < count && av_gettime_relative() < deadline; page++) {
        struct yk_clip *clip = yk_clip_open_page(
            dup(STDIN_FILENO), path, &(struct yk_page){.number = page}, settings, failure);

        if (clip == NULL) {
            return false;
        }
        yk_clip_close(clip);
    }
    return true;
}

void yk_file_probe(const char *name)
{
    const struct yk_encoder_settings settings = {.max_pixels = YK_PROBE_PIXELS};
    const char *extension = strrchr(name, '.');
    AVFrame *frame = av_frame_alloc();
    struct yk_failure failure;
    struct yk_clip *clip;
    char path[16];

    snprintf(path, sizeof path, "file%.8s", extension != NULL ? extension : "");
    yk_renderer_start();
    yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){NULL});
    yk_oversize_watch();
    yk_fail_file(&failure, path, AVERROR(ENOMEM));
    if (frame != NULL && (clip = yk_clip_open(STDIN_FILENO, path, &settings, &failure)) != NULL) {
        struct yk_probe_facts facts = yk_clip_facts(clip);

        (void)yk_clip_advance(clip, FFMIN(facts.duration_us / 2, PICTURE_AT_US), DECODING_MAX_US);
        (void)yk_clip_next_video(clip, frame);
        if (!yk_clip_failed(clip, &failure) &&
            check_pages(path, facts.pages, &settings, &failure)) {
            yk_probe_accept(frame, facts);
        }
    }

    const char *pathless = failure.cause + strlen(path) + strlen(": ");

    memmove(failure.cause, pathless, strlen(pathless) + 1);
    yk_probe_refuse(&failure);
}
