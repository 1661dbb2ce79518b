/* remux.h - sends the queued packets of a network source, copied where possible and otherwise
 * transcoded. Follows changes of format. */
#pragma once

#include "encoder/audio.h"
#include "encoder/decoder.h"
#include "encoder/source.h"

struct yk_remux_track {
    AVBufferRef *format;                /* see remux_format.h; NULL: no track */
    struct yk_encoder_decoder *decoder; /* NULL: copied */
};

/* Initialize it with the source alone. */
struct yk_network_remux {
    const struct yk_source *source;
    struct yk_remux_track video, audio;
    struct yk_audio *aac;  /* for transcoded audio beside copied video */
    uint64_t audio_serial; /* packets of older audio formats are dropped */
    AVFrame *frame;
    AVBufferRef *shown; /* of the video packet that was last encoded; NULL: none */
    int undecoded;      /* video packets since the last frame */
};

/* Returns 0 or a libav error: AVERROR_INVALIDDATA or AVERROR_DECODER_NOT_FOUND when the video cannot
 * be decoded. Later packets may succeed. */
int yk_remux_write(struct yk_network_remux *remux, enum yk_track track, AVPacket *packet);
/* Frees everything. The next keyframe starts it again. */
void yk_remux_stop(struct yk_network_remux *remux);
