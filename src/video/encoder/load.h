/* load.h - applies the governor to a stream: gives it the limits and the measured work, and reports
 * what it decides. Only for the thread that sends video. Times are microseconds. */
#pragma once

#include "encoder/governor.h"

/* What a slow host may lower. */
struct yk_leeway {
    bool effort, size, rate;
};

/* Zero this at the start. */
struct yk_load {
    struct yk_governor governor;
    double scale; /* of each side of the picture that is sent; 0 while nothing is */
    /* private */
    struct yk_video_format video; /* as it is sent; without a rate while nothing is */
    bool is_reduced;
    int64_t sent; /* since work was last counted, and so is the following */
    bool has_keyframe, is_rest;
    int64_t decoding;
};

/* ---- for the output */

/* The format to encode in place of `full`. Logs a change, and warns if viewers can see it. */
struct yk_video_format yk_load_adapt(struct yk_load *load, const struct yk_video_format *full,
                                     struct yk_leeway leeway);
void yk_load_sent(struct yk_load *load, bool is_keyframe);
/* Withdraws the reports. */
void yk_load_stop(struct yk_load *load);

/* ---- for sources */

/* Describes the frame that is counted next: how long another thread took to decode it, and whether
 * its picture is unchanged. The slower of the two threads counts. */
void yk_load_received(struct yk_load *load, int64_t decoding, bool is_rest);
/* Counts the time that a frame took, of which the input could wait for `slack`. True if the next
 * frame may get another format. */
bool yk_load_count(struct yk_load *load, int64_t busy, int64_t slack);
/* The same for an input that does not wait. `late` is the part of `busy` before the work began.
 * Reports a host that is too slow, and names `input`. */
bool yk_load_count_live(struct yk_load *load, int64_t busy, int64_t late, const char *input);
