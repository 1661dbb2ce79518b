/* network_jitter.h - evens out a real-time source that delivers in bursts, such as a camera on
 * Wi-Fi. Frames are held only after repeated bursts, and only for as long as those require. Pure;
 * all times are microseconds.
 *
 *   transit = arrival - timestamp
 *   due     = timestamp + the least transit of the last 6 s + hold */
#pragma once

#include <stddef.h>

#include "encoder/network/network_timeline.h"

#define YK_JITTER_HOLD_MAX INT64_C(3000000)
#define YK_JITTER_ARRIVALS 256
#define YK_JITTER_TRANSITS 24 /* slots of a quarter of a second */
#define YK_JITTER_BURSTS 45   /* slots of a second */

/* The extreme value of one period of time. */
struct yk_jitter_slot {
    int64_t ends_at; /* 0: unused */
    int64_t value;
};

/* Zero this once. */
struct yk_jitter {
    int64_t hold;
    struct yk_jitter_slot bursts[YK_JITTER_BURSTS]; /* the greatest lateness */

    struct yk_jitter_connection {
        uint64_t frames;
        int64_t arrivals[YK_JITTER_ARRIVALS];
        int64_t timestamp, due; /* of the last frame */
        struct yk_jitter_slot transits[YK_JITTER_TRANSITS];
        int64_t least_transit;
        struct {
            int64_t began_at;   /* 0: frames are on time */
            int64_t base, peak; /* the transit before it, and the greatest since */
        } stall;
    } connection;
};

/* The following timestamps are unrelated to the previous ones. The hold stays. */
void yk_jitter_restart(struct yk_jitter *jitter);
/* Returns when a frame that arrived at `now` is due. `dts` is YK_NO_TIME for a format without
 * timestamps, whose frames are taken to be evenly spaced. */
int64_t yk_jitter_video(struct yk_jitter *jitter, int64_t dts, bool has_audio, int64_t now);
/* The same for audio, which follows the video. */
int64_t yk_jitter_audio(const struct yk_jitter *jitter, int64_t dts, int64_t now);
