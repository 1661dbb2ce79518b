#include "shell/clock_trust.h"

void yk_clock_trust_stepped(struct yk_clock_trust *trust, yk_time now)
{
    if (trust->phase != YK_CLOCK_PROVEN) {
        trust->phase = YK_CLOCK_STEPPED;
        trust->stepped_at = now;
    }
}

static bool is_confirmed(const struct yk_clock_trust *trust, struct yk_clocks others, yk_time now)
{
    if (others.peers == 0) { /* as at a start, the clock is then all there is */
        return trust->stepped_at < trust->started + YK_CLOCK_BOOT_TIME &&
               now >= trust->stepped_at + YK_PEER_TIMEOUT;
    }
    return now >= trust->stepped_at + YK_LISTEN_TIME &&
           (others.ahead_ms <= 0 || !yk_clock_is_apart(others.ahead_ms));
}

/* Hosts whose clocks are far ahead are not among the peers, because their frames are dropped. */
static bool is_proven(const struct yk_clock_trust *trust, const struct yk_site *site,
                      struct yk_clocks others, yk_time now)
{
    return now >= trust->started + YK_CLOCK_BOOT_TIME && others.peers > 0 &&
           !yk_clock_is_apart(others.ahead_ms) &&
           now >= site->receiver.last_at[YK_DROP_STALE] + YK_PEER_TIMEOUT;
}

bool yk_clock_trust_review(struct yk_clock_trust *trust, const struct yk_site *site,
                           const uint8_t host[4], yk_time now)
{
    struct yk_clocks others;

    yk_clocks_compare_others(&others, &site->peers, trust->stepped_at, host);
    if (trust->phase == YK_CLOCK_STEPPED && is_confirmed(trust, others, now)) {
        trust->phase = YK_CLOCK_UNPROVEN;
        return true;
    }
    if (trust->phase == YK_CLOCK_UNPROVEN && is_proven(trust, site, others, now)) {
        trust->phase = YK_CLOCK_PROVEN;
    }
    return false;
}

yk_time yk_clock_trust_pause(const struct yk_clock_trust *trust)
{
    if (trust->phase == YK_CLOCK_PROVEN) {
        return YK_TIME_NEVER;
    }
    return trust->phase == YK_CLOCK_STEPPED ? YK_SECOND : 60 * YK_SECOND;
}
