/* desk_moves.h - moves a desk's linked USB sources to the computer that its screen shows
 * (docs/reference/switching.md#desks). */
#pragma once

#include "control/core/model/desks.h"
#include "control/core/switching/switch.h"

/* The USB source that keeps a desk from a computer's port; NULL: the desk may take the port. */
const struct yk_device *yk_desk_obstacle(struct yk_control *control, const struct yk_device *desk,
                                         const struct yk_device *port);
/* Makes the lines that follow when a screen or a port has acknowledged `cause`, and passes each to
 * `submit` before it makes the next. */
void yk_desks_follow(const struct yk_switch_line *cause, void (*submit)(struct yk_switch_line *));
