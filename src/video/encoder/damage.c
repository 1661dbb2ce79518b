#include "encoder/damage.h"

#include <sys/param.h>

#define SECOND INT64_C(1000000)
#define BAD_FRAMES_MIN 3 /* in a bad second */
#define BAD_SHARE 10     /* and at least one frame in this many */
#define BAD_SECONDS_MIN 4
/* Each frame depends on its keyframe, so these garble the picture without further errors. */
#define BAD_KEYFRAMES_MIN 3
#define BAD_KEYFRAMES_US (2 * SECOND)
/* Intra refresh repairs the picture without a keyframe. So damaged keyframes expire after this many
 * of their intervals, within limits. The next one counts them again. */
#define EXPIRY_INTERVALS 3
#define EXPIRY_MIN_US (60 * SECOND)
#define EXPIRY_MAX_US (600 * SECOND)

static void count_frames(struct yk_encoder_damage *damage, struct yk_tally tally, int64_t now)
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

static void count_keyframes(struct yk_encoder_damage *damage, struct yk_tally tally, int64_t now)
{
    if (damage->bad_keyframes == 0) {
        damage->bad_keyframes_since = damage->last_bad_keyframe_at = now;
    }
    if (tally.bad_keyframes > 0) {
        int64_t expiry = EXPIRY_INTERVALS * (now - damage->last_bad_keyframe_at);

        damage->bad_keyframes_expire_at = now + MIN(MAX(expiry, EXPIRY_MIN_US), EXPIRY_MAX_US);
        damage->last_bad_keyframe_at = now;
    }
    damage->bad_keyframes =
        tally.good_keyframes > 0
            ? 0
            : MIN(damage->bad_keyframes + tally.bad_keyframes, BAD_KEYFRAMES_MIN);
}

void yk_damage_update(struct yk_encoder_damage *damage, struct yk_tally tally, int64_t now)
{
    unsigned bad_keyframes;

    count_frames(damage, tally, now);
    count_keyframes(damage, tally, now);
    bad_keyframes = now < damage->bad_keyframes_expire_at ? damage->bad_keyframes : 0;
    if (__builtin_popcount(damage->bad_seconds) >= BAD_SECONDS_MIN ||
        (bad_keyframes == BAD_KEYFRAMES_MIN &&
         now - damage->bad_keyframes_since >= BAD_KEYFRAMES_US)) {
        damage->is_damaged = true;
    } else if (damage->bad_seconds == 0 && bad_keyframes == 0) {
        damage->is_damaged = false;
    }
}
