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

/* Returns a new object with the settings that the lines give to this screen by its ID. "source" is
 * its source, null, or true for any other route. */
static json_t *values_of(const json_t *lines, const json_t *id)
{
    json_t *values = json_object(), *line = NULL;
    size_t i = 0;

    json_array_foreach (lines, i, line) {
        if (json_equal(json_object_get(line, "screen"), id)) {
            bool is_other =
                json_is_array(json_object_get(line, "tile")) || yk_flag_of(line, "previous");

            json_object_update_missing(values, json_object_get(line, "set"));
            json_object_set(values, "source",
                            is_other ? json_true() : json_object_get(line, "source"));
        }
    }
    return values;
}

/* Returns a new object with the values that all screens of the wall have in common. */
static json_t *shared_values(const json_t *lines, const json_t *wall)
{
    const json_t *ids = json_object_get(wall, "screens");
    json_t *shared = values_of(lines, json_array_get(ids, 0)), *value = NULL;
    const char *key = NULL;
    void *next = NULL;

    for (size_t i = 1; i < json_array_size(ids) && json_object_size(shared) > 0; i++) {
        json_t *own = values_of(lines, json_array_get(ids, i));

        json_object_foreach_safe (shared, next, key, value) {
            if (!json_equal(value, json_object_get(own, key))) {
                json_object_del(shared, key);
            }
        }
        json_decref(own);
    }
    if (yk_flag_of(shared, "source")) {
        json_object_del(shared, "source");
    }
    return shared;
}

/* Gives a screen those of the `shared` values for which it has none of its own. */
static void append_missing(json_t *lines, json_t *id, json_t *shared)
{
    json_t *own = values_of(lines, id), *value = NULL;
    json_t *line = json_pack("{s:O}", "screen", id);
    const char *key = NULL;

    json_object_foreach (shared, key, value) {
        if (json_object_get(own, key) == NULL) {
            json_object_set(yk_text_is(key, "source") ? line : yk_object_in(line, "set"), key,
                            value);
        }
    }
    if (json_object_size(line) > 1) {
        json_array_append(lines, line);
    }
    json_decref(line);
    json_decref(own);
}

/* Returns a new list with the IDs of the screens that only `after` has. */
static json_t *added_screens(const json_t *before, const json_t *after)
{
    json_t *added = json_array(), *id = NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(after, "screens"), i, id) {
        if (json_is_string(id) && !yk_tile_is_set(yk_wall_tile_of(before, json_string_value(id)))) {
            json_array_append(added, id);
        }
    }
    return added;
}

struct wall_edit {
    const json_t *before, *after;
    json_t *added;
};

static bool follow(struct yk_call *call, const char *name, const json_t *preset,
                   const struct wall_edit *edit)
{
    json_t *old = json_object_get(preset, "lines"), *shared = shared_values(old, edit->before);
    json_t *lines = source_of(old, edit->before, edit->after) != NULL
                        ? rebuild(call->control, old, edit->before, edit->after)
                        : json_copy(old);
    bool has_same_screens = json_array_size(edit->added) == 0 &&
                            yk_wall_cells(edit->before) == yk_wall_cells(edit->after);

    for (size_t i = 0; i < json_array_size(edit->added); i++) {
        append_missing(lines, json_array_get(edit->added, i), shared);
    }
    json_decref(shared);
    if (lines == NULL || json_equal(lines, old)) {
        json_decref(lines);
        return true;
    }
    json_object_set_new(yk_call_edit(call, "salvos", name), "lines", lines);
    if (!has_same_screens && !yk_keeps_salvo(&call->rights, preset)) {
        return yk_call_refuse(call, YK_ERROR_FORBIDDEN,
                              "%s is in a preset that %s cannot edit; ask an operator of all rooms "
                              "to change its screens",
                              call->name, call->rights.account);
    }
    return json_array_size(lines) <= YK_LIST_MAX ||
           yk_call_refuse(call, YK_ERROR_TOO_LARGE,
                          "a preset with %s would have more than %d lines; divide it first",
                          call->name, YK_LIST_MAX);
}

bool yk_presets_follow_wall(struct yk_call *call, const json_t *before, const json_t *after)
{
    struct wall_edit edit = {before, after, added_screens(before, after)};
    const char *name = NULL;
    json_t *preset = NULL;
    bool good = true;

    json_object_foreach (yk_records(call->control, "salvos"), name, preset) {
        good = good && follow(call, name, preset, &edit);
    }
    json_decref(edit.added);
    return good;
}
