/* damage.h - decides when a screen asks its source for a keyframe, because loss has damaged the
 * picture. Keyframes cost all screens some quality, so a screen with a bad cable soon gets no more
 * of them than the encoder sends anyway. Does no I/O and has no clock. */
#pragma once

#include "core/wire/allowance.h"

#define YK_DAMAGE_BURST 3
#define YK_DAMAGE_INTERVAL (5 * YK_SECOND)
#define YK_DAMAGE_RETRY (500 * YK_MS)

/* Zero this for each order. */
struct yk_damage {
    uint64_t requests;
    yk_time retry_at;
    struct yk_allowance allowance;
};

/* Returns true for a new request. */
static inline bool yk_damage_check(struct yk_damage *damage, bool is_damaged, yk_time now)
{
    if (!is_damaged || now < damage->retry_at ||
        now < yk_allowance_next(&damage->allowance, YK_DAMAGE_INTERVAL, YK_DAMAGE_BURST)) {
        return false;
    }
    yk_allowance_use(&damage->allowance, YK_DAMAGE_INTERVAL, now);
    damage->retry_at = now + YK_DAMAGE_RETRY;
    damage->requests++;
    return true;
}
