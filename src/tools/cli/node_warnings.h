/* node_warnings.h - what `yoke list` and the check of a site say of a node's playback and clock. */
#pragma once

#include "diagnosis/trouble.h"

struct yk_node_warnings {
    size_t count;
    char list[YK_PLAYBACK_FEATURE_END + 2][YK_PLAYBACK_TEXT_MAX];
};

/* True if the clocks of several nodes agree on another time. Another line reports that. */
bool yk_own_clock_is_wrong(const struct yk_peers *peers);
void yk_node_warnings_of(struct yk_node_warnings *warnings, const struct yk_peers *peers,
                         const struct yk_peer *peer, bool own_clock_is_wrong);
