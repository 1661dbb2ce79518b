#include "cli/node_warnings.h"

#include <stdio.h>

#include "base/duration.h"
#include "diagnosis/location.h"

bool yk_own_clock_is_wrong(const struct yk_peers *peers)
{
    struct yk_clocks clocks;

    yk_clocks_compare(&clocks, peers, 0);
    return clocks.peers > 1 && yk_clock_is_apart(clocks.ahead_ms);
}

void yk_node_warnings_of(struct yk_node_warnings *warnings, const struct yk_peers *peers,
                         const struct yk_peer *peer, bool own_clock_is_wrong)
{
    char apart[YK_DURATION_MAX];

    warnings->count = 0;
    for (enum yk_playback_feature feature = 0; feature < YK_PLAYBACK_FEATURE_END; feature++) {
        warnings->count += yk_playback_warning(warnings->list[warnings->count], peer, feature);
    }
    if (peer->has_clock && yk_clock_is_apart(peer->clock_ahead_ms) && !own_clock_is_wrong) {
        snprintf(warnings->list[warnings->count++], sizeof *warnings->list,
                 "its clock is %s %s this host's",
                 yk_duration(apart, yk_clock_distance(peer->clock_ahead_ms)),
                 peer->clock_ahead_ms > 0 ? "ahead of" : "behind");
    }
    if (yk_is_too_late_for_relays(peers, peer)) {
        snprintf(warnings->list[warnings->count++], sizeof *warnings->list,
                 YK_TOO_LATE_TEXT "; set it (\"timedatectl\")");
    }
}
