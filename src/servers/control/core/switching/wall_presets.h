/* wall_presets.h - named walls in presets. A preset stores a wall as one line with a tile for each
 * screen, and lines that equal a named wall are that wall (ADR 73). */
#pragma once

#include "control/core/access/call.h"

/* Returns a copy of a preset's checked lines, in which a line that names a wall has become one line
 * for each of its screens; or refuses the call and returns NULL. */
json_t *yk_expand_walls(struct yk_call *call, const json_t *lines);
/* Puts the presets that contain the wall `before` among the call's changes, with `after` in its
 * place. False: the call is refused. */
bool yk_presets_follow_wall(struct yk_call *call, const json_t *before, const json_t *after);
