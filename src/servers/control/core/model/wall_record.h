/* wall_record.h - the record of a named video wall (ADR 73).
 *
 *   walls          NAME: rows, columns, screens (IDs in reading order; null: none)
 * Never saved; see switching/wall_states.h:
 *   wall_states    NAME: the view of a named wall
 *   unnamed_walls  wall:SCREEN: the view of a wall that has no record
 * The views have the members of the record, so the functions below take both. */
#pragma once

#include "control/core/model/rights.h"

#define YK_WALLS "walls"
#define YK_WALL_STATES "wall_states"
#define YK_UNNAMED_WALLS "unnamed_walls"
#define YK_WALL_PREFIX "wall:"
#define YK_WALL_CELLS_MAX (YK_WALL_SIDE_MAX * YK_WALL_SIDE_MAX)

/* Rows times columns; 0 for NULL and for an invalid layout. */
unsigned yk_wall_cells(const json_t *wall);
struct yk_tile yk_wall_tile(const json_t *wall, unsigned cell);
/* The index of a tile in reading order. */
unsigned yk_wall_cell(struct yk_tile tile);
/* NULL: the cell has no screen, or that was deleted or removed from its host. */
struct yk_device *yk_wall_screen(const struct yk_control *control, const json_t *wall,
                                 unsigned cell);
/* The tile of the screen with this ID; zeroed: it is not in the wall. */
struct yk_tile yk_wall_tile_of(const json_t *wall, const char *id);
/* Returns a new list with the IDs of the screens that it has, in reading order. */
json_t *yk_wall_screens(const struct yk_control *control, const json_t *wall);
/* Cause and remedy if the screen cannot show a tile; NULL: it can, or that is not known. */
const char *yk_wall_misfit(const struct yk_control *control, const struct yk_device *screen);
/* An account sees a wall if it sees all of its screens. */
bool yk_sees_wall(const struct yk_rights *rights, const json_t *wall);
