#include "control/core/tiles.h"

#include "control/core/setting_sender.h"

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

void yk_tile_ask(struct yk_control *control, struct yk_device *screen, struct yk_tile tile,
                 const struct yk_version *version)
{
    struct yk_settings values = {0};

    yk_settings_set_tile(&values, tile, version);
    values.stamps[YK_SETTING_TILE] = yk_setting_next_stamp(
        screen->setting_state.newest.stamps[YK_SETTING_TILE], yk_control_wall_ms(control));
    yk_settings_enqueue(control, screen, &values, YK_SETTING_BIT(YK_SETTING_TILE));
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

void yk_tile_review(struct yk_control *control, struct yk_device *screen,
                    const struct yk_peer *peer)
{
    const struct yk_setting_state *state = &screen->setting_state;
    struct yk_tile tile = yk_peer_tile(peer);

    if (yk_version_compare(&peer->pairing.version, &screen->version) != 0) {
        return;
    }
    if (yk_tile_is_set(tile) || !yk_setting_in(peer->traits.can, YK_SETTING_TILE)) {
        if (!yk_tile_equal(tile, screen->position.tile)) {
            screen->position.tile = tile;
            yk_device_changed(control, screen);
        }
    } else if (yk_tile_is_unconfirmed(control, screen) &&
               !yk_setting_in(state->asked, YK_SETTING_TILE) &&
               state->newest.tile_version.n <= screen->version.n) {
        yk_tile_ask(control, screen, screen->position.tile, &screen->version);
        yk_settings_advance(control, screen);
    }
}
