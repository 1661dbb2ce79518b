/* tiles.h - a screen's part of a video wall. The tile belongs to its position (devices.h), and
 * travels as a setting that is bound to the pairing's version
 * (docs/spec/extensions.md#settings). */
#pragma once

#include "control/core/model/devices.h"

/* The tile that was announced or sent for this version of the screen's pairing. */
struct yk_tile yk_tile_heard(const struct yk_control *control, const struct yk_device *screen,
                             const struct yk_version *version);
/* Queues the setting that binds a tile to a version. */
void yk_tile_ask(struct yk_control *control, struct yk_device *screen, struct yk_tile tile,
                 const struct yk_version *version);
/* Resets the screen's tile, if it has one. It keeps its source. */
void yk_tile_drop(struct yk_control *control, struct yk_device *screen);
/* True when the screen has confirmed its pairing, but not the tile that belongs to it. */
bool yk_tile_is_unconfirmed(const struct yk_control *control, const struct yk_device *screen);
/* After an announcement: adopts the screen's tile, or sends one again that it has lost. */
void yk_tile_review(struct yk_control *control, struct yk_device *screen,
                    const struct yk_peer *peer);
