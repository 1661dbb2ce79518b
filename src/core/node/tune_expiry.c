#include "core/node/tune_expiry.h"

#include "core/site/clocks.h"

/* The timestamp reveals a repeated or resent entry, whatever our clock says. The site's time reveals
 * a frame that was held up, and a sender whose clock is far behind. */
yk_time yk_tune_expiry(uint64_t stamp, int64_t ts_ms, const struct yk_site *site, yk_time now)
{
    const struct yk_wall *wall = &site->receiver.wall;
    int64_t earliest_ms = (int64_t)(yk_wall_at(wall, now) / YK_MS) +
                          yk_clocks_site_ahead(&site->peers, wall->at) -
                          (int64_t)(YK_CLOCK_APART / YK_MS);
    int64_t age_ms = (ts_ms > earliest_ms ? ts_ms : earliest_ms) - (int64_t)stamp;

    if (age_ms >= YK_TUNE_FRESH_MS) {
        return 0;
    }
    return now + yk_time_of_ms((uint64_t)(YK_TUNE_FRESH_MS - (age_ms > 0 ? age_ms : 0)));
}
