/* wall_states.h - finds the video walls and their states, for views, problems and alerts alike.
 *
 * A state follows where the screens are going (goal.h), not what they have confirmed, so a wall is
 * not incomplete while its screens acknowledge one after the other. */
#pragma once

#include "control/core/model/wall_record.h"

/* Brings the tables YK_WALL_STATES and YK_UNNAMED_WALLS up to date, and notes their changes for
 * the events. It does nothing while the core is unchanged. */
void yk_walls_review(struct yk_control *control);
