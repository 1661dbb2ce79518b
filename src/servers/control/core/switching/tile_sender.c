/* The part of tiles.h that sends, which the views must not depend on. */
#include "control/core/model/tiles.h"
#include "control/core/switching/setting_sender.h"

void yk_tile_ask(struct yk_control *control, struct yk_device *screen, struct yk_tile tile,
                 const struct yk_version *version)
{
    struct yk_settings values = {0};

    if (yk_tile_is_set(tile)) {
        yk_settings_set_tile(&values, tile, version);
    }
    values.stamps[YK_SETTING_TILE] = yk_setting_next_stamp(
        screen->setting_state.newest.stamps[YK_SETTING_TILE], yk_control_wall_ms(control));
    yk_settings_enqueue(control, screen, &values, YK_SETTING_BIT(YK_SETTING_TILE));
}

void yk_tile_drop(struct yk_control *control, struct yk_device *screen)
{
    if (yk_tile_is_set(screen->position.tile)) {
        screen->position.tile = (struct yk_tile){};
        yk_tile_ask(control, screen, screen->position.tile, &screen->version);
        yk_settings_advance(control, screen);
    }
}

void yk_tile_review(struct yk_control *control, struct yk_device *screen,
                    const struct yk_peer *peer)
{
    const struct yk_setting_state *state = &screen->setting_state;
    struct yk_tile tile = yk_peer_tile(peer);
    bool is_dropped = yk_setting_in(state->asked & ~state->newest.has_value, YK_SETTING_TILE);

    if (yk_version_compare(&peer->pairing.version, &screen->version) != 0 || is_dropped) {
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
