/* switch_back.h - takes screens back from a presentation that is over
 * (docs/reference/presenting.md#screens-go-back). */
#pragma once

#include "control/core/model/state.h"

/* To be called after each input. It looks for such screens at most once a second, and at each end. */
void yk_switch_back_advance(struct yk_control *control);
