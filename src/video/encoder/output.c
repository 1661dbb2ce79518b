#include "encoder/output.h"

#include <assert.h>
#include <libavutil/intreadwrite.h>
#include <math.h>
#include <stdlib.h>

#include "encoder/bitstream.h"
#include "encoder/cadence.h"
#include "encoder/closed_captions.h"
#include "encoder/compat.h"
#include "encoder/dvb_subtitles.h"
#include "encoder/fast_convert.h"
#include "encoder/frame_rate.h"
#include "encoder/recorder.h"
#include "encoder/tracks.h"
#include "encoder/x264.h"

#define SKIP_OFFSET ((AVRational){1, 5})                          /* of the range of quantizers */
#define HIGH_EFFORT_PIXELS (YK_WIDTH_DEFAULT * YK_HEIGHT_DEFAULT) /* at most, for a live frame */
#define HOLD_MS 85
#define LOW_DELAY_HOLD_MS 40

/* What the frames have shown so far, for format.follows_frames. */
struct observed {
    int width, height;
    bool is_interlaced; /* broadcasts mix interlaced and progressive frames */
    struct yk_rate_meter meter;
};

enum last_frame {
    LAST_NONE, /* nothing was sent yet, or a stored frame */
    LAST_LIVE, /* it goes to `encoder` */
    LAST_IMAGE /* it goes to `recorder` */
};

struct yk_output {
    struct yk_tracks tracks;
    int (*on_frame)(const AVFrame *frame);
    struct yk_output_format format;
    struct observed observed;
    double input_rate; /* 0: see `observed` */
    int input_width;   /* 0: that of the frames */
    struct yk_load load;
    struct yk_video_format video; /* format.video, as the load permits */
    AVCodecContext *encoder;      /* NULL while stored frames or images are sent */
    struct yk_recorder recorder;
    struct yk_encoder_filter deinterlacer, converter;
    AVFrame *frame; /* being converted */
    AVFrame *last;  /* the last frame sent */
    enum last_frame last_kind;
    bool is_last_outdated;   /* a newer frame was dropped */
    bool is_keyframe_wanted; /* a request has not been answered yet */
    AVPacket *packet;
    int64_t next_frame_at, next_keyframe_at;
    _Atomic int64_t needed_from;
    struct yk_cadence cadence;
};

struct yk_output *yk_output_new(struct yk_sender *sender)
{
    struct yk_output *output = calloc(1, sizeof *output);

    if (output == NULL) {
        return NULL;
    }
    output->tracks = (struct yk_tracks){sender, .lock = PTHREAD_MUTEX_INITIALIZER};
    output->frame = av_frame_alloc();
    output->last = av_frame_alloc();
    output->packet = av_packet_alloc();
    if (output->frame == NULL || output->last == NULL || output->packet == NULL) {
        yk_output_free(output);
        return NULL;
    }
    return output;
}

void yk_output_divert(struct yk_output *output, int (*on_frame)(const AVFrame *frame))
{
    output->on_frame = on_frame;
}

static void close_encoders(struct yk_output *output)
{
    avcodec_free_context(&output->encoder);
    yk_recorder_stop(&output->recorder);
    av_frame_unref(output->last);
    output->last_kind = LAST_NONE;
}

void yk_output_stop(struct yk_output *output)
{
    yk_tracks_stop(&output->tracks);
    close_encoders(output);
    yk_recorder_reset(&output->recorder);
    yk_filter_reset(&output->deinterlacer);
    yk_filter_reset(&output->converter);
    output->next_frame_at = output->next_keyframe_at = 0;
    output->needed_from = 0;
    yk_load_stop(&output->load);
}

void yk_output_free(struct yk_output *output)
{
    if (output == NULL) {
        return;
    }
    yk_output_stop(output);
    av_frame_free(&output->frame);
    av_frame_free(&output->last);
    av_packet_free(&output->packet);
    free(output);
}

struct yk_load *yk_output_load(struct yk_output *output)
{
    return &output->load;
}

/* The muxer needs no restart, because H.264 carries its format in each keyframe. */
static int update_encoder(struct yk_output *output, struct yk_leeway leeway,
                          enum AVColorSpace matrix)
{
    struct yk_video_format full = output->format.video, old = output->video;

    /* This saves a third of the time, and changes the SSIM by less than 0.001. */
    if (output->format.is_live && (full.frame_rate > YK_FRAME_RATE_DEFAULT ||
                                   full.width * full.height > HIGH_EFFORT_PIXELS)) {
        full.effort = YK_EFFORT_MEDIUM;
    }
    output->video = yk_load_adapt(&output->load, &full, leeway);
    if (yk_video_format_is_same(&output->video, &old) && output->encoder != NULL &&
        avcodec_is_open(output->encoder) && output->encoder->colorspace == matrix) {
        return 0;
    }
    close_encoders(output);
    output->next_frame_at = 0;
    return yk_x264_open(&output->encoder, &output->video, YK_X264_LIVE, matrix);
}

static uint16_t hold_ms_of(const struct yk_output_format *format)
{
    if (format->is_live && !format->has_audio) {
        return 0;
    }
    return format->has_low_delay ? LOW_DELAY_HOLD_MS : HOLD_MS;
}

int yk_output_start(struct yk_output *output, const struct yk_output_format *format)
{
    struct yk_marker marker = {.has_whole_frames = true,
                               .has_own_shape = format->has_own_shape,
                               .hold_ms = hold_ms_of(format)};
    int result;

    assert(format->video.frame_rate > 0);
    if (output->on_frame != NULL) {
        return 0;
    }
    yk_output_stop(output);
    output->format = *format;
    output->observed.is_interlaced = false;
    /* Without audio, FFmpeg probes until it has five seconds' worth of frames at the stated rate. */
    output->cadence = (struct yk_cadence){.video = &output->video,
                                          .is_immediate = marker.hold_ms == 0,
                                          .keeps_rate = format->is_live && !format->has_audio &&
                                                        !format->has_variable_rate};
    result = update_encoder(output, (struct yk_leeway){0},
                            format->is_live ? AVCOL_SPC_BT470BG : AVCOL_SPC_BT709);
    return result < 0 ? result : yk_tracks_start(&output->tracks, format, output->encoder, marker);
}

void yk_output_set_video(struct yk_output *output, const struct yk_video_format *video,
                         struct yk_leeway leeway)
{
    output->format.video = *video;
    output->format.leeway = leeway;
}

void yk_output_set_input(struct yk_output *output, double frame_rate, int width)
{
    output->input_width = width;
    output->input_rate = frame_rate;
}

static void follow(struct yk_output *output, const AVFrame *frame)
{
    struct observed *observed = &output->observed;
    double rate = output->input_rate;
    struct yk_content content;

    if (frame->width != observed->width || frame->height != observed->height) {
        *observed = (struct observed){.width = frame->width, .height = frame->height};
    }
    observed->is_interlaced |= yk_frame_is_interlaced(frame);
    if (rate <= 0) {
        yk_rate_meter_add(&observed->meter, frame->pts);
        rate = observed->meter.rate;
    }
    content = yk_content_of(frame, rate, observed->is_interlaced);
    if (output->input_width > 0) {
        content.width = content.width * output->input_width / frame->width;
        content.height = content.height * output->input_width / frame->width;
    }
    output->format.video = yk_video_format_choose(output->format.follows_frames, &content);
}

/* The content's own rate is an estimate, and must not cost frames when it is too low. */
static int64_t shortest_period(const struct yk_video_format *video)
{
    double rate = video->has_own_rate
                      ? YK_RATE_TOLERANCE * fmax(video->frame_rate, YK_FRAME_RATE_DEFAULT)
                      : video->frame_rate;

    return (int64_t)(AV_TIME_BASE / rate);
}

/* Limits the average rate, but lets a frame be early by most of a period to allow for jitter. */
int64_t yk_output_ready_at(const struct yk_output *output)
{
    return output->next_frame_at - shortest_period(&output->video) * 3 / 4;
}

int64_t yk_output_needed_from(const struct yk_output *output)
{
    return output->needed_from;
}

/* With a coarser quantizer, x264 skips all blocks without a search, in two thirds of the time. */
static void set_skipping(AVFrame *frame, bool is_skipping)
{
    AVRegionOfInterest all = {.self_size = sizeof all,
                              .bottom = frame->height,
                              .right = frame->width,
                              .qoffset = SKIP_OFFSET};
    AVFrameSideData *side;

    av_frame_remove_side_data(frame, AV_FRAME_DATA_REGIONS_OF_INTEREST);
    side = is_skipping
               ? av_frame_new_side_data(frame, AV_FRAME_DATA_REGIONS_OF_INTEREST, sizeof all)
               : NULL;
    if (side != NULL) {
        memcpy(side->data, &all, sizeof all);
    }
}

static int quantizer_of(const AVPacket *packet)
{
    const uint8_t *stats = av_packet_get_side_data(packet, AV_PKT_DATA_QUALITY_STATS, NULL);

    return stats == NULL ? INT_MAX : (int)(AV_RL32(stats) / FF_QP2LAMBDA);
}

static int send_packet(struct yk_output *output, int64_t pts, enum yk_frame_reason reason)
{
    AVPacket *packet = output->packet;
    int result = 0;

    yk_load_sent(&output->load, packet->flags & AV_PKT_FLAG_KEY);
    yk_cadence_sent(&output->cadence, reason, packet->size, quantizer_of(packet), pts);
    if ((packet->flags & AV_PKT_FLAG_KEY) != 0) {
        output->is_keyframe_wanted = false;
        output->next_keyframe_at = pts + YK_KEYFRAME_PERIOD_S * (int64_t)AV_TIME_BASE;
        /* x264's own mode for variable rates delays each frame. */
        if (output->format.has_variable_rate) {
            result = yk_bitstream_relabel(packet, AVCOL_SPC_UNSPECIFIED);
        }
    }
    if (result < 0) {
        return result;
    }
    return yk_tracks_video(&output->tracks, packet, yk_cadence_is_slow(&output->cadence));
}

/* The deinterlacer does. So does a picture that seems still, because it may change only in those,
 * and the governor raises no quality until it sees motion. */
static bool needs_unsent_frames(const struct yk_output *output)
{
    return output->deinterlacer.graph != NULL || yk_cadence_is_idle(&output->cadence);
}

static int send_live(struct yk_output *output, int64_t pts, enum yk_frame_reason reason)
{
    int result;

    yk_closed_captions_attach(output->last);
    result = avcodec_send_frame(output->encoder, output->last);
    while (result >= 0 && (result = avcodec_receive_packet(output->encoder, output->packet)) >= 0) {
        result = send_packet(output, pts, reason);
    }
    return result == AVERROR(EAGAIN) ? 0 : result;
}

static int send_image(struct yk_output *output, int64_t pts, enum yk_frame_reason reason)
{
    int result =
        yk_recorder_next(&output->recorder, output->last, output->cadence.is_sharp, output->packet);

    return result < 0 ? result : send_packet(output, pts, reason);
}

static void prepare_last(struct yk_output *output, int64_t pts, bool is_keyframe, bool is_repeat)
{
    output->last->pts = pts;
    output->last->pict_type = is_keyframe ? AV_PICTURE_TYPE_I : AV_PICTURE_TYPE_NONE;
    set_skipping(output->last, is_repeat && output->cadence.is_sharp);
}

static int send_last(struct yk_output *output, int64_t pts, enum yk_frame_reason reason)
{
    bool is_image = output->last_kind == LAST_IMAGE;
    bool is_keyframe = pts >= output->next_keyframe_at ||
                       (is_image && yk_recorder_needs_keyframe(&output->recorder));

    output->is_keyframe_wanted |= yk_status_wants_keyframe() || yk_dvb_wants_keyframe();
    /* x264 fits a live keyframe into the bit rate, but a recorded one has its full size. */
    if (output->is_keyframe_wanted && is_image && !is_keyframe &&
        pts < output->cadence.caught_up_at) {
        if (!yk_cadence_is_due_while_catching_up(&output->cadence, pts)) {
            return yk_tracks_fill_audio(&output->tracks, pts);
        }
    } else if (output->is_keyframe_wanted) {
        is_keyframe = true;
        reason = YK_FRAME_REQUEST;
    } else if (reason == YK_FRAME_REPEAT && is_keyframe) {
        reason = YK_FRAME_REFRESH;
    } else if (reason == YK_FRAME_REPEAT && !yk_cadence_is_due(&output->cadence, pts)) {
        return yk_tracks_fill_audio(&output->tracks, pts);
    }
    output->next_frame_at = FFMAX(output->next_frame_at, pts) + shortest_period(&output->video);
    output->needed_from = needs_unsent_frames(output) ? 0 : yk_output_ready_at(output);
    prepare_last(output, pts, is_keyframe, reason == YK_FRAME_REPEAT);
    return is_image ? send_image(output, pts, reason) : send_live(output, pts, reason);
}

/* Consumes output->frame. */
static int send_frame(struct yk_output *output)
{
    AVFrame *frame = output->frame;
    struct yk_size size = {output->video.width, output->video.height};
    enum AVColorSpace matrix = output->encoder->colorspace;
    int result;

    output->is_last_outdated = frame->pts < yk_output_ready_at(output);
    if (output->is_last_outdated) {
        av_frame_unref(frame);
        return 0;
    }
    if (!yk_fast_convert(frame, size, matrix, output->video.effort >= YK_EFFORT_LOW) &&
        (result = yk_convert(&output->converter, frame, size.width, size.height, matrix)) < 0) {
        return result;
    }
    av_frame_unref(output->last);
    av_frame_move_ref(output->last, frame);
    output->last_kind = LAST_LIVE;
    return send_last(output, output->last->pts, YK_FRAME_CHANGE);
}

static int send_video(struct yk_output *output, const AVFrame *frame)
{
    int result;

    if (yk_needs_deinterlacing(&output->deinterlacer, frame)) {
        result = yk_deinterlace(&output->deinterlacer, frame, output->video.keeps_fields);
        while (result >= 0 && yk_filter_receive(&output->deinterlacer, output->frame) >= 0) {
            result = send_frame(output);
        }
    } else if ((result = av_frame_ref(output->frame, frame)) >= 0) {
        result = send_frame(output);
    }
    return result;
}

static int handle_video(struct yk_output *output, const AVFrame *frame, bool is_unchanged)
{
    bool is_bt601 = output->format.is_live && yk_convert_own_matrix(frame) == AVCOL_SPC_BT470BG;
    int result;

    if (output->on_frame != NULL) {
        return output->on_frame(frame);
    }
    assert(output->format.video.frame_rate > 0);
    if (output->format.follows_frames != NULL) {
        follow(output, frame);
    }
    result = update_encoder(output, output->format.leeway,
                            is_bt601 ? AVCOL_SPC_BT470BG : AVCOL_SPC_BT709);
    if (result < 0) {
        return result;
    }
    if (is_unchanged && output->last_kind == LAST_LIVE && !output->is_last_outdated &&
        !yk_needs_deinterlacing(&output->deinterlacer, frame)) {
        return yk_output_rest(output, frame->pts);
    }
    return send_video(output, frame);
}

int yk_output_video(struct yk_output *output, const AVFrame *frame)
{
    return handle_video(output, frame, false);
}

int yk_output_unchanged_video(struct yk_output *output, const AVFrame *frame)
{
    return handle_video(output, frame, true);
}

int yk_output_image(struct yk_output *output, const AVFrame *image, bool is_update)
{
    int result;

    output->video = yk_load_adapt(&output->load, &output->format.video, (struct yk_leeway){0});
    output->next_frame_at = 0;
    avcodec_free_context(&output->encoder);
    av_frame_unref(output->last);
    result = yk_recorder_show(&output->recorder, image, &output->video, is_update);
    result = result < 0 ? result : av_frame_ref(output->last, image);
    output->last_kind = result < 0 ? LAST_NONE : LAST_IMAGE;
    return result < 0 ? result : send_last(output, image->pts, YK_FRAME_CHANGE);
}

static int send_again(struct yk_output *output, int64_t pts, enum yk_frame_reason reason)
{
    int result;

    if (output->last_kind == LAST_NONE || pts < yk_output_ready_at(output)) {
        return 0;
    }
    result = send_last(output, pts, reason);
    if (result < 0 || output->last_kind != LAST_IMAGE || output->load.governor.is_overloaded) {
        return result;
    }
    prepare_last(output, pts, false, true);
    return yk_recorder_extend(&output->recorder, output->last, output->cadence.is_sharp);
}

int yk_output_repeat(struct yk_output *output, int64_t pts)
{
    return send_again(output, pts, YK_FRAME_CHANGE);
}

int yk_output_rest(struct yk_output *output, int64_t pts)
{
    return send_again(output, pts, YK_FRAME_REPEAT);
}

int yk_output_stored_video(struct yk_output *output, const struct yk_video_format *video,
                           AVPacket *packet)
{
    int result;

    output->video = yk_load_adapt(&output->load, video, (struct yk_leeway){0});
    close_encoders(output);
    if ((packet->flags & AV_PKT_FLAG_KEY) != 0) {
        (void)yk_status_wants_keyframe();
    }
    yk_load_sent(&output->load, packet->flags & AV_PKT_FLAG_KEY);
    result = yk_closed_captions_insert(packet);
    return result < 0 ? result : yk_tracks_stored_video(&output->tracks, packet);
}

int yk_output_copied_video(struct yk_output *output, AVPacket *packet)
{
    return yk_tracks_video(&output->tracks, packet, false);
}

int yk_output_fill_audio(struct yk_output *output, int64_t pts)
{
    return yk_tracks_fill_audio(&output->tracks, pts);
}

int yk_output_stored_audio(struct yk_output *output, struct yk_slice frame, int64_t pts,
                           int64_t end)
{
    return yk_tracks_stored_audio(&output->tracks, frame, pts, end);
}

int yk_output_audio(struct yk_output *output, const AVFrame *frame)
{
    return yk_tracks_audio(&output->tracks, frame);
}
