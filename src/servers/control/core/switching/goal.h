/* goal.h - where a screen is going, with the switches that it has not confirmed yet. */
#pragma once

#include "control/core/switching/switch.h"

/* Where the screen will be when all that was asked has arrived. */
const struct yk_position *yk_route_goal(const struct yk_control *control,
                                        const struct yk_device *screen);
/* True when another panel, or somebody past control, has switched the screen after what `undo`
 * takes back. */
bool yk_is_switched_since(const struct yk_switch *undo, const struct yk_device *screen);
