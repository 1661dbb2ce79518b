#include "encoder/recorder.h"

#include <assert.h>
#include <libavutil/murmur3.h>
#include <string.h>

#include "encoder/cadence.h"
#include "encoder/x264.h"

#define BYTES_MAX ((size_t)YK_RECORDINGS_MIB_MAX << 20)
#define PACKET_OVERHEAD 512 /* bytes of its structures, side data and padding */
#define REST_FRAMES (YK_KEYFRAME_PERIOD_S * AV_TIME_BASE / YK_REST_US)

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

/* Without room for the packet, the image is encoded live until its next keyframe. */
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
        return;
    }
    recording->sharpening += is_sharpening;
    recording->bytes += bytes;
    recorder->bytes += bytes;
    recorder->position++;
}

/* Nothing can be added in a later turn, so it must get as sharp as a live picture, and then last
 * until the next keyframe. This counts frames, because a busy host makes fewer in the same time. */
static bool is_complete(const struct yk_image_recording *recording)
{
    double rate = recording->key.video.frame_rate;
    int sharpening = FFMIN(recording->sharpening, (int)(rate * YK_SHARPEN_MAX_US / AV_TIME_BASE));

    return recording->count >= FFMIN(sharpening + REST_FRAMES, (int)(rate * YK_KEYFRAME_PERIOD_S));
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
    if (recorder->current != NULL && is_complete(recorder->current)) {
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
    recorder->key = key;
    if (is_update) {
        discard_current(recorder);
    }
    /* An image that is rewritten often would lose its detail to a keyframe each time. */
    if (!is_update || !is_live) {
        yk_recorder_stop(recorder);
        recorder->current = pop_recording(recorder, &key);
        recorder->position = 0;
    }
    return 0;
}

/* ---- frames */

bool yk_recorder_needs_keyframe(const struct yk_recorder *recorder)
{
    return recorder->encoder == NULL && !can_replay(recorder);
}

/* With a new encoder, the keyframe's quality does not depend on what was sent before. */
static int start_recording(struct yk_recorder *recorder)
{
    int result;

    avcodec_free_context(&recorder->encoder);
    result = yk_x264_open(&recorder->encoder, &recorder->key.video, YK_X264_IMAGE, AVCOL_SPC_BT709);
    if (result >= 0 && (recorder->current = av_mallocz(sizeof *recorder->current)) != NULL) {
        recorder->current->key = recorder->key;
    }
    return result;
}

int yk_recorder_next(struct yk_recorder *recorder, const AVFrame *image, bool is_sharp,
                     AVPacket *packet)
{
    bool is_keyframe = image->pict_type == AV_PICTURE_TYPE_I;
    int result = is_keyframe && recorder->current == NULL ? start_recording(recorder) : 0;

    assert(is_keyframe || !yk_recorder_needs_keyframe(recorder));
    if (is_keyframe) {
        recorder->position = 0;
    }
    if (can_replay(recorder)) {
        return av_packet_ref(packet, recorder->current->packets[recorder->position++]);
    }
    result = result < 0 ? result : avcodec_send_frame(recorder->encoder, image);
    result = result < 0 ? result : avcodec_receive_packet(recorder->encoder, packet);
    if (result >= 0 && recorder->current != NULL) {
        append(recorder, packet, is_keyframe || !is_sharp);
    }
    return result;
}
