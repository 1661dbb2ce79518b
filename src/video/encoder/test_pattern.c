/* The source "test": a moving pattern, with a soft beep of 0.1 s every second. */
#include <libavutil/time.h>

#include "encoder/decoder.h"
#include "encoder/source.h"

#define GRAPH                                                                                     \
    "testsrc2=size=%dx%d:rate=%d/%d[out0];aevalsrc=0.1*sin(2765*t)*lt(mod(t\\,1)\\,0.1):s=48000[" \
    "out1]"
#define LATE_MAX_US 500000 /* after a longer stall, the pattern resumes instead of catching up */
/* testsrc2 crashes when a counter overflows: after 46 days at 1080p. Its clock wraps each day. */
#define LIFETIME_US (INT64_C(24) * 3600 * AV_TIME_BASE)

struct pattern {
    AVFormatContext *input;
    struct yk_encoder_decoder *decoders[YK_TRACK_COUNT];
    AVPacket *packet;
    AVFrame *frame;
    int64_t origin, busy_since;
};

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    (void)source;
    (void)failure;
    yk_source_confine(YK_SANDBOX_ENCODER, (const char *const[]){NULL});
    return true;
}

static int open_pattern(struct pattern *pattern, const struct yk_output_format *format)
{
    char graph[sizeof GRAPH + 32];
    AVRational rate = av_d2q(format->video.frame_rate, AV_TIME_BASE);
    int result;

    pattern->packet = av_packet_alloc();
    pattern->frame = av_frame_alloc();
    if (pattern->packet == NULL || pattern->frame == NULL) {
        return AVERROR(ENOMEM);
    }
    snprintf(graph, sizeof graph, GRAPH, format->video.width, format->video.height, rate.num,
             rate.den);
    result = avformat_open_input(&pattern->input, graph, av_find_input_format("lavfi"), NULL);
    for (int i = 0; result >= 0 && i < YK_TRACK_COUNT; i++) {
        result = yk_decoder_open(&pattern->decoders[i], pattern->input->streams[i], YK_DECODE_LIVE);
    }
    return result;
}

static void close_pattern(struct pattern *pattern)
{
    for (int i = 0; i < YK_TRACK_COUNT; i++) {
        yk_decoder_close(&pattern->decoders[i]);
    }
    av_frame_free(&pattern->frame);
    av_packet_free(&pattern->packet);
    avformat_close_input(&pattern->input);
}

static int send_packet(struct pattern *pattern, const struct yk_output_format *format,
                       struct yk_output *output)
{
    int track = pattern->packet->stream_index;
    AVFrame *frame = pattern->frame;
    int result = yk_decoder_send(pattern->decoders[track], pattern->packet);
    int64_t now, late;

    av_packet_unref(pattern->packet);
    if (result < 0 || (result = yk_decoder_receive(pattern->decoders[track], frame)) < 0) {
        return result;
    }
    if (frame->pts >= LIFETIME_US) {
        pattern->origin += LIFETIME_US;
        close_pattern(pattern);
        return open_pattern(pattern, format);
    }
    now = av_gettime_relative();
    late = now - pattern->origin - frame->pts;
    if (late > LATE_MAX_US) {
        pattern->origin += late;
    }
    frame->pts += pattern->origin;
    (void)yk_load_count(yk_output_load(output), now - pattern->busy_since, LATE_MAX_US);
    pattern->busy_since = FFMAX(now, frame->pts);
    yk_sleep_until(frame->pts);
    if (track == YK_TRACK_AUDIO) {
        return yk_output_audio(output, frame);
    }
    frame->colorspace = AVCOL_SPC_BT709; /* the colours are arbitrary, so skip their conversion */
    return yk_output_video(output, frame);
}

static void run(struct yk_source *source, struct yk_failure *failure)
{
    struct yk_output_format format = yk_source_format(source);
    struct pattern pattern = {.input = NULL};
    int result = open_pattern(&pattern, &format);

    format.has_audio = true;
    if (result >= 0) {
        result = yk_output_start(source->output, &format);
    }
    pattern.origin = pattern.busy_since = yk_sender_now(source->sender);
    while (result >= 0 && (result = av_read_frame(pattern.input, pattern.packet)) >= 0) {
        result = send_packet(&pattern, &format, source->output);
    }
    yk_fail_encoding(failure, result);
    close_pattern(&pattern);
}

const struct yk_source_ops yk_test_source = {prepare, run};
