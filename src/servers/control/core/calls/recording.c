#include "control/core/calls/recording.h"

#include "control/core/access/names.h"
#include "control/core/calls/tv_channels.h"
#include "control/core/model/desks.h"
#include "control/core/model/preset_walk.h"
#include "control/core/switching/setting_lines.h"
#include "control/core/switching/switching.h"
#include "control/core/switching/wall_presets.h"
#include "control/core/switching/walls.h"

/* `lines` is {WORD: line}. Returns the line for this word, or its `set`, and adds what is missing. */
static json_t *part_for(json_t *lines, const char *word, bool is_setting)
{
    json_t *line = yk_object_in(lines, word);

    json_object_set_new(line, "screen", json_string(word));
    return is_setting ? yk_object_in(line, "set") : line;
}

/* Moves a source or a setting to the line of a room or a pattern, if all its screens agree. */
static void join(json_t *lines, const char *word, const json_t *ids, const char *member,
                 bool is_setting)
{
    json_t *common = nullptr, *id = nullptr;
    size_t i = 0;

    json_array_foreach (ids, i, id) {
        const json_t *line = json_object_get(lines, json_string_value(id));
        json_t *value = json_object_get(is_setting ? json_object_get(line, "set") : line, member);

        common = i == 0 ? value : common;
        if (!json_equal(value, common) || json_object_get(line, "tile") != nullptr) {
            return;
        }
    }
    json_object_set(part_for(lines, word, is_setting), member, common);
    json_array_foreach (ids, i, id) {
        json_object_del(part_for(lines, json_string_value(id), is_setting), member);
    }
}

/* Adds to `lines` the settings of an old line that cannot be recorded. A room or a pattern stays
 * one if all its screens do. Otherwise those that stay get what they support, as in a run. */
static void carry_over(struct yk_call *call, const json_t *old, const json_t *screens,
                       json_t *lines)
{
    const char *word = yk_text_of(old, "screen");
    json_t *problem = nullptr, *staying = json_array();
    json_t *ids = yk_name_screens(&call->rights, word, YK_KIND_HDMI, &problem);

    for (size_t i = 0; i < json_array_size(ids); i++) {
        if (json_object_get(screens, json_string_value(json_array_get(ids, i))) != nullptr) {
            json_array_append(staying, json_array_get(ids, i));
        }
    }
    YK_EACH_SETTING (key, YK_LINE_SETTINGS & ~YK_RECORDED_SETTINGS) {
        const char *name = yk_setting_name(key);
        json_t *value = json_object_get(json_object_get(old, "set"), name);

        if (value != nullptr && json_equal(staying, ids)) {
            json_object_set(part_for(lines, word, true), name, value);
            continue;
        }
        for (size_t i = 0; value != nullptr && i < json_array_size(staying); i++) {
            const char *id = json_string_value(json_array_get(staying, i));

            if (yk_setting_in(yk_device_find(call->control, id)->traits.can, key)) {
                json_object_update_missing_new(part_for(lines, id, true),
                                               json_pack("{s:O}", name, value));
            }
        }
    }
    if (json_equal(staying, ids) && !yk_names_one(&call->rights, word)) {
        if (yk_line_has_route(old)) {
            join(lines, word, ids, "source", false);
        }
        YK_EACH_SETTING (key, YK_RECORDED_SETTINGS) {
            join(lines, word, ids, yk_setting_name(key), true);
        }
    }
    json_decref(staying);
    json_decref(ids);
    json_decref(problem);
}

/* Returns a new list of the lines that still do something. */
static json_t *list_lines(json_t *by_word)
{
    json_t *lines = json_array(), *line = nullptr;
    const char *word = nullptr;

    json_object_foreach (by_word, word, line) {
        if (json_object_size(json_object_get(line, "set")) == 0) {
            json_object_del(line, "set");
        }
        if (yk_line_has_route(line) || json_object_get(line, "set") != nullptr) {
            json_array_append(lines, line);
        }
    }
    return lines;
}

/* An appliance that yoke has never tuned is recorded without a source: "none" would darken it. So
 * is a computer's port, which would otherwise be taken from the desk that uses it at the time. */
bool yk_record_lines(struct yk_call *call, json_t *salvo, const json_t *words)
{
    json_t *screens = yk_call_screens(call, words, YK_KIND_HDMI), *value = nullptr;
    const json_t *old = json_object_get(salvo, "lines");
    const char *id = nullptr;

    if (screens == nullptr) {
        return false;
    }

    json_t *by_word = json_object();

    json_object_foreach (screens, id, value) {
        const struct yk_device *screen = yk_device_find(call->control, id);
        const struct yk_position *shown = &screen->position;
        json_t *source = yk_is_foreign_route(call->control, screen, shown, &shown->source) ||
                                 yk_desk_owner(call->control, screen) != nullptr
                             ? nullptr
                             : yk_text_value(shown->source.text);
        json_t *set = yk_flag_of(call->body, "settings") ? yk_record_settings(call->control, screen)
                                                         : nullptr;

        if (source != nullptr || set != nullptr) {
            json_object_set_new(by_word, id,
                                json_pack("{s:s, s:o*, s:o*, s:o*}", "screen", id, "source", source,
                                          "tile", yk_tile_value(shown->tile), "set", set));
        }
    }
    for (size_t i = 0; json_object_size(by_word) > 0 && i < json_array_size(old); i++) {
        carry_over(call, json_array_get(old, i), screens, by_word);
    }

    json_t *lines = list_lines(by_word);

    json_decref(by_word);
    json_object_set_new(salvo, "lines", lines);
    if (yk_flag_of(call->body, "record_channels")) {
        yk_preset_record_channels(call->control, salvo);
    }
    json_decref(screens);
    return json_array_size(lines) > 0
               ? yk_check_walls(call, lines,
                                "record all screens of a complete wall, or none of them")
               : yk_call_refuse(call, YK_ERROR_SYNTAX,
                                "nothing to record; switch these screens to a source first, "
                                "and name a desk's screen instead of a computer's port");
}
