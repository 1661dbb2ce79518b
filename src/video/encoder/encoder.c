/* yoke-encoder: sends the source named by "driver.source" to a multicast group. The agent starts it;
 * media/encoder_settings.h and media/encoder_status.h describe their interface. */
#include <assert.h>
#include <libavdevice/avdevice.h>
#include <libavutil/time.h>
#include <stdio.h>
#include <unistd.h>

#include "encoder/probe.h"
#include "encoder/source.h"
#include "media/probe.h"

#define RETRY_US 1000000

static const struct yk_source_ops *const sources[] = {
    [YK_SOURCE_TEST] = &yk_test_source,       [YK_SOURCE_DESKTOP] = &yk_desktop_source,
    [YK_SOURCE_CAPTURE] = &yk_capture_source, [YK_SOURCE_FILE] = &yk_file_source,
    [YK_SOURCE_NETWORK] = &yk_network_source, [YK_SOURCE_PAGE] = &yk_page_source,
    [YK_SOURCE_SHARE] = &yk_share_source,
};

/* Returns only after a failure that needs a new process. */
static void run(struct yk_source *source, struct yk_failure *failure)
{
    enum yk_source_type type = source->settings->kind->type;
    struct yk_refusal why;

    assert(type < FF_ARRAY_ELEMS(sources));
    if (!yk_sandbox_memory(&why)) {
        fprintf(stderr, "%s\n", why.text);
    }
    if (!sources[type]->prepare(source, failure)) {
        return;
    }
    for (;;) {
        sources[type]->run(source, failure);
        yk_output_stop(source->output);
        if (failure->needs_restart) {
            return;
        }
        yk_status_failed(failure);
        av_usleep(RETRY_US);
    }
}

static _Noreturn void probe(const char *size, const char *certificate)
{
    struct yk_encoder_settings settings;
    struct yk_source source = {.settings = &settings, .output = yk_output_new(NULL)};
    struct yk_failure failure = {.fault = YK_FAULT_NONE};

    if (!yk_encoder_settings_read_probe(&settings, size, certificate, STDIN_FILENO)) {
        yk_fail(&failure, YK_FAULT_INPUT_FAILED, "use an RTSP, RTMP, SRT or HTTP address",
                "invalid address or picture size");
        yk_probe_refuse(&failure);
    }
    source.path = yk_source_kind_path(settings.kind, settings.source);
    yk_probe_attach(&source);
    run(&source, &failure);
    yk_probe_refuse(&failure);
}

int main(int argc, char **argv)
{
    struct yk_encoder_settings settings;
    struct yk_source source = {.settings = &settings};
    struct yk_failure failure = {.fault = YK_FAULT_NONE};

    av_log_set_level(AV_LOG_QUIET); /* its messages are meant for developers */
    avdevice_register_all();
    if ((argc == 3 || argc == 4) && strcmp(argv[1], YK_PROBE_INPUT) == 0) {
        probe(argv[2], argv[3]);
    } else if (argc == 3 && strcmp(argv[1], YK_PROBE_FILE) == 0) {
        yk_file_probe(argv[2]);
    }
    if (!yk_encoder_settings_read(&settings, argc, argv, STDIN_FILENO)) {
        fputs(YK_ENCODER_USAGE, stderr);
        return YK_EXIT_USAGE;
    }
    yk_status_init();
    source.path = yk_source_kind_path(settings.kind, settings.source);
    source.sender = yk_sender_open(&settings.group, settings.interface, settings.ttl, &failure);
    source.output = yk_output_new(source.sender);
    if (source.output == NULL) {
        yk_fail_encoding(&failure, AVERROR(ENOMEM));
    } else if (source.sender != NULL &&
               (!settings.is_encrypted ||
                yk_sender_encrypt(source.sender, STDIN_FILENO, &failure))) {
        run(&source, &failure);
    }
    yk_status_failed(&failure);
    yk_output_free(source.output);
    yk_sender_close(source.sender);
    return YK_EXIT_NOT_YET;
}
