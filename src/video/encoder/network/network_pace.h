/* network_pace.h - decides whether a stream arrives more slowly than it plays. It does when its lag,
 * the time of sending minus the timestamp, keeps growing. One outage, bursts and clock drift do not
 * count. Pure; times are microseconds. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define YK_PACE_SETBACKS 3

/* All zeros is the initial state. */
struct yk_network_pace {
    bool is_slow;
    /* private */
    bool is_measuring, has_reference;
    int64_t period_ends_at;
    int64_t lowest, reference; /* lags: in this period, and at the last setback */
    int setback_count;
    int64_t setbacks[YK_PACE_SETBACKS]; /* when the lag grew; the latest is first */
};

/* Call this for each frame. */
void yk_pace_note(struct yk_network_pace *pace, int64_t lag, int64_t now);
/* The next lag is unrelated to the previous ones, as after an outage. */
void yk_pace_restart(struct yk_network_pace *pace);
