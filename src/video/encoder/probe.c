#include "encoder/probe.h"

#include <jansson.h>
#include <libavutil/time.h>
#include <sys/uio.h>
#include <unistd.h>

#include "encoder/convert.h"
#include "media/probe.h"

#define START_TIMEOUT_US 6000000 /* for a camera or card that is still starting */
#define QUANTIZER_BEST 3
#define QUANTIZER_WORST 31
#define TO_JPEG_COLOURS                                                            \
    "scale=in_color_matrix=bt709:flags=accurate_rnd+full_chroma_int,format=rgb24," \
    "scale=out_color_matrix=bt601:out_range=pc,format=yuvj420p"

static int64_t started_at;

static void print(json_t *result, uint8_t *jpeg, size_t size)
{
    char line[YK_PROBE_LINE_MAX];
    size_t length = json_dumpb(result, line, sizeof line, 0);

    json_decref(result);
    if (length < sizeof line) {
        line[length] = '\n';
        (void)!writev(STDOUT_FILENO, (struct iovec[]){{line, length + 1}, {jpeg, size}}, 2);
    }
}

static void print_fault(const struct yk_failure *failure)
{
    print(json_pack("{s:s, s:s, s:s*, s:s}", "fault", yk_fault_info(failure->fault)->code, "cause",
                    failure->cause, "remedy",
                    failure->box_remedy != NULL ? failure->box_remedy : failure->remedy,
                    "certificate", failure->certificate),
          NULL, 0);
}

void yk_probe_refuse(const struct yk_failure *failure)
{
    print_fault(failure);
    _exit(YK_EXIT_NO);
}

static void require(int result)
{
    if (result < 0) {
        yk_probe_refuse(&(struct yk_failure){.fault = YK_FAULT_PROCESS_FAILED,
                                             .cause = "cannot make a preview",
                                             .remedy = "try again, or restart the box"});
    }
}

void yk_probe_accept(AVFrame *frame, struct yk_probe_facts facts)
{
    AVCodecContext *encoder = avcodec_alloc_context3(avcodec_find_encoder(AV_CODEC_ID_MJPEG));
    AVPacket *jpeg = av_packet_alloc();
    int quantizer = QUANTIZER_BEST;

    require(encoder == NULL || jpeg == NULL ? AVERROR(ENOMEM) : 0);
    require(yk_filter_apply(&(struct yk_encoder_filter){0}, TO_JPEG_COLOURS, frame));
    encoder->width = frame->width;
    encoder->height = frame->height;
    encoder->pix_fmt = frame->format;
    encoder->time_base = (AVRational){1, 1};
    encoder->flags |= AV_CODEC_FLAG_QSCALE;
    require(avcodec_open2(encoder, NULL, NULL));
    do {
        frame->pts = frame->quality = quantizer * FF_QP2LAMBDA; /* the time only has to rise */
        require(avcodec_send_frame(encoder, frame));
        require(avcodec_receive_packet(encoder, jpeg));
    } while (jpeg->size > YK_PROBE_JPEG_MAX && (quantizer *= 2) <= QUANTIZER_WORST);
    print(json_pack("{s:b, s:i, s:i, s:i, s:i}", "is_image", facts.is_image, "pages", facts.pages,
                    "width", (int)lround(facts.content.width), "height",
                    (int)lround(facts.content.height), "duration_ms",
                    (int)av_clip64(facts.duration_us / 1000, 0, INT_MAX)),
          jpeg->data, (size_t)jpeg->size);
    _exit(YK_EXIT_OK);
}

static int on_frame(const AVFrame *frame)
{
    struct yk_content content = yk_content_of(frame, 0, false);
    struct yk_video_format format = yk_video_format_choose(
        &(struct yk_encoder_settings){.max_pixels = YK_PROBE_PIXELS}, &content);
    AVFrame *copy = av_frame_clone(frame);

    require(copy == NULL ? AVERROR(ENOMEM) : 0);
    require(yk_convert(&(struct yk_encoder_filter){0}, copy, format.width, format.height,
                       AVCOL_SPC_BT709));
    yk_probe_accept(copy, (struct yk_probe_facts){.content = content});
}

static void on_failure(const struct yk_failure *failure)
{
    bool may_pass =
        failure->fault == YK_FAULT_NO_SIGNAL || failure->fault == YK_FAULT_SERVER_STALLED;

    if (!may_pass || av_gettime_relative() - started_at > START_TIMEOUT_US) {
        yk_probe_refuse(failure);
    }
    print_fault(failure);
}

void yk_probe_attach(struct yk_source *source)
{
    require(source->output == NULL ? AVERROR(ENOMEM) : 0);
    started_at = av_gettime_relative();
    yk_output_divert(source->output, on_frame);
    yk_status_divert(on_failure);
}
