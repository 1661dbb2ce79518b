#include "control/core/access/names.h"

#include <stdlib.h>
#include <strings.h>

#include "base/nearest.h"
#include "base/pattern.h"
#include "control/core/access/visibility.h"
#include "control/core/model/box_nodes.h"
#include "control/core/model/edit_summary.h"
#include "control/core/model/name_index.h"
#include "control/core/model/wall_record.h"

#define PATTERNS_MAX 64 /* in one call or salvo */
#define PATTERN_BYTES_MAX 64

static json_t *describe_ambiguous(const char *word, json_t *matches, const char *remedy)
{
    return json_pack("{s:o, s:O}", "text",
                     json_sprintf("%s: ambiguous name, matches %s and %s; %s", word,
                                  json_string_value(json_array_get(matches, 0)),
                                  json_string_value(json_array_get(matches, 1)), remedy),
                     "near", matches);
}

/* ---- rooms, salvos and accounts */

const char *yk_name_record(const struct yk_rights *rights, const char *table, const char *word,
                           json_t **problem)
{
    const json_t *keys;
    const char *found = word;
    json_t *visible;

    if (yk_view_type(rights, table, word) != NULL) {
        return word;
    }
    keys = yk_index_records(rights->control, table, word);
    visible = json_array();
    for (size_t i = 0; i < json_array_size(keys); i++) {
        const char *key = json_string_value(json_array_get(keys, i));

        if (yk_view_type(rights, table, key) != NULL) {
            json_array_append_new(visible, json_string(key));
            found = key;
        }
    }
    if (json_array_size(visible) > 1) {
        *problem = describe_ambiguous(word, visible, "use the exact spelling, or rename one");
        found = NULL;
    }
    json_decref(visible);
    return found;
}

const char *yk_call_record(struct yk_call *call, const char *table, const char *word)
{
    json_t *problem = NULL;
    const char *key = yk_name_record(&call->rights, table, word, &problem);

    if (key == NULL) {
        yk_call_refuse_with(call, YK_ERROR_UNKNOWN, problem);
    }
    return key;
}

const char *yk_name_key(struct yk_control *control, const char *table, const char *word)
{
    const json_t *keys =
        yk_record(control, table, word) == NULL ? yk_index_records(control, table, word) : NULL;

    return json_array_size(keys) == 1 ? json_string_value(json_array_get(keys, 0)) : word;
}

const char *yk_name_account(struct yk_control *control, const char *word)
{
    return yk_text_is(word, YK_CONTROL_ROOT) ? word : yk_name_key(control, "accounts", word);
}

/* ---- one device */

static bool is_candidate(const struct yk_rights *rights, const struct yk_device *device,
                         enum yk_role role)
{
    return device != NULL && device->role == role && yk_sees_device(rights, device);
}

/* Appends the candidates among `ids` to `found`; only those whose `text_of` is exactly `word`,
 * unless `text_of` is NULL. Returns true when there are any. */
static bool collect(const struct yk_rights *rights, enum yk_role role, const json_t *ids,
                    const char *(*text_of)(const struct yk_device *device), const char *word,
                    json_t *found)
{
    json_t *id;
    size_t i;

    json_array_foreach (ids, i, id) {
        const struct yk_device *device = yk_device_find(rights->control, json_string_value(id));

        if (is_candidate(rights, device, role) &&
            (text_of == NULL || yk_text_is(text_of(device), word))) {
            json_array_append_new(found, json_string(yk_device_id(device)));
        }
    }
    return json_array_size(found) > 0;
}

/* Returns a new list with the ids of the best matches: the exact id, else exact names, else ids
 * that look alike, else names that look alike, else aliases in the same way. */
static json_t *find_devices(const struct yk_rights *rights, const char *word, enum yk_role role)
{
    const json_t *named;
    json_t *found;

    if (is_candidate(rights, yk_device_find(rights->control, word), role)) {
        return json_pack("[s]", word);
    }
    found = json_array();
    named = yk_index_device_names(rights->control, word);
    if (collect(rights, role, named, yk_device_name, word, found) ||
        collect(rights, role, yk_index_device_ids(rights->control, word), NULL, word, found) ||
        collect(rights, role, named, NULL, word, found)) {
        return found;
    }
    named = yk_index_device_aliases(rights->control, word);
    if (!collect(rights, role, named, yk_device_alias, word, found)) {
        collect(rights, role, named, NULL, word, found);
    }
    return found;
}

static bool has_wall_prefix(const char *word)
{
    return strncasecmp(word, YK_WALL_PREFIX, strlen(YK_WALL_PREFIX)) == 0;
}

static const json_t *find_wall(const struct yk_rights *rights, const char *word)
{
    const char *table = YK_UNNAMED_WALLS, *key = word;

    if (yk_view_type(rights, table, key) == NULL) {
        table = YK_WALLS;
        key = yk_name_key(rights->control, table,
                          word + (has_wall_prefix(word) ? strlen(YK_WALL_PREFIX) : 0));
    }
    return yk_view_type(rights, table, key) != NULL ? yk_record(rights->control, table, key) : NULL;
}

/* No screen takes over "wall:NAME" by calling itself so. */
const json_t *yk_name_wall(const struct yk_rights *rights, const char *word)
{
    const json_t *wall = find_wall(rights, word);
    json_t *screens = wall != NULL && !has_wall_prefix(word)
                          ? find_devices(rights, word, YK_ROLE_CONSUMER)
                          : NULL;
    bool is_screen = json_array_size(screens) > 0;

    json_decref(screens);
    return is_screen ? NULL : wall;
}

/* A screen can get a wall's name from its file or from `yoke set`. Only its ID then selects it. */
static bool is_also_wall(const struct yk_rights *rights, const char *word,
                         const struct yk_device *device)
{
    return device->role == YK_ROLE_CONSUMER && !yk_text_is(word, yk_device_id(device)) &&
           find_wall(rights, word) != NULL;
}

static const char *find_nearest(const struct yk_rights *rights, const char *word, enum yk_role role)
{
    json_t *walls = role == YK_ROLE_CONSUMER ? yk_records(rights->control, YK_WALLS) : NULL, *wall;
    const char **known, *near;
    size_t count = 0;

    known = yk_allocate((2 * rights->control->devices.count + json_object_size(walls) + 1) *
                        sizeof *known);
    json_object_foreach (walls, near, wall) {
        if (yk_sees_wall(rights, wall)) {
            known[count++] = near;
        }
    }
    for (struct yk_device **at = yk_devices_in_order(rights->control); *at != NULL; at++) {
        if (is_candidate(rights, *at, role)) {
            known[count++] = yk_device_id(*at);
            known[count++] = yk_device_name(*at);
        }
    }
    near = yk_nearest(word, known, count);
    free(known);
    return near;
}

static json_t *describe_unknown(const struct yk_rights *rights, const char *word, enum yk_role role)
{
    if (role == YK_ROLE_CONSUMER && yk_name_wall(rights, word) != NULL) {
        return json_pack("{s:o, s:[]}", "text",
                         json_sprintf("%s is a video wall; name one of its screens", word), "near");
    }

    const char *near = rights->has_stored_words ? NULL : find_nearest(rights, word, role);

    return json_pack(
        "{s:o, s:[s*]}", "text",
        near != NULL
            ? json_sprintf("%s: no such %s; did you mean %s?", word, yk_role_word(role), near)
            : json_sprintf("%s: no such %s; check the ID or name", word, yk_role_word(role)),
        "near", near);
}

struct yk_device *yk_name_device(const struct yk_rights *rights, const char *word,
                                 enum yk_role role, json_t **problem)
{
    json_t *ids = find_devices(rights, word, role);
    struct yk_device *found = NULL;

    if (json_array_size(ids) == 1) {
        found = yk_device_find(rights->control, json_string_value(json_array_get(ids, 0)));
    } else {
        *problem = json_array_size(ids) == 0 ? describe_unknown(rights, word, role)
                                             : describe_ambiguous(word, ids, "use the ID");
    }
    if (found != NULL && is_also_wall(rights, word, found)) {
        json_array_append_new(
            ids, json_sprintf("%s%s", has_wall_prefix(word) ? "" : YK_WALL_PREFIX, word));
        *problem = describe_ambiguous(word, ids, "use one of these, or rename the screen");
        found = NULL;
    }
    json_decref(ids);
    return found;
}

struct yk_device *yk_call_device(struct yk_call *call, const char *word, enum yk_role role)
{
    json_t *problem = NULL;
    struct yk_device *device = yk_name_device(&call->rights, word, role, &problem);

    if (device == NULL) {
        yk_call_refuse_with(call, YK_ERROR_UNKNOWN, problem);
    }
    return device;
}

/* ---- several screens */

/* The screens in `room`, or those that match `pattern` if that is NULL. */
struct selection {
    const struct yk_rights *rights;
    const char *room;
    struct yk_pattern pattern;
    enum yk_kind kind;
};

static bool is_selected(const struct selection *selection, const struct yk_device *device)
{
    struct yk_control *control = selection->rights->control;

    return is_candidate(selection->rights, device, YK_ROLE_CONSUMER) &&
           (selection->room != NULL ? yk_text_is(device->room, selection->room)
                                    : yk_index_matches(control, &selection->pattern, device)) &&
           (selection->kind == YK_KIND_NONE ||
            (device->kind == selection->kind && !yk_is_left_out(control, yk_device_id(device))));
}

/* Returns a new list of IDs. */
static json_t *match_screens(const struct yk_rights *rights, const char *word, const char *room,
                             enum yk_kind kind)
{
    struct selection selection = {rights, room, yk_pattern_of(word), kind};
    struct yk_device **all = yk_devices_in_order(rights->control);
    json_t *ids = json_array();

    for (struct yk_device **at = rights->among != NULL ? rights->among : all; *at != NULL; at++) {
        if (is_selected(&selection, *at)) {
            json_array_append_new(ids, json_string(yk_device_id(*at)));
        }
    }
    for (struct yk_device **at = all; rights->among != NULL && *at != NULL; at++) {
        if (is_selected(&selection, *at) && !yk_list_has(ids, yk_device_id(*at))) {
            json_array_append_new(ids, json_string(yk_device_id(*at)));
            break;
        }
    }
    yk_pattern_free(&selection.pattern);
    return ids;
}

/* True for "room:NAME", with exactly this prefix, when the account has such a room. */
static bool is_known_room(const struct yk_rights *rights, const char *word)
{
    json_t *problem = NULL;
    const char *room;

    if (strncmp(word, YK_ROOM_PREFIX, strlen(YK_ROOM_PREFIX)) != 0) {
        return false;
    }
    room = yk_name_record(rights, "rooms", yk_room_in(word), &problem);
    json_decref(problem);
    return room == NULL || yk_view_type(rights, "rooms", room) != NULL;
}

/* "5* Lounge" and "Room: 12" may be names, but no screen takes over "*" or a room by calling itself
 * so. */
bool yk_names_one(const struct yk_rights *rights, const char *word)
{
    json_t *ids;
    bool is_name;

    if (yk_room_in(word) == NULL && !yk_is_pattern(word)) {
        return true;
    }
    if (yk_pattern_is_all(word) || is_known_room(rights, word)) {
        return false;
    }
    ids = find_devices(rights, word, YK_ROLE_CONSUMER);
    is_name = json_array_size(ids) > 0;
    json_decref(ids);
    return is_name;
}

bool yk_call_check_word(struct yk_call *call, const char *word)
{
    bool is_pattern = yk_is_pattern(word) && !yk_names_one(&call->rights, word);
    size_t most = is_pattern ? PATTERN_BYTES_MAX : strlen(YK_ROOM_PREFIX) + YK_NAME_BYTES_MAX;

    call->patterns += is_pattern;
    if (call->patterns > PATTERNS_MAX) {
        return yk_call_refuse(call, YK_ERROR_TOO_LARGE,
                              "too many patterns (limit: %d); use screen or room names",
                              PATTERNS_MAX);
    }
    return strlen(word) <= most ||
           yk_call_refuse(call, YK_ERROR_TOO_LARGE, "%s: name or pattern exceeds %zu bytes", word,
                          most);
}

json_t *yk_name_screens(const struct yk_rights *rights, const char *word, enum yk_kind kind,
                        json_t **problem)
{
    const char *room = yk_room_in(word);
    const json_t *wall = yk_name_wall(rights, word);
    json_t *ids;

    if (wall == NULL && yk_names_one(rights, word)) {
        const struct yk_device *screen = yk_name_device(rights, word, YK_ROLE_CONSUMER, problem);

        return screen != NULL ? json_pack("[s]", yk_device_id(screen)) : NULL;
    }
    if (room != NULL && (room = yk_name_record(rights, "rooms", room, problem)) == NULL) {
        return NULL;
    }
    ids = wall != NULL ? yk_wall_screens(rights->control, wall)
                       : match_screens(rights, word, room, kind);
    if (json_array_size(ids) > 0) {
        return ids;
    }
    *problem =
        json_pack("{s:o, s:o}", "text",
                  json_sprintf("%s matches no %s that %s can access; check the pattern or room",
                               word, kind == YK_KIND_USB ? "USB port" : "screen", rights->account),
                  "near", ids);
    return NULL;
}

json_t *yk_call_screens(struct yk_call *call, const json_t *words, enum yk_kind kind)
{
    json_t *screens = json_object(), *problem = NULL;
    bool good = json_array_size(words) > 0 ||
                yk_call_refuse(call, YK_ERROR_SYNTAX, "at least one screen is required");

    for (size_t i = 0; good && i < json_array_size(words); i++) {
        good = yk_call_check_word(call, json_string_value(json_array_get(words, i)));
    }
    for (size_t i = 0; good && i < json_array_size(words); i++) {
        const char *word = json_string_value(json_array_get(words, i));
        json_t *ids = yk_name_screens(&call->rights, word, kind, &problem);

        good = ids != NULL || yk_call_refuse_with(call, YK_ERROR_UNKNOWN, problem);
        for (size_t j = 0; j < json_array_size(ids); j++) {
            json_object_set(screens, json_string_value(json_array_get(ids, j)), json_true());
        }
        json_decref(ids);
    }
    if (!good) {
        json_decref(screens);
    }
    return good ? screens : NULL;
}

bool yk_check_record(struct yk_call *call)
{
    json_t *near, *record;
    const char *key;

    if (yk_view_type(&call->rights, call->table, call->name) != NULL) {
        return true;
    }
    if (!call->control->is_loaded) {
        return yk_call_refuse_database(call);
    }
    near = json_array();
    json_object_foreach (yk_records(call->control, call->table), key, record) {
        if (yk_view_type(&call->rights, call->table, key) != NULL &&
            yk_nearest(call->name, &key, 1) != NULL) {
            json_array_append_new(near, json_string(key));
        }
    }
    key = json_string_value(json_array_get(near, 0));
    return yk_call_refuse_with(
        call, YK_ERROR_UNKNOWN,
        json_pack("{s:o, s:o}", "text",
                  key != NULL ? json_sprintf("%s: unknown %s; did you mean %s?", call->name,
                                             yk_record_noun(call->table), key)
                              : json_sprintf("%s: unknown %s; check the name", call->name,
                                             yk_record_noun(call->table)),
                  "near", near));
}
