/* The source "share": presentations from the control server (media/presenting.h), and black between
 * them. */
#include <errno.h>
#include <libavutil/imgutils.h>
#include <poll.h>
#include <unistd.h>

#include "base/packet.h"
#include "encoder/share/connector.h"
#include "encoder/share/presentation.h"

static const struct yk_output_format idle_format = {
    /* Small, because even black takes time to encode. */
    .video = {.width = 320, .height = 180, .frame_rate = YK_FRAME_RATE_DEFAULT, .kbits_per_s = 200},
    .has_own_shape = true,
    .has_variable_rate = true,
    .is_live = true,
};

/* A process has one source. */
static int connector, server = -1;

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    connector = yk_connector_start(source->settings->node_id);
    if (connector < 0) {
        return yk_fail(failure, YK_FAULT_PROCESS_FAILED,
                       "check memory, the process limit and " YK_PRESENTING_VARIABLE,
                       "cannot start yoke-connect: %s", strerror(errno));
    }
    yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){NULL});
    return true;
}

static int send_black(const struct yk_source *source)
{
    AVFrame *frame = av_frame_alloc();
    int error;

    if (frame == NULL) {
        return AVERROR(ENOMEM);
    }
    frame->format = AV_PIX_FMT_YUV420P;
    frame->width = idle_format.video.width;
    frame->height = idle_format.video.height;
    frame->pts = yk_sender_now(source->sender);
    error = av_frame_get_buffer(frame, 0);
    if (error >= 0) {
        const ptrdiff_t lines[4] = {frame->linesize[0], frame->linesize[1], frame->linesize[2]};

        av_image_fill_black(frame->data, lines, AV_PIX_FMT_YUV420P, AVCOL_RANGE_MPEG, frame->width,
                            frame->height);
        error = yk_output_video(source->output, frame);
    }
    av_frame_free(&frame);
    return error;
}

static int become_idle(const struct yk_source *source)
{
    int error = yk_output_start(source->output, &idle_format);
    struct yk_failure warning;

    yk_fail(&warning, YK_FAULT_NO_PRESENTER, NULL, "nobody is presenting; sending black");
    yk_status_set(YK_CONCERN_HOURS, &warning);
    return error < 0 ? error : send_black(source);
}

/* Plays the presentation that the server starts, or notices that the server has gone. */
static int serve(const struct yk_source *source)
{
    struct yk_presenting_message start = {0};
    int pipe = -1;

    if (yk_packet_receive(server, &start, sizeof start, &pipe, 0) <= 0) {
        close(server);
        server = -1;
    }
    if (pipe < 0) {
        return 0;
    }
    yk_presentation_play(source, &idle_format, server, start, pipe);
    close(pipe);
    return become_idle(source);
}

static void run(struct yk_source *source, struct yk_failure *failure)
{
    int error = become_idle(source);

    while (error >= 0) {
        struct pollfd input = {.fd = server >= 0 ? server : connector, .events = POLLIN};

        if (poll(&input, 1, YK_SHARE_TICK_MS) <= 0) {
            error = yk_output_rest(source->output, yk_sender_now(source->sender));
        } else if (server >= 0) {
            error = serve(source);
        } else if (yk_packet_receive(connector, &(char){0}, 1, &server, 0) <= 0) {
            yk_fail(failure, YK_FAULT_PROCESS_FAILED, "restarting", "yoke-connect has ended");
            failure->needs_restart = true;
            return;
        }
    }
    yk_fail_encoding(failure, error);
}

const struct yk_source_ops yk_share_source = {prepare, run};
