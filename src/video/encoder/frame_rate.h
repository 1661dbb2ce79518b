/* frame_rate.h - finds the frame rate of content, from a file's headers or from timestamps. Does no
 * I/O. Rates are frames per second, and 0 means unknown. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#define YK_RATE_TOLERANCE 1.1 /* a measured rate may be off by this factor */

/* The constant rate at which a file plays well. All its timestamps fit the rate `base`. */
double yk_frame_rate_of_file(double base, double average);

/* Follows lasting changes of rate, and ignores jitter and stalls. Zero it, or set the first two. */
struct yk_rate_meter {
    double rate;
    bool only_rises;

    int64_t start, last; /* the first and the latest timestamp of this window */
    int frames;          /* in this window */
    int trend;           /* windows in a row that were faster (positive) or slower (negative) */
};

/* Counts a frame. `pts` is in microseconds. */
void yk_rate_meter_add(struct yk_rate_meter *meter, int64_t pts);
