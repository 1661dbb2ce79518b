#include "diagnosis/successor.h"

#include "diagnosis/verdict.h"

const struct yk_peer *yk_successor_of(const struct yk_peers *peers, const struct yk_peer *peer)
{
    const struct yk_peer *other = NULL;

    if (peer == NULL || peer->presence != YK_PRESENCE_LIVE || !yk_is_offline(peer)) {
        return NULL;
    }
    while ((other = yk_peers_next(peers, other)) != NULL) {
        if (other->role == peer->role &&
            yk_peer_place(other).network == yk_peer_place(peer).network && !yk_is_offline(other) &&
            yk_setting_in(other->settings.has_value, YK_SETTING_NAME) &&
            yk_slice_equal(yk_peer_text(other).name, yk_peer_text(peer).name)) {
            return other;
        }
    }
    return NULL;
}
