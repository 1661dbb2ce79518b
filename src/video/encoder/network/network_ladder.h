/* network_ladder.h - chooses among the variants of an HLS stream by the load of the connection: the
 * time that downloading takes, as a share of the time that is played. It steps down at once and up
 * reluctantly. Pure; times are microseconds, and rates are the playlist's BANDWIDTH values. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define YK_LADDER_MAX 64

/* All zeros is the initial state, which chooses the highest rate. */
struct yk_ladder {
    int64_t rates[YK_LADDER_MAX]; /* in any order; the caller sets them for each connection */
    int count;
    int64_t rate; /* the chosen one */
    /* private */
    bool is_limited;
    int64_t limit;
    int64_t busy, played; /* since the last decision */
    int64_t calm_since;   /* a higher rate would have fitted ever since */
    int64_t raised_at;    /* 0: the last step was not up */
    int setbacks;         /* steps up that did not last */
};

/* Chooses a rate for a new connection, and returns its index. Needs at least one rate. */
int yk_ladder_choose(struct yk_ladder *ladder, int64_t now);
/* True if there is a higher rate than the chosen one. */
bool yk_ladder_is_reduced(const struct yk_ladder *ladder);
void yk_ladder_count(struct yk_ladder *ladder, int64_t busy, int64_t played);
/* Call this between segments or keyframe intervals. True if another rate must be chosen. */
bool yk_ladder_review(struct yk_ladder *ladder, bool may_step_up, int64_t now);
/* For a stream that has proved too slow. False if there is no lower rate. */
bool yk_ladder_step_down(struct yk_ladder *ladder, int64_t now);
