/* walls.h - video walls in the lines of a switch or a preset. A wall is the lines of one word that
 * names it, or else those with a tile that share a source and a layout. It is switched whole or not
 * at all (ADR 57, ADR 73). */
#pragma once

#include "control/core/switching/switch.h"

/* Refuses the call unless the `tile` of the line with this index is absent, null or valid. */
bool yk_check_tile(struct yk_call *call, size_t index, const json_t *line);
/* Reads ROWSxCOLUMNS from a member of the body, or refuses the call. */
bool yk_check_layout(struct yk_call *call, const char *member, unsigned *rows, unsigned *columns);
/* Returns new lines for a body with `screens` and `split`, or refuses the call and returns NULL. */
json_t *yk_split_lines(struct yk_call *call);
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
/* Decides all open lines of each wall that cannot be switched whole. A wall that is switched by
 * its name does not wait for a screen that is offline or gone. */
void yk_admit_walls(struct yk_switch *request, enum yk_wall_rule rule);
