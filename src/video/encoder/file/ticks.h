/* ticks.h - the constant frame rate at which a clip is sampled, when it plays and when it is
 * prepared. Times are microseconds. Does no I/O. */
#pragma once

#include <stdint.h>

#include "encoder/video_format.h"

struct yk_ticks {
    struct yk_video_format format;
    int64_t origin, count, period; /* tick number `count` is next */
    int64_t phase;                 /* of the clip's frames against the ticks */
    bool is_aligned;               /* `phase` is up to date */
};

/* Takes that format, and counts the ticks from `time`. */
void yk_ticks_start(struct yk_ticks *ticks, const struct yk_video_format *format, int64_t time);
/* When the next tick is due. */
int64_t yk_ticks_time(const struct yk_ticks *ticks);
/* Adapts to a new frame, which is `lead` ahead of the next tick. True if its format is another. */
bool yk_ticks_follow(struct yk_ticks *ticks, const struct yk_video_format *format, int64_t lead);
/* The next tick shows the last frame up to this time, of a clip that began at `start`. */
int64_t yk_ticks_position(const struct yk_ticks *ticks, int64_t start);
