#include "control/core/calls/impact_scope.h"

#include <stdlib.h>

#include "control/core/model/box_nodes.h"
#include "control/core/model/offers.h"
#include "control/core/model/preset_part.h"
#include "control/core/model/preset_walk.h"
#include "control/core/switching/tuning.h"

static bool is_offered_alike(const struct yk_control *before, const struct yk_control *after,
                             const struct yk_device *source)
{
    const char *name = NULL, *id = yk_device_id(source);
    json_t *room = NULL;

    json_object_foreach (yk_records(before, "rooms"), name, room) {
        const json_t *other = yk_record(after, "rooms", name);

        if (room != other && yk_list_has(json_object_get(room, "sources"), id) !=
                                 yk_list_has(json_object_get(other, "sources"), id)) {
            return false;
        }
    }
    return true;
}

static bool is_unchanged(struct yk_control *before, struct yk_control *after,
                         const struct yk_device *was)
{
    const char *id = yk_device_id(was);
    const struct yk_device *is = yk_device_find(after, id);

    return is != NULL && is->settings == was->settings &&
           (is->room == was->room || yk_text_is(is->room, was->room)) &&
           yk_is_left_out(before, id) == yk_is_left_out(after, id) &&
           (was->role == YK_ROLE_CONSUMER ||
            (yk_is_everywhere(before, was) == yk_is_everywhere(after, is) &&
             is_offered_alike(before, after, was) && is_offered_alike(after, before, was)));
}

#define ROOM_WORD_SIZE (sizeof YK_ROOM_PREFIX + YK_NAME_BYTES_MAX)
#define ROOM_WORD(room) room_word((char[ROOM_WORD_SIZE]){0}, room)

static const char *room_word(char out[ROOM_WORD_SIZE], const char *room)
{
    yk_append(out, ROOM_WORD_SIZE, "", YK_ROOM_PREFIX "%s", room);
    return out;
}

/* Returns a new list of the screens that are not listed, and takes their rooms off the list. */
static struct yk_device **find_affected(struct yk_control *control, json_t *screens)
{
    struct yk_device **list =
        yk_allocate((control->devices.count + 1) * sizeof(struct yk_device *));
    size_t count = 0;

    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        if ((*at)->role == YK_ROLE_CONSUMER && !yk_flag_of(screens, yk_device_id(*at))) {
            list[count++] = *at;
            if ((*at)->room != NULL) {
                json_object_del(screens, ROOM_WORD((*at)->room));
            }
        }
    }
    return list;
}

static bool is_in_presets(const struct yk_control *control, const char *word)
{
    const char *name = NULL;
    json_t *preset = NULL;

    json_object_foreach (yk_records(control, "salvos"), name, preset) {
        if (yk_preset_has_word(preset, word)) {
            return true;
        }
    }
    return false;
}

static void free_lists(struct yk_impact_scope *scope)
{
    free(scope->before.among);
    free(scope->after.among);
    scope->before.among = scope->after.among = NULL;
}

struct yk_impact_scope yk_impact_scope_new(struct yk_control *before, struct yk_control *after)
{
    struct yk_impact_scope scope = {.screens = json_object(),
                                    .sources = json_object(),
                                    .before = yk_rights_of(before, YK_CONTROL_ROOT),
                                    .after = yk_rights_of(after, YK_CONTROL_ROOT)};
    bool keeps_sources = true;
    const char *name = NULL;
    json_t *room = NULL;

    json_object_foreach (yk_records(before, "rooms"), name, room) {
        json_object_set(scope.screens, ROOM_WORD(name),
                        json_boolean(yk_record(after, "rooms", name) != NULL));
    }
    json_object_foreach (yk_records(after, "rooms"), name, room) {
        scope.revives_room |=
            yk_record(before, "rooms", name) == NULL && is_in_presets(before, ROOM_WORD(name));
    }
    for (struct yk_device **at = yk_devices_in_order(before); *at != NULL; at++) {
        bool is_screen = (*at)->role == YK_ROLE_CONSUMER,
             is_same = is_unchanged(before, after, *at);

        keeps_sources = keeps_sources && (is_screen || is_same);
        json_object_set(is_screen ? scope.screens : scope.sources, yk_device_id(*at),
                        json_boolean(is_same && (*at)->kind == YK_KIND_HDMI));
    }
    scope.before.among = find_affected(before, scope.screens);
    scope.after.among = find_affected(after, scope.screens);
    if (!keeps_sources) {
        free_lists(&scope);
    }
    return scope;
}

void yk_impact_scope_free(struct yk_impact_scope *scope)
{
    free_lists(scope);
    json_decref(scope->screens);
    json_decref(scope->sources);
}

static bool keeps_source(const struct yk_impact_scope *scope, const char *word)
{
    return word == NULL || yk_flag_of(scope->sources, word);
}

static bool is_affected(const struct yk_impact_scope *scope, const json_t *line)
{
    const json_t *set = json_object_get(line, "set");

    return !yk_flag_of(yk_sets_channel(set) ? scope->sources : scope->screens,
                       yk_text_of(line, "screen")) ||
           !keeps_source(scope, yk_text_of(line, "source")) ||
           !keeps_source(scope, yk_text_of(set, "fallback")) ||
           json_object_get(line, "tile") != NULL || yk_flag_of(line, "previous");
}

json_t *yk_impact_scope_lines(const struct yk_impact_scope *scope, const json_t *preset)
{
    json_t *all = yk_preset_run_lines(&scope->before, preset), *line = NULL;
    json_t *words = json_object(), *affected = json_array();
    size_t i = 0;

    json_array_foreach (all, i, line) {
        if (is_affected(scope, line)) {
            json_object_set(words, yk_text_of(line, "screen"), json_true());
        }
    }
    json_array_foreach (all, i, line) { /* lines for the same screen can contradict each other */
        if (yk_flag_of(words, yk_text_of(line, "screen"))) {
            json_array_append(affected, line);
        }
    }
    json_decref(words);
    json_decref(all);
    return affected;
}

bool yk_impact_scope_has_room(const struct yk_impact_scope *scope, const json_t *rooms)
{
    for (size_t i = 0; i < json_array_size(rooms); i++) {
        if (!yk_flag_of(scope->screens, ROOM_WORD(json_string_value(json_array_get(rooms, i))))) {
            return true;
        }
    }
    return scope->revives_room || scope->after.among == NULL;
}
