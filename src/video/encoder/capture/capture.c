/* The source "capture:DEVICE": a V4L2 capture card or camera. One thread reads and decodes a
 * frame, while a second encodes the one before, and a third sends. */
#include <errno.h>
#include <libavutil/time.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "encoder/audio_input.h"
#include "encoder/capture/v4l2_edid.h"
#include "encoder/capture/v4l2_mode.h"
#include "encoder/capture/v4l2_unpack.h"
#include "encoder/decoder.h"
#include "encoder/frame_rate.h"
#include "encoder/stage.h"

#define CHECK_PERIOD_US 500000 /* not every driver sends events */
#define REPEAT_PERIOD_US 20000 /* of the last picture, while the device starts in another size */
#define SETTLE_US 1000000      /* starting a receiver can itself cause an event */
#define STALL_US 2000000       /* without a frame, until that is reported */
#define REOPEN_US 8000000      /* without a frame, until the device is reopened */

struct capture {
    struct stat node; /* the device node that the sandbox allows; zeroed if there was none */
    struct yk_audio_input *audio;
    bool has_had_frame, avoids_raw, avoids_smaller_modes;
};

/* Lasts from opening the device until it fails or its signal changes. */
struct session {
    struct yk_source *source;
    struct yk_v4l2 device;
    struct yk_signal signal;
    struct yk_unpacker unpacker;
    int64_t started_at, checked_at, buffer_at, frame_at;
    int reported_error, output_error;
    struct yk_v4l2_mode full; /* as it was opened */
    double fitted_scale;      /* the one that the device's size was chosen for */
    enum { STEADY, AWAITS_SMALLER_FRAME, AWAITS_FULL_FRAME } sizing;
    struct yk_rate_meter meter;
    struct yk_stage encoding;
    /* Shared with that thread. */
    _Atomic int64_t decoding_us; /* of the latest frame */
    _Atomic double frame_rate;
    _Atomic int full_width; /* 0 until the device is resized */
    _Atomic double scale;   /* see struct yk_load */
    _Atomic bool is_overloaded;
};

/* ---- failures */

static const struct cause {
    int error;
    struct yk_failure_type type;
} causes[] = {
    {AVERROR(ENOLINK),
     {YK_FAULT_NO_SIGNAL, .cause = "no input signal", "check the cable and the connected device"}},
    {AVERROR(ENOLCK),
     {YK_FAULT_NO_SIGNAL, .cause = "the input signal is unstable",
      "check the cable, or lower the connected device's resolution"}},
    {AVERROR(ERANGE),
     {YK_FAULT_NO_SIGNAL, .cause = "the input signal is out of range",
      "lower the connected device's resolution or refresh rate"}},
    {AVERROR(ETIME),
     {YK_FAULT_NO_SIGNAL, .cause = "no frames are received",
      "check the cable and the connected device"}},
    {AVERROR_INVALIDDATA,
     {YK_FAULT_INPUT_FAILED, .cause = "all frames are damaged",
      "check the cable, try another USB port, or lower driver.size",
      "check the cable, try another USB port, or choose a smaller picture size"}},
    {AVERROR(ENOENT),
     {YK_FAULT_INPUT_FAILED, .cause = "device not found",
      "plug it in, or choose another one (ls /dev/video*)", "plug it in, or choose another one"}},
    {AVERROR(ENODEV), {YK_FAULT_INPUT_FAILED, .cause = "device was unplugged", "plug it in again"}},
    {AVERROR(ESTALE),
     {YK_FAULT_INPUT_FAILED, .cause = "device was plugged in", "restarting the encoder"}},
    {AVERROR(EACCES),
     {YK_FAULT_INPUT_FAILED, .cause = "permission denied",
      "add the agent's user to the group video, and restart the agent",
      "plug it in again, or restart the box"}},
    {AVERROR(EBUSY),
     {YK_FAULT_INPUT_FAILED, .cause = "device is busy",
      "stop the program that is using it (fuser -v /dev/video*)",
      "remove the source that uses it, or choose another one"}},
    {AVERROR(ENOTTY),
     {YK_FAULT_INPUT_FAILED, .cause = "not a video capture device",
      "choose another one (v4l2-ctl --list-devices)", "choose another one"}},
    {AVERROR(ENOSPC),
     {YK_FAULT_INPUT_FAILED, .cause = "not enough USB bandwidth",
      "use a port on another controller, or lower driver.size", "choose a smaller picture size"}},
    {AVERROR_DECODER_NOT_FOUND,
     {YK_FAULT_INPUT_FAILED, .cause = "no supported pixel format",
      "use a device with YUV, RGB, MJPEG or H.264 output"}},
    {AVERROR(EFBIG),
     {YK_FAULT_PICTURE_TOO_LARGE,
      .cause = "the video exceeds " AV_STRINGIFY(YK_VIDEO_MEGAPIXELS_MAX) " megapixels",
      "lower its resolution"}},
};

static void describe(struct yk_failure *failure, const char *path, int error)
{
    for (size_t i = 0; i < FF_ARRAY_ELEMS(causes); i++) {
        if (causes[i].error == error) {
            yk_fail_as(failure, path, &causes[i].type);
            return;
        }
    }
    yk_fail(failure, YK_FAULT_INPUT_FAILED, "check the kernel log (dmesg)",
            "%s: cannot capture video: %s", path, av_err2str(error));
    failure->box_remedy = "plug it in again, or restart the box";
}

/* Landlock rules belong to inodes, so only a new process can open a device plugged in later. */
static bool is_new_node(const struct capture *capture, const char *path)
{
    struct stat node;

    return stat(path, &node) == 0 &&
           (node.st_ino != capture->node.st_ino || node.st_dev != capture->node.st_dev);
}

/* ---- a session */

/* True if the error can mean that USB lacks the bandwidth for raw video, and a compressed format is
 * left to try. uvcvideo drops incomplete frames, but silence after a frame is a lost signal. */
static bool can_fall_back(const struct session *session, int error)
{
    const struct capture *capture = session->source->state;

    return session->unpacker.format.has_fallback && session->output_error >= 0 &&
           (error == AVERROR(ENOSPC) || error == AVERROR_INVALIDDATA ||
            (!capture->has_had_frame && (error == AVERROR(EIO) || error == AVERROR(ETIME))));
}

static int open_session(struct session *session)
{
    const struct capture *capture = session->source->state;
    const struct yk_encoder_settings *settings = session->source->settings;
    struct yk_v4l2 *device = &session->device;
    struct yk_v4l2_format format;
    int error = yk_v4l2_open(device, session->source->path);

    if (error < 0) {
        return error;
    }
    /* An input that rejects the EDID may still have a signal. */
    (void)yk_v4l2_provide_edid(device, settings);
    if ((error = yk_signal_lock(&session->signal, device)) < 0 ||
        (error = yk_v4l2_format_select(&format, device, &session->signal, settings,
                                       capture->avoids_raw)) < 0 ||
        (error = yk_unpacker_open(&session->unpacker, &format)) < 0) {
        return error;
    }
    session->meter.rate = format.frame_rate > 0 ? format.frame_rate : settings->frame_rate;
    session->full = (struct yk_v4l2_mode){{format.pix.width, format.pix.height}, format.frame_rate};
    error = yk_v4l2_start(device);
    session->started_at = session->frame_at = av_gettime_relative();
    return error;
}

static int check_input(struct session *session, bool has_event)
{
    int64_t now = av_gettime_relative();
    int error;

    if (!has_event && now - session->checked_at < CHECK_PERIOD_US) {
        return 0;
    }
    session->checked_at = now;
    error = yk_signal_check(&session->signal, &session->device);
    /* Many receivers need a restart after an event, even if the mode is the same. */
    if (error == 0 && ((has_event && now - session->started_at > SETTLE_US) ||
                       yk_v4l2_format_has_changed(&session->unpacker.format, &session->device))) {
        return AVERROR_INPUT_CHANGED;
    }
    return error;
}

/* A card may deliver fewer frames than it lists. But an overloaded host also makes it drop some. */
static void measure_rate(struct session *session, const struct yk_v4l2_batch *batch)
{
    session->meter.only_rises = session->is_overloaded;
    for (unsigned i = 0; i < batch->count; i++) {
        if (session->unpacker.format.pix.field != V4L2_FIELD_ALTERNATE ||
            batch->buffers[i].field != V4L2_FIELD_BOTTOM) {
            yk_rate_meter_add(&session->meter, batch->buffers[i].time_us);
        }
    }
    session->frame_rate = session->meter.rate;
}

static int encode(void *context, struct yk_stage_item item, int64_t late_us)
{
    struct session *session = context;
    const struct yk_source *source = session->source;
    struct yk_load *load = yk_output_load(source->output);
    AVFrame *frame = item.frame;
    int64_t start = av_gettime_relative();
    int error;

    yk_load_received(load, session->decoding_us, item.is_still);
    yk_output_set_input(source->output, session->frame_rate, session->full_width);
    error = item.is_still ? yk_output_unchanged_video(source->output, frame)
                          : yk_output_video(source->output, frame);
    av_frame_free(&frame);
    (void)yk_load_count_live(load, late_us + av_gettime_relative() - start, late_us, source->path);
    session->is_overloaded = load->governor.is_overloaded;
    session->scale = load->scale;
    return error;
}

static int start_sending(struct session *session)
{
    int error = yk_audio_input_start_output(session->source);

    return error < 0 ? error : yk_stage_start(&session->encoding, encode, session, true);
}

static int send_frame(struct session *session, const AVFrame *frame)
{
    int error;

    session->decoding_us = av_gettime_relative() - session->buffer_at;
    error = session->encoding.is_running ? 0 : start_sending(session);
    if (error >= 0) {
        struct yk_stage_item item = {av_frame_clone(frame), session->unpacker.is_repeat};

        error = yk_stage_give(&session->encoding, item);
        /* Of what the card delivers meanwhile, only the newest frame is decoded. */
        yk_stage_wait(&session->encoding);
    }
    session->frame_at = av_gettime_relative();
    session->output_error = error;
    return error;
}

/* Reports a stall well before giving up, because some cameras take seconds to start. */
static int check_stall(struct session *session)
{
    int64_t now = av_gettime_relative();
    int error = now - session->buffer_at < STALL_US / 2 ? AVERROR_INVALIDDATA : AVERROR(ETIME);
    struct yk_failure failure;

    if (session->signal.is_lost) {
        error = AVERROR(ENOLINK);
    } else if (now - session->frame_at < STALL_US) {
        return 0;
    }
    if (can_fall_back(session, error)) {
        return error;
    }
    if (session->encoding.is_running || error != session->reported_error) {
        yk_stage_stop(&session->encoding);
        session->reported_error = error;
        yk_output_stop(session->source->output);
        describe(&failure, session->source->path, error);
        yk_status_failed(&failure);
    }
    return now - session->frame_at < REOPEN_US ? 0 : error;
}

/* Restarts only the device, so the sound continues. */
static int resize(struct session *session, struct v4l2_area size)
{
    struct yk_v4l2 *device = &session->device;
    int error;

    session->full_width = (int)session->full.size.width;
    session->started_at = av_gettime_relative();
    session->sizing =
        size.width < session->full.size.width ? AWAITS_SMALLER_FRAME : AWAITS_FULL_FRAME;
    yk_v4l2_close(device);
    error = yk_v4l2_open(device, session->source->path);
    if (error == 0) {
        error = yk_v4l2_format_resize(&session->unpacker.format, device, &session->signal, size);
    }
    return error < 0 ? error : yk_v4l2_start(device);
}

/* A stick scales for free, and its smaller frames take less time to decode. */
static int follow_scale(struct session *session)
{
    const struct capture *capture = session->source->state;
    const struct v4l2_pix_format *pix = &session->unpacker.format.pix;
    double scale = session->scale;
    struct v4l2_area size;

    if (scale == 0 || scale == session->fitted_scale || capture->avoids_smaller_modes ||
        session->signal.kind != YK_SIGNAL_HIDDEN || session->full.rate == 0) {
        return 0;
    }
    session->fitted_scale = scale;
    size = yk_v4l2_mode_shrink(&session->device, pix->pixelformat, session->full, scale);
    return size.width != pix->width ? resize(session, size) : 0;
}

static int give_up_smaller_modes(struct session *session, int error)
{
    struct capture *capture = session->source->state;

    fprintf(stderr, "%s: cannot capture in a smaller mode: %s; scaling the full picture instead\n",
            session->source->path, av_err2str(error));
    capture->avoids_smaller_modes = true;
    return resize(session, session->full.size);
}

/* Screens keep getting the last picture. */
static int await_resized_frame(struct session *session)
{
    int64_t now = av_gettime_relative();

    if (now - session->started_at >= STALL_US) {
        return AVERROR(ETIME);
    }
    session->buffer_at = now; /* the wait is no time spent on decoding */
    return send_frame(session, yk_unpacker_repeat(&session->unpacker, now));
}

static int step(struct session *session)
{
    bool is_resizing = session->sizing != STEADY;
    int timeout_us = is_resizing ? REPEAT_PERIOD_US : CHECK_PERIOD_US;
    const AVFrame *frame = NULL;
    struct yk_v4l2_batch batch;
    int error = yk_v4l2_dequeue(&session->device, timeout_us / 1000, &batch);
    /* Some drivers fail the queue when the signal is lost, so the signal is the better cause. */
    int input_error = check_input(session, batch.has_source_change || error == AVERROR(EIO));

    if (error < 0 || input_error < 0) {
        return input_error < 0 ? input_error : error;
    }
    if (batch.count > 0 && !session->signal.is_lost) {
        session->buffer_at = av_gettime_relative();
        measure_rate(session, &batch);
        /* A new size's frames are needed, even if they were captured before the last repeat. */
        frame =
            yk_unpacker_newest(&session->unpacker, &batch,
                               is_resizing ? 0 : yk_output_needed_from(session->source->output));
    }
    error = yk_v4l2_requeue(&session->device, &batch);
    if (error < 0) {
        return error;
    }
    if (frame == NULL) {
        return is_resizing ? await_resized_frame(session) : check_stall(session);
    }
    session->sizing = STEADY;
    error = send_frame(session, frame);
    return error < 0 ? error : follow_scale(session);
}

/* Returns the libav error that ended the session. */
static int run_session(struct session *session)
{
    struct capture *capture = session->source->state;
    int error = open_session(session);

    while (error >= 0) {
        error = step(session);
        if (error < 0 && session->sizing == AWAITS_SMALLER_FRAME && session->output_error >= 0) {
            error = give_up_smaller_modes(session, error);
        }
        capture->has_had_frame |= session->encoding.is_running;
    }
    yk_stage_stop(&session->encoding);
    yk_unpacker_close(&session->unpacker);
    yk_v4l2_close(&session->device);
    if (error == AVERROR_INPUT_CHANGED &&
        av_gettime_relative() - session->started_at < CHECK_PERIOD_US) {
        return AVERROR(ENOLCK);
    }
    return error;
}

/* ---- the source */

static bool prepare(struct yk_source *source, struct yk_failure *failure)
{
    struct capture *capture = calloc(1, sizeof *capture);

    if (capture == NULL) {
        return yk_fail_encoding(failure, AVERROR(ENOMEM));
    }
    source->state = capture;
    (void)stat(source->path, &capture->node);
    capture->audio = yk_audio_input_confine(source, (const char *const[]){source->path, NULL});
    return true;
}

static void run(struct yk_source *source, struct yk_failure *failure)
{
    struct capture *capture = source->state;
    struct session session;
    int error;

    do {
        session = (struct session){.source = source};
        error = run_session(&session);
        if (can_fall_back(&session, error)) {
            capture->avoids_raw = true;
            error = AVERROR_INPUT_CHANGED;
        }
    } while (error == AVERROR_INPUT_CHANGED);

    if (session.output_error < 0) {
        yk_fail_encoding(failure, error);
    } else if (error == AVERROR(EACCES) && is_new_node(capture, source->path)) {
        describe(failure, source->path, AVERROR(ESTALE));
        failure->needs_restart = true;
        yk_audio_input_close(capture->audio);
        free(capture);
        source->state = NULL;
    } else {
        describe(failure, source->path, error);
    }
}

const struct yk_source_ops yk_capture_source = {prepare, run};
