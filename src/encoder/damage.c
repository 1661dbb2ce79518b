#include "encoder/damage.h"

#include <sys/param.h>

#define SECOND INT64_C(1000000)
#define BAD_FRAMES_MIN 3 /* in a bad second */
#define BAD_SHARE 10     /* and at least one frame in this many */
#define BAD_SECONDS_MIN 4
/* Each frame depends on its keyframe, so these garble the picture without further errors. */
#define BAD_KEYFRAMES_MIN 3
#define BAD_KEYFRAMES_US (2 * SECOND)

static void count_frames(struct yk_damage *damage, struct yk_tally tally, int64_t now)
{
    if (now >= damage->second_ends_at) {
        bool is_bad = damage->bad_frames >= MAX(BAD_FRAMES_MIN, damage->frames / BAD_SHARE);

        damage->bad_seconds = (uint8_t)(damage->bad_seconds << 1 | is_bad);
        damage->second_ends_at = now + SECOND;
        damage->frames = damage->bad_frames = 0;
    }
    damage->frames += tally.frames;
    damage->bad_frames += tally.bad_frames;
}

static void count_keyframes(struct yk_damage *damage, struct yk_tally tally, int64_t now)
{
    if (damage->bad_keyframes == 0) {
        damage->bad_keyframes_since = now;
    }
    damage->bad_keyframes =
        tally.good_keyframes > 0
            ? 0
            : MIN(damage->bad_keyframes + tally.bad_keyframes, BAD_KEYFRAMES_MIN);
}

void yk_damage_update(struct yk_damage *damage, struct yk_tally tally, int64_t now)
{
    count_frames(damage, tally, now);
    count_keyframes(damage, tally, now);
    if (__builtin_popcount(damage->bad_seconds) >= BAD_SECONDS_MIN ||
        (damage->bad_keyframes == BAD_KEYFRAMES_MIN &&
         now - damage->bad_keyframes_since >= BAD_KEYFRAMES_US)) {
        damage->is_damaged = true;
    } else if (damage->bad_seconds == 0 && damage->bad_keyframes == 0) {
        damage->is_damaged = false;
    }
}
