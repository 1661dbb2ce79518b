#include "encoder/recorder.h"

#include <assert.h>
#include <libavutil/murmur3.h>
#include <math.h>
#include <string.h>

#include "encoder/cadence.h"
#include "encoder/x264.h"

#define BYTES_MAX ((size_t)YK_RECORDINGS_MIB_MAX << 20)
#define PACKET_OVERHEAD 512 /* bytes of its structures, side data and padding */
/* A change during a replay needs a keyframe, which blurs the unchanged parts too. */
#define LIVE_AFTER_UPDATE_US 15000000

/* A keyframe, the frames that sharpen it, and frames without a change. */
struct yk_image_recording {
    LIST_ENTRY(yk_image_recording) link;
    struct yk_image_key key;
    AVPacket **packets;
    int count;
    int sharpening; /* how many of them were needed for the detail */
    size_t bytes;
};

/* ---- recordings */

static void discard(struct yk_recorder *recorder, struct yk_image_recording *recording)
{
    for (int i = 0; i < recording->count; i++) {
        av_packet_free(&recording->packets[i]);
    }
    recorder->bytes -= recording->bytes;
    av_free(recording->packets);
    av_free(recording);
}

static void discard_current(struct yk_recorder *recorder)
{
    if (recorder->current != NULL) {
        discard(recorder, recorder->current);
        recorder->current = NULL;
    }
}

static void discard_oldest(struct yk_recorder *recorder)
{
    struct yk_image_recording *oldest = LIST_FIRST(&recorder->kept);

    while (LIST_NEXT(oldest, link) != NULL) {
        oldest = LIST_NEXT(oldest, link);
    }
    LIST_REMOVE(oldest, link);
    discard(recorder, oldest);
}

/* Without room for the packet, the image is encoded live for the rest of its turn. */
static void append(struct yk_recorder *recorder, const AVPacket *packet, bool is_sharpening)
{
    struct yk_image_recording *recording = recorder->current;
    size_t bytes = (size_t)packet->size + PACKET_OVERHEAD;
    AVPacket *copy;

    while (recorder->bytes + bytes > BYTES_MAX && !LIST_EMPTY(&recorder->kept)) {
        discard_oldest(recorder);
    }
    copy = recorder->bytes + bytes > BYTES_MAX ? NULL : av_packet_clone(packet);
    if (copy == NULL || av_dynarray_add_nofree(&recording->packets, &recording->count, copy) < 0) {
        av_packet_free(&copy);
        discard_current(recorder);
        recorder->records_from = INT64_MAX;
        return;
    }
    recording->sharpening += is_sharpening && recording->sharpening == recording->count - 1;
    recording->bytes += bytes;
    recorder->bytes += bytes;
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

/* Nothing can be added in a later turn, in which a less busy host may send every frame. */
static bool is_complete(const struct yk_recorder *recorder)
{
    const struct yk_image_recording *recording = recorder->current;
    double shown_s = (double)(recorder->sent_at - recorder->shown_at) / AV_TIME_BASE;

    return recording != NULL &&
           (recording->count >= full_length(recording) ||
            recording->count > lround(shown_s * recorder->key.video.frame_rate));
}

static bool is_same_key(const struct yk_image_key *a, const struct yk_image_key *b)
{
    return memcmp(a->hash, b->hash, sizeof a->hash) == 0 &&
           yk_video_format_is_same(&a->video, &b->video);
}

/* Removes it from the list. NULL if there is none. */
static struct yk_image_recording *pop_recording(struct yk_recorder *recorder,
                                                const struct yk_image_key *key)
{
    struct yk_image_recording *recording = LIST_FIRST(&recorder->kept);

    while (recording != NULL && !is_same_key(&recording->key, key)) {
        recording = LIST_NEXT(recording, link);
    }
    if (recording != NULL) {
        LIST_REMOVE(recording, link);
    }
    return recording;
}

/* ---- images */

static int hash_pixels(const AVFrame *image, uint8_t hash[16])
{
    struct AVMurMur3 *state = av_murmur3_alloc();

    if (state == NULL) {
        return AVERROR(ENOMEM);
    }
    av_murmur3_init(state);
    for (int plane = 0; plane < 3; plane++) {
        for (ptrdiff_t y = 0; y < image->height >> (plane > 0); y++) {
            av_murmur3_update(state, image->data[plane] + y * image->linesize[plane],
                              (size_t)image->width >> (plane > 0));
        }
    }
    av_murmur3_final(state, hash);
    av_free(state);
    return 0;
}

static bool can_replay(const struct yk_recorder *recorder)
{
    return recorder->current != NULL && recorder->position < recorder->current->count;
}

void yk_recorder_stop(struct yk_recorder *recorder)
{
    if (is_complete(recorder)) {
        LIST_INSERT_HEAD(&recorder->kept, recorder->current, link);
        recorder->current = NULL;
    }
    discard_current(recorder);
    avcodec_free_context(&recorder->encoder);
}

void yk_recorder_reset(struct yk_recorder *recorder)
{
    yk_recorder_stop(recorder);
    while (!LIST_EMPTY(&recorder->kept)) {
        discard_oldest(recorder);
    }
    assert(recorder->bytes == 0);
}

int yk_recorder_show(struct yk_recorder *recorder, const AVFrame *image,
                     const struct yk_video_format *video, bool is_update)
{
    struct yk_image_key key = {.video = *video};
    bool is_live = recorder->encoder != NULL && !can_replay(recorder) &&
                   yk_video_format_is_same(video, &recorder->key.video);
    int result;

    assert(image->format == AV_PIX_FMT_YUV420P && image->width == video->width &&
           image->height == video->height);
    if ((result = hash_pixels(image, key.hash)) < 0 ||
        (recorder->current != NULL && is_same_key(&key, &recorder->key))) {
        return result;
    }
    if (is_update) {
        discard_current(recorder);
    }
    if (!is_update || !is_live) {
        yk_recorder_stop(recorder);
    }
    recorder->current = is_update ? NULL : pop_recording(recorder, &key);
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
    if (result >= 0 && recorder->current != NULL) {
        append(recorder, packet, !is_sharp);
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
