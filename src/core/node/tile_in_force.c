#include "core/node/tile_in_force.h"

struct yk_tile yk_tile_in_force_update(struct yk_tile_in_force *in_force,
                                       const struct yk_pairing *pairing,
                                       const struct yk_settings *saved,
                                       const struct yk_settings *received, yk_time now)
{
    struct yk_tile bound = yk_settings_tile(saved, &pairing->version);
    bool is_new = yk_version_compare(&in_force->version, &pairing->version) != 0;

    in_force->version = pairing->version;
    if (yk_tile_is_set(bound) || is_new) {
        in_force->tile =
            yk_tile_is_set(bound) ? bound : yk_settings_tile(received, &pairing->version);
        in_force->hold_until = now + YK_TILE_HOLD;
    }
    if (now >= in_force->hold_until || pairing->producer.size == 0 ||
        !yk_tile_is_set(received->tile)) {
        in_force->tile = (struct yk_tile){0};
    }
    return in_force->tile;
}
