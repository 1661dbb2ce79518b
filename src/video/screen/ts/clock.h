/* clock.h - the stream clock: when a timestamp of the stream is due on this host's clock.
 *
 * Multicast reaches all screens together. So screens that apply the same rule to the same arrivals
 * agree on the time, without any message between them. The rule uses only recent data, so that it
 * does not matter when a screen joined:
 *
 *   due = timestamp + max(earliest frame of the last 2 s + hold, usual latest data of the last 16 s)
 *
 * "Earliest" and "latest" are arrival time minus timestamp. Timestamps are in seconds, and may
 * wrap. Does no I/O and reads no clock. */
#pragma once

#include "core/wire/types.h"

#define YK_CLOCK_PERIODS 32 /* of half a second */
#define YK_CLOCK_HOLD_MAX_S 3.5

/* Zero this for each sender, and when its timestamps jump. */
struct yk_clock {
    uint64_t count;   /* of periods so far; 0: no frame yet */
    yk_time origin;   /* arrival of the first frame */
    yk_time begun_at; /* arrival of the frame that began the current period */
    double timestamp; /* of the frame that began the current period */
    double elapsed;   /* from the first timestamp to that one */
    struct yk_clock_period {
        double earliest, latest;
    } periods[YK_CLOCK_PERIODS];
};

/* A video frame has begun to arrive. */
void yk_clock_frame(struct yk_clock *clock, double timestamp, yk_time at);
/* Playback cannot pass `timestamp` before `at`, because of data that has just arrived. */
void yk_clock_limit(struct yk_clock *clock, double timestamp, yk_time at);

/* Seconds from the earliest arrival of a frame to its display: `wanted`, or more if the stream's
 * data is usually later than that. 0 before the first frame. */
double yk_clock_hold(const struct yk_clock *clock, double wanted);
/* The timestamp that is due at `now`. Not wrapped, so compare it with yk_timestamp_diff. */
double yk_clock_position(const struct yk_clock *clock, double wanted_hold, yk_time now);
