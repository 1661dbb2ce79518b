#include "control/core/model/preset_walk.h"

#include <stdlib.h>

#include "control/core/model/box_nodes.h"
#include "control/core/model/name_index.h"

/* A line for a room or a pattern. */
struct group {
    const json_t *line;
    const char *room; /* NULL: it has a pattern */
    bool is_all;
    struct yk_pattern pattern;
    enum yk_kind route_kind;
};

struct walk {
    const struct yk_rights *rights;
    json_t *named; /* {SCREEN: [line]} */
    struct group *groups;
    size_t group_count;
};

/* What a preset gives to a pattern or a room is meant for those of its screens that support it.
 * But a receiver lacks power or rotation only because its device has refused them. */
yk_setting_set yk_preset_optional_keys(const struct yk_device *screen, yk_setting_set named)
{
    yk_setting_set required = named;

    if (screen->traits.device[0] != 0) {
        required |= YK_SETTING_BIT(YK_SETTING_POWER) | YK_SETTING_BIT(YK_SETTING_ROTATE);
    }
    return (yk_setting_set)~required;
}

static bool is_own_screen(const struct yk_rights *rights, const struct yk_device *device)
{
    return device != NULL && device->role == YK_ROLE_CONSUMER && yk_sees_device(rights, device);
}

/* A preset stores IDs, but a screen may have taken a stored word as its name since. */
static const struct yk_device *find_by_name(const struct yk_rights *rights, const char *word)
{
    const json_t *ids = yk_index_device_names(rights->control, word);

    for (size_t i = 0; i < json_array_size(ids); i++) {
        const struct yk_device *device =
            yk_device_find(rights->control, json_string_value(json_array_get(ids, i)));

        if (is_own_screen(rights, device)) {
            return device;
        }
    }
    return NULL;
}

/* The key of the room that a line names; NULL: none. Older presets have any spelling. */
static const char *find_room(struct yk_control *control, const char *word)
{
    const char *room = yk_room_in(word);

    if (room == NULL || yk_record(control, "rooms", room) != NULL) {
        return room;
    }
    return json_string_value(json_array_get(yk_index_records(control, "rooms", room), 0));
}

static void add_named(struct walk *walk, const struct yk_device *screen, json_t *line)
{
    const char *id = yk_device_id(screen);

    if (json_object_get(walk->named, id) == NULL) {
        json_object_set_new(walk->named, id, json_array());
    }
    json_array_append(json_object_get(walk->named, id), line);
}

static void add_line(struct walk *walk, json_t *line, const char *word)
{
    struct yk_control *control = walk->rights->control;
    const struct yk_device *screen = yk_device_find(control, word);
    struct group group = {.line = line};

    if (screen == NULL) {
        group.room = find_room(control, word);
        group.is_all = yk_pattern_is_all(word);
        screen = group.room == NULL && !group.is_all ? find_by_name(walk->rights, word) : NULL;
    }
    if (is_own_screen(walk->rights, screen)) {
        add_named(walk, screen, line);
    } else if (group.room != NULL ? yk_has_room(walk->rights, group.room) : yk_is_pattern(word)) {
        const struct yk_device *source = yk_device_find(control, yk_text_of(line, "source"));

        group.route_kind = source != NULL ? source->kind : YK_KIND_HDMI;
        group.pattern = yk_pattern_of(word);
        walk->groups[walk->group_count++] = group;
    }
}

bool yk_line_has_route(const json_t *line)
{
    return json_object_get(line, "source") != NULL || yk_flag_of(line, "previous");
}

static void add_route(struct yk_preset_target *target, const json_t *line)
{
    if (target->route == NULL && yk_line_has_route(line)) {
        target->route = line;
    }
}

static void add_settings(struct yk_preset_target *target, const json_t *line)
{
    const char *name = NULL;
    json_t *value = NULL;

    json_object_foreach (json_object_get(line, "set"), name, value) {
        enum yk_setting key = yk_setting_find(yk_slice_of(name));

        if (key != YK_SETTING_END && !yk_setting_in(target->keys, key)) {
            target->values[key] = value;
            target->keys |= YK_SETTING_BIT(key);
        }
    }
}

static bool includes(struct yk_control *control, const struct group *group,
                     const struct yk_device *screen)
{
    bool matches = group->room != NULL
                       ? yk_text_is(screen->room, group->room)
                       : group->is_all || yk_index_matches(control, &group->pattern, screen);

    return matches && !yk_is_left_out(control, yk_device_id(screen));
}

static bool visit_screen(const struct walk *walk, const struct yk_device *screen,
                         const json_t *own_lines, yk_preset_visitor *visit, void *context)
{
    struct yk_preset_target target = {.screen = screen};

    for (size_t i = 0; i < json_array_size(own_lines); i++) {
        add_route(&target, json_array_get(own_lines, i));
        add_settings(&target, json_array_get(own_lines, i));
    }
    target.named = target.keys;
    for (size_t i = 0; i < walk->group_count; i++) {
        const struct group *group = &walk->groups[i];

        if (includes(walk->rights->control, group, screen)) {
            add_route(&target, screen->kind == group->route_kind ? group->line : NULL);
            add_settings(&target, screen->kind == YK_KIND_HDMI ? group->line : NULL);
        }
    }
    return (target.route == NULL && target.keys == 0) || visit(&target, context);
}

static bool visit_all(const struct walk *walk, yk_preset_visitor *visit, void *context)
{
    struct yk_control *control = walk->rights->control;
    const char *id = NULL;
    json_t *lines = NULL;

    json_object_foreach (walk->named, id, lines) {
        if (!visit_screen(walk, yk_device_find(control, id), lines, visit, context)) {
            return false;
        }
    }
    for (struct yk_device **at = yk_devices_in_order(control); walk->group_count > 0 && *at != NULL;
         at++) {
        if (is_own_screen(walk->rights, *at) &&
            json_object_get(walk->named, yk_device_id(*at)) == NULL &&
            !visit_screen(walk, *at, NULL, visit, context)) {
            return false;
        }
    }
    return true;
}

bool yk_preset_walk(const struct yk_rights *rights, const json_t *lines, yk_preset_visitor *visit,
                    void *context)
{
    struct walk walk = {.rights = rights,
                        .named = json_object(),
                        .groups = yk_allocate((json_array_size(lines) + 1) * sizeof *walk.groups)};
    json_t *line = NULL;
    size_t i = 0;

    json_array_foreach (lines, i, line) {
        const char *word = yk_text_of(line, "screen");

        if (word != NULL) {
            add_line(&walk, line, word);
        }
    }

    bool is_complete = visit_all(&walk, visit, context);

    for (i = 0; i < walk.group_count; i++) {
        yk_pattern_free(&walk.groups[i].pattern);
    }
    free(walk.groups);
    json_decref(walk.named);
    return is_complete;
}

yk_setting_set yk_preset_keys(const json_t *preset)
{
    struct yk_preset_target all = {};
    const json_t *line = nullptr;
    size_t i = 0;

    json_array_foreach (json_object_get(preset, "lines"), i, line) {
        add_settings(&all, line);
    }
    return all.keys;
}

bool yk_preset_has_word(const json_t *preset, const char *word)
{
    const json_t *line = NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(preset, "lines"), i, line) {
        if (yk_text_is(yk_text_of(line, "screen"), word)) {
            return true;
        }
    }
    return false;
}
