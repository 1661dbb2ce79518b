/* recordings.h - the encoded frames of still images, in a limited amount of memory. The image that
 * was shown longest ago gives way first. */
#pragma once

#include <libavcodec/packet.h>
#include <libavutil/frame.h>
#include <sys/queue.h>

#include "encoder/video_format.h"

#define YK_RECORDINGS_MIB_MAX 32

struct yk_image_key {
    uint8_t hash[16]; /* of the pixels */
    struct yk_video_format video;
};

/* A keyframe, the frames that sharpen it, and frames without a change. Allocate it with av_mallocz. */
struct yk_image_recording {
    LIST_ENTRY(yk_image_recording) link;
    struct yk_image_key key;
    AVPacket **packets;
    int count;
    int sharpening; /* how many of them were needed for the detail */
    size_t bytes;
};

/* Zero this at the start. */
struct yk_recordings {
    LIST_HEAD(, yk_image_recording) kept; /* the most recent is first */
    size_t bytes;                         /* also of a recording that is not in the list */
};

/* `image` is converted to `video`. Returns 0 or a libav error. */
int yk_image_key_make(struct yk_image_key *key, const AVFrame *image,
                      const struct yk_video_format *video);
bool yk_image_key_equal(const struct yk_image_key *a, const struct yk_image_key *b);

/* Takes an image's recording out of the list. NULL if there is none. */
struct yk_image_recording *yk_recordings_pop(struct yk_recordings *all,
                                             const struct yk_image_key *key);
/* These three take a recording that is not in the list. False: there is no room for the packet. */
bool yk_recordings_append(struct yk_recordings *all, struct yk_image_recording *recording,
                          const AVPacket *packet, bool is_sharpening);
void yk_recordings_keep(struct yk_recordings *all, struct yk_image_recording *recording);
void yk_recordings_discard(struct yk_recordings *all, struct yk_image_recording *recording);
/* Discards those in the list, which must be all. */
void yk_recordings_clear(struct yk_recordings *all);
