#include "encoder/recordings.h"

#include <assert.h>
#include <libavutil/mem.h>
#include <libavutil/murmur3.h>
#include <string.h>

#define BYTES_MAX ((size_t)YK_RECORDINGS_MIB_MAX << 20)
#define PACKET_OVERHEAD 512 /* bytes of its structures, side data and padding */

int yk_image_key_make(struct yk_image_key *key, const AVFrame *image,
                      const struct yk_video_format *video)
{
    struct AVMurMur3 *state = av_murmur3_alloc();

    if (state == NULL) {
        return AVERROR(ENOMEM);
    }
    key->video = *video;
    av_murmur3_init(state);
    for (int plane = 0; plane < 3; plane++) {
        for (ptrdiff_t y = 0; y < image->height >> (plane > 0); y++) {
            av_murmur3_update(state, image->data[plane] + y * image->linesize[plane],
                              (size_t)image->width >> (plane > 0));
        }
    }
    av_murmur3_final(state, key->hash);
    av_free(state);
    return 0;
}

bool yk_image_key_equal(const struct yk_image_key *a, const struct yk_image_key *b)
{
    return memcmp(a->hash, b->hash, sizeof a->hash) == 0 &&
           yk_video_format_is_same(&a->video, &b->video);
}

struct yk_image_recording *yk_recordings_pop(struct yk_recordings *all,
                                             const struct yk_image_key *key)
{
    struct yk_image_recording *recording = LIST_FIRST(&all->kept);

    while (recording != NULL && !yk_image_key_equal(&recording->key, key)) {
        recording = LIST_NEXT(recording, link);
    }
    if (recording != NULL) {
        LIST_REMOVE(recording, link);
    }
    return recording;
}

void yk_recordings_keep(struct yk_recordings *all, struct yk_image_recording *recording)
{
    LIST_INSERT_HEAD(&all->kept, recording, link);
}

void yk_recordings_discard(struct yk_recordings *all, struct yk_image_recording *recording)
{
    for (int i = 0; i < recording->count; i++) {
        av_packet_free(&recording->packets[i]);
    }
    all->bytes -= recording->bytes;
    av_free(recording->packets);
    av_free(recording);
}

static void discard_oldest(struct yk_recordings *all)
{
    struct yk_image_recording *oldest = LIST_FIRST(&all->kept);

    while (LIST_NEXT(oldest, link) != NULL) {
        oldest = LIST_NEXT(oldest, link);
    }
    LIST_REMOVE(oldest, link);
    yk_recordings_discard(all, oldest);
}

void yk_recordings_clear(struct yk_recordings *all)
{
    while (!LIST_EMPTY(&all->kept)) {
        discard_oldest(all);
    }
    assert(all->bytes == 0);
}

bool yk_recordings_append(struct yk_recordings *all, struct yk_image_recording *recording,
                          const AVPacket *packet, bool is_sharpening)
{
    size_t bytes = (size_t)packet->size + PACKET_OVERHEAD;
    AVPacket *copy;

    while (all->bytes + bytes > BYTES_MAX && !LIST_EMPTY(&all->kept)) {
        discard_oldest(all);
    }
    copy = all->bytes + bytes > BYTES_MAX ? NULL : av_packet_clone(packet);
    if (copy == NULL || av_dynarray_add_nofree(&recording->packets, &recording->count, copy) < 0) {
        av_packet_free(&copy);
        return false;
    }
    recording->sharpening += is_sharpening && recording->sharpening == recording->count - 1;
    recording->bytes += bytes;
    all->bytes += bytes;
    return true;
}
