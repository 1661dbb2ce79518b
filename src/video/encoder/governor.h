/* governor.h - decides how much a live encoder gives up on a host that is too slow, and when it
 * tries for more again (ADR 90). Does no I/O and has no clock. Times are microseconds. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "encoder/video_format.h"

#define YK_GOVERNOR_STEPS 10
#define YK_TOO_SLOW_SECONDS 4 /* until lost frames are reported, and until that is withdrawn */

/* One frame's work. */
struct yk_governor_work {
    int64_t busy;    /* without the waits for the input, so that a slow input is no overload */
    int64_t stalled; /* the part of it for which the input could not wait */
    int64_t sent;    /* the duration of the frames that were sent */
    int64_t waited;  /* the part of `busy` for which the encoder waited for a decoding thread */
    bool is_rest;    /* the picture has not changed, so this says nothing about a moving one */
};

/* The sums of about a second's work. */
struct yk_governor_second {
    int64_t busy, stalled, sent, waited;
    int64_t rested, busy_at_rest;
};

/* Zero this at the start, and set the first two members whenever the content changes. */
struct yk_governor {
    enum yk_effort first_effort; /* on a fast host */
    struct yk_reduction most;    /* on the slowest */

    bool is_overloaded; /* in the last second */
    bool is_at_last_step;
    bool is_too_slow; /* it keeps losing frames at the last step */

    /* private */
    int step;
    int64_t second_start; /* 0: nothing was counted yet */
    int64_t counted_at;
    struct yk_governor_second second;
    int pressure, losing_seconds;     /* each good second subtracts one */
    int roomy_seconds, easy_seconds;  /* in a row */
    double peak;                      /* the highest load of the roomy seconds */
    int trial_seconds;                /* until the last step up has succeeded */
    int failures[YK_GOVERNOR_STEPS];  /* of the attempts at each step, in a row */
    double shares[YK_GOVERNOR_STEPS]; /* of its frames that each step sent before it was given up */
    double best_share; /* what the last step sent while decoding was the limit; 0: unknown */
};

/* Counts work that ended at `now`. True if that changes the step. */
bool yk_governor_count(struct yk_governor *governor, struct yk_governor_work work, int64_t now);
struct yk_reduction yk_governor_reduction(const struct yk_governor *governor);
/* After a gap in the stream: keeps the step, and measures anew. */
void yk_governor_restart(struct yk_governor *governor);
/* For the next file of a folder, whose first good second ends `is_too_slow`. */
void yk_governor_next_file(struct yk_governor *governor);
