#include "control/core/model/wall_record.h"

#include "control/core/model/box_nodes.h"
#include "diagnosis/wall.h"

static bool is_side(json_int_t screens)
{
    return screens >= 1 && screens <= YK_WALL_SIDE_MAX;
}

unsigned yk_wall_cells(const json_t *wall)
{
    json_int_t rows = yk_integer_of(wall, "rows"), columns = yk_integer_of(wall, "columns");

    return is_side(rows) && is_side(columns) && rows * columns > 1 ? (unsigned)(rows * columns) : 0;
}

struct yk_tile yk_wall_tile(const json_t *wall, unsigned cell)
{
    return yk_tile_at((unsigned)yk_integer_of(wall, "rows"),
                      (unsigned)yk_integer_of(wall, "columns"), cell);
}

unsigned yk_wall_cell(struct yk_tile tile)
{
    return (unsigned)(tile.row - 1) * tile.columns + tile.column - 1;
}

static const char *id_at(const json_t *wall, unsigned cell)
{
    return json_string_value(json_array_get(json_object_get(wall, "screens"), cell));
}

struct yk_device *yk_wall_screen(const struct yk_control *control, const json_t *wall,
                                 unsigned cell)
{
    struct yk_device *screen = yk_device_find(control, id_at(wall, cell));

    return screen != NULL && screen->role == YK_ROLE_CONSUMER &&
                   !yk_is_left_out(control, yk_device_id(screen))
               ? screen
               : NULL;
}

struct yk_tile yk_wall_tile_of(const json_t *wall, const char *id)
{
    for (unsigned cell = 0, cells = yk_wall_cells(wall); cell < cells; cell++) {
        if (yk_text_is(id_at(wall, cell), id)) {
            return yk_wall_tile(wall, cell);
        }
    }
    return (struct yk_tile){0};
}

json_t *yk_wall_screens(const struct yk_control *control, const json_t *wall)
{
    json_t *ids = json_array();

    for (unsigned cell = 0, cells = yk_wall_cells(wall); cell < cells; cell++) {
        if (yk_wall_screen(control, wall, cell) != NULL) {
            json_array_append_new(ids, json_string(id_at(wall, cell)));
        }
    }
    return ids;
}

const char *yk_wall_misfit(const struct yk_control *control, const struct yk_device *screen)
{
    const struct yk_peer *peer = NULL;

    if (!screen->has_traits || yk_setting_in(screen->traits.can, YK_SETTING_TILE)) {
        return NULL;
    }
    peer = yk_peers_find(&control->observer.site.peers, &screen->entry.id);
    return peer != NULL ? yk_wall_remedy(peer)
                        : "is offline, and did not support video walls when it was last seen";
}

bool yk_sees_wall(const struct yk_rights *rights, const json_t *wall)
{
    bool has_own = false;

    if (rights->rooms == NULL) {
        return true;
    }
    for (unsigned cell = 0, cells = yk_wall_cells(wall); cell < cells; cell++) {
        const struct yk_device *screen = yk_wall_screen(rights->control, wall, cell);

        if (screen != NULL && !yk_sees_device(rights, screen)) {
            return false;
        }
        has_own = has_own || screen != NULL;
    }
    return has_own;
}
