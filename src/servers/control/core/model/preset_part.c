#include "control/core/model/preset_part.h"

#include "control/core/model/preset_walk.h"
#include "control/core/model/wall_record.h"

#define KEY_SIZE (YK_ID_MAX + sizeof " 255x255 255 255")

struct part {
    const struct yk_rights *rights;
    bool needs_one_line; /* the walk ends as soon as the part is known not to be empty */
    json_t *lines;
    json_t *tiles; /* {tile_key: how many of its screens have it} */
};

bool yk_preset_is_in_part(const struct yk_rights *rights, const json_t *preset)
{
    return rights->rooms != NULL && yk_flag_of(preset, "by_room");
}

/* A deleted source may have been another room's. */
static bool may_use(const struct yk_rights *rights, const struct yk_device *screen, const char *id)
{
    const struct yk_device *source = yk_device_find(rights->control, id);

    return id == NULL || (source != NULL && yk_is_offered(rights, screen, source));
}

/* Returns a new object, or NULL if it would be empty. */
static json_t *own_settings(const struct yk_rights *rights, const struct yk_preset_target *target)
{
    const struct yk_device *screen = target->screen;
    yk_setting_set keys = target->keys;

    if (screen->traits.can != 0) {
        keys &=
            screen->traits.can | (yk_setting_set)~yk_preset_optional_keys(screen, target->named);
    }
    if (!may_use(rights, screen, json_string_value(target->values[YK_SETTING_FALLBACK]))) {
        keys &= (yk_setting_set)~YK_SETTING_BIT(YK_SETTING_FALLBACK);
    }

    json_t *set = keys != 0 ? json_object() : NULL;

    YK_EACH_SETTING (key, keys) {
        json_object_set(set, yk_setting_name(key), target->values[key]);
    }
    return set;
}

static const char *tile_key(char out[KEY_SIZE], const json_t *line, struct yk_tile tile)
{
    out[0] = 0;
    yk_append(out, KEY_SIZE, "", "%s %dx%d %d %d", yk_id_from(yk_text_of(line, "source")).text,
              tile.rows, tile.columns, tile.row, tile.column);
    return out;
}

/* The halves of two shared walls would otherwise count as a whole one. */
static bool is_in_hidden_wall(const struct yk_rights *rights, const struct yk_preset_target *target)
{
    struct yk_tile tile = yk_tile_from(json_object_get(target->route, "tile"));
    const char *name = NULL;
    json_t *wall = NULL;

    if (!yk_tile_is_set(tile)) {
        return false;
    }
    json_object_foreach (yk_records(rights->control, YK_WALLS), name, wall) {
        if (yk_tile_equal(tile, yk_wall_tile_of(wall, yk_device_id(target->screen)))) {
            return !yk_sees_wall(rights, wall);
        }
    }
    return false;
}

static bool add_target(const struct yk_preset_target *target, void *context)
{
    struct part *part = context;
    bool has_route = may_use(part->rights, target->screen, yk_text_of(target->route, "source")) &&
                     !is_in_hidden_wall(part->rights, target);
    const json_t *route = has_route ? target->route : NULL;
    json_t *set = own_settings(part->rights, target);
    struct yk_tile tile = yk_tile_from(json_object_get(route, "tile"));
    char key[KEY_SIZE];

    if (route == NULL && set == NULL) {
        return true;
    }
    json_array_append_new(part->lines,
                          json_pack("{s:s, s:O*, s:o*, s:O*, s:o*}", "screen",
                                    yk_device_id(target->screen), "source",
                                    json_object_get(route, "source"), "tile", yk_tile_value(tile),
                                    "previous", json_object_get(route, "previous"), "set", set));
    if (yk_tile_is_set(tile)) {
        tile_key(key, route, tile);
        json_object_set_new(part->tiles, key, json_integer(yk_integer_of(part->tiles, key) + 1));
    }
    return !part->needs_one_line || (yk_tile_is_set(tile) && set == NULL);
}

/* True when the account's own screens make whole walls of the line's source and layout. */
static bool has_whole_wall(const struct part *part, const json_t *line, struct yk_tile tile)
{
    char key[KEY_SIZE];
    json_int_t count = yk_integer_of(part->tiles, tile_key(key, line, tile));

    for (unsigned i = 0; i < (unsigned)tile.rows * tile.columns; i++) {
        struct yk_tile other = yk_tile_at(tile.rows, tile.columns, i);

        if (yk_integer_of(part->tiles, tile_key(key, line, other)) != count) {
            return false;
        }
    }
    return true;
}

/* A wall is switched whole or not at all, and a tile would tell of the wall's other screens. */
static void remove_shared_walls(struct part *part)
{
    for (size_t i = json_array_size(part->lines); i-- > 0;) {
        json_t *line = json_array_get(part->lines, i);
        struct yk_tile tile = yk_tile_from(json_object_get(line, "tile"));

        if (yk_tile_is_set(tile) && !has_whole_wall(part, line, tile)) {
            json_object_del(line, "source");
            json_object_del(line, "tile");
            if (json_object_get(line, "set") == NULL) {
                json_array_remove(part->lines, i);
            }
        }
    }
}

static json_t *make_part(const struct yk_rights *rights, const json_t *preset, bool needs_one_line)
{
    struct part part = {rights, needs_one_line, json_array(), json_object()};

    yk_preset_walk(rights, json_object_get(preset, "lines"), add_target, &part);
    remove_shared_walls(&part);
    json_decref(part.tiles);
    return part.lines;
}

json_t *yk_preset_lines(const struct yk_rights *rights, const json_t *preset)
{
    return yk_sees_salvo(rights, preset) ? json_incref(json_object_get(preset, "lines"))
                                         : make_part(rights, preset, false);
}

json_t *yk_preset_channels(const struct yk_rights *rights, const json_t *preset,
                           const json_t *lines)
{
    json_t *all = json_object_get(preset, "channels");
    json_t *channels = json_object();

    if (yk_sees_salvo(rights, preset)) {
        json_object_update(channels, all);
    }
    for (size_t i = 0; all != NULL && i < json_array_size(lines); i++) {
        const char *source = yk_text_of(json_array_get(lines, i), "source");

        json_object_set(channels, source, json_object_get(all, source));
    }
    return channels;
}

json_t *yk_preset_run_lines(const struct yk_rights *rights, const json_t *preset)
{
    json_t *own = yk_preset_lines(rights, preset);
    json_t *lines = json_copy(own);
    json_t *channels = yk_preset_channels(rights, preset, own);
    const char *source = NULL;
    json_t *channel = NULL;

    json_object_foreach (channels, source, channel) {
        json_array_append_new(lines, json_pack("{s:s, s:{s:O}}", "screen", source, "set",
                                               yk_setting_name(YK_SETTING_TV_CHANNEL), channel));
    }
    json_decref(channels);
    json_decref(own);
    return lines;
}

bool yk_preset_has_part(const struct yk_rights *rights, const json_t *preset)
{
    json_t *lines = make_part(rights, preset, true);
    bool has_any = json_array_size(lines) > 0;

    json_decref(lines);
    return has_any;
}

bool yk_sees_preset(const struct yk_rights *rights, const json_t *preset)
{
    return yk_preset_is_in_part(rights, preset) ? yk_preset_has_part(rights, preset)
                                                : yk_sees_salvo(rights, preset);
}

bool yk_sees_schedule_in_part(const struct yk_rights *rights, const json_t *schedule)
{
    const json_t *preset = yk_record(rights->control, "salvos", yk_text_of(schedule, "salvo"));
    struct yk_rights owner = yk_rights_of(rights->control, yk_text_of(schedule, "owner"));

    return yk_preset_is_in_part(rights, preset) && owner.rank != YK_RANK_NONE &&
           owner.rooms == NULL && yk_sees_preset(rights, preset);
}
