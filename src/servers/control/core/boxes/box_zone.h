/* box_zone.h - gives each box the site's time zone, which it stores with its playlists. */
#pragma once

#include "control/core/boxes/box_errands.h"

extern const struct yk_box_errand yk_zone_errand;
