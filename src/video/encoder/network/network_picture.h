/* network_picture.h - reports a network source whose picture is garbled. Transcoded video is judged
 * by its decoder's errors. Of copied video, only a sample of the keyframes is decoded, in a thread,
 * so that no frame is delayed. */
#pragma once

#include <pthread.h>

#include "encoder/decoder.h"

/* All zeros is the initial state. */
struct yk_picture_watch {
    struct yk_encoder_damage damage;
    int64_t next_sample_at;
    struct {
        AVPacket *keyframe; /* NULL: no thread exists */
        pthread_t thread;
        struct yk_tally result;
        _Atomic bool is_done;
    } sample;
};

/* Call this for each queued video packet, before it is sent. `decoder` is NULL for copied video. */
void yk_picture_watch(struct yk_picture_watch *watch, const char *url, const AVPacket *packet,
                      struct yk_encoder_decoder *decoder);
void yk_picture_watch_stop(struct yk_picture_watch *watch);
