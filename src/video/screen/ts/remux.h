/* remux.h - writes the chosen tracks as single-program streams for the player. Each stream starts
 * with its own tables and a keyframe, and never changes its tracks: a change starts another stream.
 * Where possible the old one continues until the next keyframe, so that the picture keeps moving. */
#pragma once

#include "screen/ts/keyframe.h"
#include "screen/ts/selector.h"

#define YK_RING_SIZE ((size_t)1 << 22) /* bytes; two seconds of 16 Mbit/s */
#define YK_KEY_TIMEOUT (3 * YK_SECOND) /* after this, any frame with parameter sets will do */
#define YK_REMUX_PROBE_SIZE 32768      /* mpv's demuxer-lavf-probesize */
#define YK_REMUX_FIRST_PID 0x100       /* plus the track's slot */
#define YK_REMUX_STAGED_MAX 1024       /* packets of a frame before its type is known */

struct yk_remux {
    const struct yk_selector *selector;
    struct yk_track tracks[YK_SLOT_END]; /* of the current stream */
    bool is_open;                        /* it has had its keyframe */
    bool has_ended;                      /* a stream ended; the caller clears this */
    bool wants_restart;                  /* at the next keyframe; set by the caller */
    bool has_jumped;                     /* its video timestamps were discontinuous */
    bool has_audio_started;
    bool has_new_audio;        /* was written; the caller clears this */
    bool has_audio_ended;      /* the player must stop waiting for the audio track */
    bool is_marked_whole;      /* by the last marker */
    bool has_whole_frames;     /* the same for the current stream: its demuxer needs no parser */
    bool has_608;              /* the video has carried ATSC captions */
    bool has_early_parameters; /* they have followed a frame, so all frames are scanned whole */
    int video_counter;         /* of the last packet of an unfinished frame; -1: none */
    uint64_t frames;           /* written */
    yk_time waiting_since;     /* for a keyframe; 0: no video yet */
    yk_time key_at, key_interval;

    struct yk_keyframe_scan scan;
    size_t staged_count; /* 0: the current frame cannot start a stream */
    size_t written, read;
    uint8_t staged[YK_REMUX_STAGED_MAX][YK_TS_SIZE];
    uint8_t ring[YK_RING_SIZE];
};

void yk_remux_init(struct yk_remux *remux, const struct yk_selector *selector);
/* Call this after each update of the selector. */
void yk_remux_follow(struct yk_remux *remux);
/* Handles an unscrambled packet of any PID. `has_jumped`: as in struct yk_packet_report. */
void yk_remux_handle(struct yk_remux *remux, const uint8_t *packet, bool has_jumped, yk_time now);
/* Handles a marker: the last video frame is complete. */
void yk_remux_mark(struct yk_remux *remux, struct yk_marker marker);
/* Copies the next bytes of the stream, at most `capacity`. Returns how many. */
size_t yk_remux_read(struct yk_remux *remux, uint8_t *out, size_t capacity);
