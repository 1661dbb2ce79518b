/* tile_in_force.h - decides which tile of a video wall a screen shows
 * (docs/control/video-walls.md). No I/O and no clock. */
#pragma once

#include "core/wire/settings.h"
#include "core/wire/tile.h"

/* A screen has one tile setting, and the tile of the next pairing arrives before that pairing. The
 * old tile stays in force meanwhile. If the pairing never comes, the screen must end up showing
 * what it announces, which is the whole picture. */
#define YK_TILE_HOLD (30 * YK_SECOND)

/* A zeroed struct shows the whole picture. */
struct yk_tile_in_force {
    struct yk_tile tile;
    struct yk_version version; /* of the pairing that `tile` belongs to */
    yk_time hold_until;
};

/* Returns the tile to show at `now`. `received` also has the settings that are still being saved:
 * the save of a pairing may end before that of its tile. */
struct yk_tile yk_tile_in_force_update(struct yk_tile_in_force *in_force,
                                       const struct yk_pairing *pairing,
                                       const struct yk_settings *saved,
                                       const struct yk_settings *received, yk_time now);
