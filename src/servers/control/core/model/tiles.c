#include "control/core/model/tiles.h"

/* What the screen announces. It is ahead of `setting_state` while an announcement is handled. */
static struct yk_settings announced(const struct yk_control *control,
                                    const struct yk_device *screen)
{
    const struct yk_peer *peer = yk_peers_find(&control->observer.site.peers, &screen->entry.id);

    return peer != NULL ? yk_peer_settings(peer) : screen->setting_state.confirmed;
}

struct yk_tile yk_tile_heard(const struct yk_control *control, const struct yk_device *screen,
                             const struct yk_version *version)
{
    struct yk_settings settings = announced(control, screen);
    struct yk_tile tile = yk_settings_tile(&settings, version);

    return yk_tile_is_set(tile) ? tile : yk_settings_tile(&screen->setting_state.newest, version);
}

/* A screen keeps its tile when it gets the one for its next pairing. */
bool yk_tile_is_unconfirmed(const struct yk_control *control, const struct yk_device *screen)
{
    struct yk_settings settings;

    if (!yk_tile_is_set(screen->position.tile)) {
        return false;
    }
    settings = announced(control, screen);
    return !yk_tile_is_set(yk_settings_tile(&settings, &screen->version)) &&
           settings.tile_version.n <= screen->version.n;
}
