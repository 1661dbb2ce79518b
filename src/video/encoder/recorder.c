/* While an image is shown for the first time, x264 encodes it, and each packet is both sent and
 * added to the image's recording. Each later keyframe sends that recording again from its start.
 * When the image's turn in a playlist ends, the recording is kept, and its next turn needs no x264.
 * A recording is dropped instead if it is too short for such a turn, or if the memory is full. */
#include "encoder/recorder.h"

#include <assert.h>
#include <math.h>

#include "encoder/cadence.h"
#include "encoder/closed_captions.h"
#include "encoder/x264.h"

/* A change during a replay needs a keyframe, which blurs the unchanged parts too. */
#define LIVE_AFTER_UPDATE_US 15000000

/* ---- images */

static void discard_current(struct yk_recorder *recorder)
{
    if (recorder->current != NULL) {
        yk_recordings_discard(&recorder->recordings, recorder->current);
        recorder->current = NULL;
    }
}

/* The most frames that the cadence sends between two keyframes: it sharpens and settles, rests, and
 * settles again before the next file. */
static int full_length(const struct yk_image_recording *recording)
{
    double per_us = recording->key.video.frame_rate / AV_TIME_BASE;
    double period_us = YK_KEYFRAME_PERIOD_S * AV_TIME_BASE, settling = YK_SETTLE_US * per_us;
    double start = av_clipd(recording->sharpening, settling, YK_SHARPEN_MAX_US * per_us);
    double rest = (period_us - YK_SETTLE_US) / YK_REST_US;

    return (int)lround(fmin(start + rest + settling, period_us * per_us));
}

/* True if the recording has a frame for each tick of this turn, or all that any turn needs. It cannot
 * grow in a later turn, in which a less busy host may send more frames than this one has. */
static bool is_complete(const struct yk_recorder *recorder)
{
    const struct yk_image_recording *recording = recorder->current;
    double shown_s = (double)(recorder->sent_at - recorder->shown_at) / AV_TIME_BASE;

    return recording != NULL &&
           (recording->count >= full_length(recording) ||
            recording->count > lround(shown_s * recorder->key.video.frame_rate));
}

static bool can_replay(const struct yk_recorder *recorder)
{
    return recorder->current != NULL && recorder->position < recorder->current->count;
}

void yk_recorder_stop(struct yk_recorder *recorder)
{
    if (is_complete(recorder)) {
        yk_recordings_keep(&recorder->recordings, recorder->current);
        recorder->current = NULL;
    }
    discard_current(recorder);
    avcodec_free_context(&recorder->encoder);
}

void yk_recorder_reset(struct yk_recorder *recorder)
{
    yk_recorder_stop(recorder);
    yk_recordings_clear(&recorder->recordings);
}

int yk_recorder_show(struct yk_recorder *recorder, const AVFrame *image,
                     const struct yk_video_format *video, bool is_update)
{
    struct yk_image_key key;
    bool is_live = recorder->encoder != NULL && !can_replay(recorder) &&
                   yk_video_format_is_same(video, &recorder->key.video);
    int result;

    assert(image->format == AV_PIX_FMT_YUV420P && image->width == video->width &&
           image->height == video->height);
    if ((result = yk_image_key_make(&key, image, video)) < 0 ||
        (recorder->current != NULL && yk_image_key_equal(&key, &recorder->key))) {
        return result;
    }
    if (is_update) {
        discard_current(recorder);
    }
    if (!is_update || !is_live) {
        yk_recorder_stop(recorder);
    }
    recorder->current = is_update ? NULL : yk_recordings_pop(&recorder->recordings, &key);
    recorder->position = 0;
    recorder->key = key;
    recorder->shown_at = image->pts;
    recorder->records_from = image->pts + (is_update ? LIVE_AFTER_UPDATE_US : 0);
    return 0;
}

/* ---- frames */

bool yk_recorder_needs_keyframe(const struct yk_recorder *recorder)
{
    return recorder->encoder == NULL && !can_replay(recorder);
}

/* With a new encoder, the keyframe's quality does not depend on what was sent before. */
static int start_encoding(struct yk_recorder *recorder, bool is_recorded)
{
    avcodec_free_context(&recorder->encoder);
    if (is_recorded && (recorder->current = av_mallocz(sizeof *recorder->current)) != NULL) {
        recorder->current->key = recorder->key;
    }
    return yk_x264_open(&recorder->encoder, &recorder->key.video, YK_X264_IMAGE, AVCOL_SPC_BT709);
}

static int encode(struct yk_recorder *recorder, const AVFrame *image, bool is_sharp,
                  AVPacket *packet)
{
    int result = avcodec_send_frame(recorder->encoder, image);

    recorder->encoded_at = image->pts;
    result = result < 0 ? result : avcodec_receive_packet(recorder->encoder, packet);
    if (result >= 0 && recorder->current != NULL &&
        !yk_recordings_append(&recorder->recordings, recorder->current, packet, !is_sharp)) {
        discard_current(recorder);
        recorder->records_from = INT64_MAX; /* it is encoded live for the rest of its turn */
    }
    return result;
}

int yk_recorder_next(struct yk_recorder *recorder, const AVFrame *image, bool is_sharp,
                     AVPacket *packet)
{
    bool is_keyframe = image->pict_type == AV_PICTURE_TYPE_I;
    int result = 0;

    assert(is_keyframe || !yk_recorder_needs_keyframe(recorder));
    recorder->sent_at = image->pts;
    if (yk_recorder_needs_keyframe(recorder) && !is_complete(recorder)) {
        discard_current(recorder); /* it is from a shorter turn */
    }
    if (is_keyframe && recorder->current == NULL) {
        result = start_encoding(recorder, image->pts >= recorder->records_from);
    }
    if (is_keyframe) {
        recorder->position = 0;
    }
    if (result >= 0) {
        result = can_replay(recorder)
                     ? av_packet_ref(packet, recorder->current->packets[recorder->position])
                     : encode(recorder, image, is_sharp && !is_keyframe, packet);
    }
    recorder->position++;
    /* The captions that erase those of a video must not become part of the recording. */
    result = result < 0 ? result : yk_closed_captions_insert(packet);
    packet->pts = packet->dts = image->pts;
    return result;
}

int yk_recorder_extend(struct yk_recorder *recorder, const AVFrame *image, bool is_sharp)
{
    AVPacket *packet;
    int result;

    if (recorder->encoder == NULL || recorder->current == NULL ||
        recorder->encoded_at == image->pts ||
        recorder->current->count >= full_length(recorder->current)) {
        return 0;
    }
    packet = av_packet_alloc();
    result = packet == NULL ? AVERROR(ENOMEM) : encode(recorder, image, is_sharp, packet);
    av_packet_free(&packet);
    if (recorder->current == NULL) { /* for lack of room, with frames that were never sent */
        avcodec_free_context(&recorder->encoder);
    }
    return result;
}
