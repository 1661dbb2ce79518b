/* switch_back.h - takes screens back from a presentation that is over
 * (docs/reference/presenting.md#screens-go-back). */
#pragma once

#include "control/core/model/devices.h"

/* To be called after each input. It looks for such screens at most once a second, and at each end. */
void yk_switch_back_advance(struct yk_control *control);
/* Replaces a position in a presentation that is over with the one that it goes back to. */
void yk_switch_back_shortcut(const struct yk_control *control, struct yk_position *position);
