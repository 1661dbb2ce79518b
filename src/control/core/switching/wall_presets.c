#include "control/core/switching/wall_presets.h"

#include "control/core/access/names.h"
#include "control/core/model/setting_values.h"
#include "control/core/model/wall_record.h"

/* Appends a copy of `line` for each screen of the wall. As in a switch, "tile": null splits it. */
static void append_wall(json_t *lines, const struct yk_control *control, const json_t *wall,
                        const json_t *line)
{
    bool joins = yk_text_of(line, "source") != NULL && json_object_get(line, "tile") == NULL;

    for (unsigned cell = 0; cell < yk_wall_cells(wall); cell++) {
        const struct yk_device *screen = yk_wall_screen(control, wall, cell);
        json_t *copy = screen != NULL ? json_deep_copy(line) : NULL;

        json_object_set_new(copy, "screen", json_string(yk_device_id(screen)));
        if (joins) {
            json_object_set_new(copy, "tile", yk_tile_value(yk_wall_tile(wall, cell)));
        }
        json_array_append_new(lines, copy);
    }
}

json_t *yk_expand_walls(struct yk_call *call, const json_t *lines)
{
    json_t *expanded = json_array();
    const json_t *line = NULL;
    size_t i = 0;

    json_array_foreach (lines, i, line) {
        size_t size = json_array_size(expanded);

        append_wall(expanded, call->control,
                    yk_name_wall(&call->rights, yk_text_of(line, "screen")), line);
        if (json_array_size(expanded) == size) {
            json_array_append_new(expanded, json_deep_copy(line));
        }
        if (json_array_size(expanded) > YK_LIST_MAX) {
            yk_call_refuse(call, YK_ERROR_TOO_LARGE,
                           "line %zu: a preset holds at most %d lines, and a video wall takes one "
                           "for each screen; use several presets",
                           i + 1, YK_LIST_MAX);
            json_decref(expanded);
            return NULL;
        }
    }
    return expanded;
}

static bool has_screen(const json_t *wall, const json_t *line)
{
    return yk_tile_is_set(yk_wall_tile_of(wall, yk_text_of(line, "screen")));
}

/* The source that the lines give to the whole of `before`. NULL: they do not, or they need a screen
 * of `after` for another wall. */
static const char *source_of(const json_t *lines, const json_t *before, const json_t *after)
{
    const char *source = NULL;
    const json_t *line = NULL;
    unsigned found = 0;
    size_t i = 0;

    json_array_foreach (lines, i, line) {
        struct yk_tile tile = yk_tile_from(json_object_get(line, "tile"));

        if (!yk_tile_is_set(tile) || (!has_screen(before, line) && !has_screen(after, line))) {
            continue;
        }
        source = source != NULL ? source : yk_text_of(line, "source");
        if (!yk_tile_equal(tile, yk_wall_tile_of(before, yk_text_of(line, "screen"))) ||
            !yk_text_is(source, yk_text_of(line, "source"))) {
            return NULL;
        }
        found++;
    }
    return found == yk_wall_cells(before) ? source : NULL;
}

/* Screens keep their settings. One that has left the wall is no longer switched. */
static json_t *rebuild(const struct yk_control *control, const json_t *lines, const json_t *before,
                       const json_t *after)
{
    json_t *rebuilt = json_array(), *line = NULL;
    json_t *route = json_pack("{s:s}", "source", source_of(lines, before, after));
    size_t i = 0;

    append_wall(rebuilt, control, after, route);
    json_array_foreach (lines, i, line) {
        if (!has_screen(before, line) && !has_screen(after, line)) {
            json_array_append(rebuilt, line);
        } else if (json_object_get(line, "set") != NULL) {
            json_array_append_new(rebuilt,
                                  json_pack("{s:O, s:O}", "screen", json_object_get(line, "screen"),
                                            "set", json_object_get(line, "set")));
        }
    }
    json_decref(route);
    return rebuilt;
}

void yk_presets_follow_wall(struct yk_call *call, const json_t *before, const json_t *after)
{
    const char *name = NULL;
    json_t *preset = NULL;

    json_object_foreach (yk_records(call->control, "salvos"), name, preset) {
        const json_t *lines = json_object_get(preset, "lines");

        if (source_of(lines, before, after) != NULL) {
            json_object_set_new(yk_call_edit(call, "salvos", name), "lines",
                                rebuild(call->control, lines, before, after));
        }
    }
}
