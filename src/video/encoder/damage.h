/* damage.h - decides from a decoder's errors whether the picture is garbled. A single damaged frame
 * or a short burst does not count. Pure; times are microseconds. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* What has been decoded since the previous update. */
struct yk_tally {
    unsigned frames, bad_frames;
    unsigned good_keyframes, bad_keyframes;
};

/* All zeros is the initial state. */
struct yk_encoder_damage {
    bool is_damaged;
    /* private */
    int64_t second_ends_at;
    unsigned frames, bad_frames; /* in this second */
    uint8_t bad_seconds;         /* one bit for each of the last eight; bit 0 is the latest */
    unsigned bad_keyframes;      /* in a row */
    int64_t bad_keyframes_since, last_bad_keyframe_at, bad_keyframes_expire_at;
};

void yk_damage_update(struct yk_encoder_damage *damage, struct yk_tally tally, int64_t now);
