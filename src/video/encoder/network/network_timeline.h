/* network_timeline.h - maps the timestamps of a network source to one continuous timeline, across
 * reconnections, loops and discontinuities. Video defines the timeline and audio follows it. Pure;
 * all times are microseconds. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define YK_NO_TIME INT64_MIN
#define YK_REORDER_MAX 16 /* frames */
#define YK_MPEG_CLOCK_HZ 90000
#define YK_MPEG_CLOCK_BITS 33

struct yk_times {
    int64_t pts, dts; /* either may be YK_NO_TIME in the input */
    int64_t duration; /* 0: unknown */
};

/* Derives decoding times from presentation times, which are all that RTP carries. Initialize it
 * with the depth alone. */
struct yk_network_reorder {
    int depth;
    bool is_started;
    int64_t last, pending[YK_REORDER_MAX]; /* ascending */
};

int64_t yk_reorder_dts(struct yk_network_reorder *reorder, int64_t pts, bool is_b_frame);

struct yk_network_timeline {
    struct {
        bool has_offset;
        int64_t offset;       /* from input to output */
        int64_t dts, pts;     /* the highest in the output */
        int64_t input, delta; /* the last input dts, and its distance from the one before */
        int64_t step;         /* expected duration of the last frame */
    } video;
    struct {
        bool has_offset;
        bool has_jumped; /* and the video has not followed yet */
        int64_t offset;
        int64_t last;      /* output time of the last packet */
        int64_t input_end; /* of the last packet */
        int64_t synced_at; /* when it last had the video's offset */
    } audio;
};

void yk_timeline_init(struct yk_network_timeline *timeline, int64_t start);
/* The following timestamps are unrelated to the previous ones. */
void yk_timeline_restart(struct yk_network_timeline *timeline);
/* Undoes the wrap of 33-bit timestamps at 90 kHz. Call this before the next two. */
void yk_timeline_unwrap(const struct yk_network_timeline *timeline, struct yk_times *times);
/* Rewrites pts and dts. `elapsed` is the time since the previous frame arrived, or 0 if frames do
 * not arrive in real time. */
void yk_timeline_video(struct yk_network_timeline *timeline, struct yk_times *times,
                       int64_t elapsed);
/* Rewrites pts and dts; needs a duration. False if the packet must be dropped. */
bool yk_timeline_audio(struct yk_network_timeline *timeline, struct yk_times *times);
