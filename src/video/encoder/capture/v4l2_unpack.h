/* v4l2_unpack.h - turns a device's buffers into frames that carry their color space, pixel aspect
 * ratio and field order. */
#pragma once

#include "encoder/capture/v4l2_format.h"

struct yk_unpacker {
    struct yk_v4l2_format format;
    AVCodecContext *decoder; /* NULL for raw video */
    AVFrame *view;           /* of the pixels in a raw buffer */
    AVFrame *partial;        /* between calls: empty, or waiting for its second field */
    AVFrame *complete;
    bool is_repeat;       /* `complete` has been returned before */
    uint8_t *original;    /* a copy of the buffer that gave `complete`, if it needed no others */
    size_t original_size; /* 0: there is no such copy */
    unsigned original_capacity;
    unsigned changes;           /* frames since the last repeat */
    struct v4l2_area last_size; /* that the decoder returned */
    int strict_tries;           /* that are left to find a first flawless JPEG */
};

/* Returns 0 or a libav error: EFBIG above the size limit. Call yk_unpacker_close in any case. */
int yk_unpacker_open(struct yk_unpacker *unpacker, const struct yk_v4l2_format *format);
void yk_unpacker_close(struct yk_unpacker *unpacker);
/* The newest intact frame of the batch, or NULL. It is a copy, valid until the next call.
 * Frames that are older than `needed_from` may be skipped. Once the picture stands still, a buffer
 * that equals the last one is not decoded, and gives a repeat. */
const AVFrame *yk_unpacker_newest(struct yk_unpacker *unpacker, const struct yk_v4l2_batch *batch,
                                  int64_t needed_from);
/* The last frame again, with a new time. There must be one. */
const AVFrame *yk_unpacker_repeat(struct yk_unpacker *unpacker, int64_t time_us);
