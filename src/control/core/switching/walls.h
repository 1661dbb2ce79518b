/* walls.h - video walls in the lines of a switch or a preset. A wall has no record: it is the lines
 * with a tile that share a source and a layout, and it is switched whole or not at all (ADR 57). */
#pragma once

#include "control/core/switching/switch.h"

/* Refuses the call unless the `tile` of the line with this index is absent, null or valid. */
bool yk_check_tile(struct yk_call *call, size_t index, const json_t *line);
/* Returns new lines for a body with `screens`, `source` and `wall`, or refuses the call and returns
 * NULL. */
json_t *yk_wall_lines(struct yk_call *call);
/* Refuses the call unless the walls in a preset's lines, which have IDs, are complete. `remedy`
 * ends the message. */
bool yk_check_walls(struct yk_call *call, const json_t *lines, const char *remedy);

enum yk_wall_rule {
    YK_WALL_NOW,      /* a wall needs every tile, and every screen online */
    YK_WALL_STORED,   /* an offline screen joins when it is back */
    YK_WALL_RESTORED, /* likewise, and the wall may be as incomplete as it once was */
};
/* Decides all open lines of each wall that cannot be switched whole. */
void yk_admit_walls(struct yk_switch *request, enum yk_wall_rule rule);
