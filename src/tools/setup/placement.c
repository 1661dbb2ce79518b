#include "setup/placement.h"

#include "base/name.h"
#include "cli/control/client.h"
#include "command/print.h"
#include "setup/appliance.h"
#include "setup/memory.h"

static const char *list_name(enum yk_role role)
{
    return role == YK_ROLE_PRODUCER ? "sources" : "screens";
}

/* Frees `response`. */
static bool check_response(json_t *response, struct yk_refusal *why)
{
    bool is_error = json_object_get(response, "error") != NULL;

    if (is_error) {
        yk_refuse(why, YK_EXIT_CONFIG, "control server: %s", yk_client_text(response, "text", ""));
    }
    json_decref(response);
    return response != NULL && !is_error;
}

void yk_placements_open(struct yk_placements *placements)
{
    struct yk_refusal ignored;

    *placements = (struct yk_placements){.state = yk_client_ask("GET", "/state", NULL, &ignored)};
}

void yk_placements_free(struct yk_placements *placements)
{
    json_decref(placements->state);
    json_decref(placements->also_offered);
    free(placements->list);
    *placements = (struct yk_placements){0};
}

void yk_placements_add(struct yk_placements *placements, struct yk_placement placement)
{
    if (placement.room[0] != '\0' || placement.number != 0) {
        placements->list = yk_array_grow(placements->list, placements->count, sizeof placement);
        placements->list[placements->count++] = placement;
    }
}

/* ---- storing */

static bool has_screens(const struct yk_placements *placements, const char *room)
{
    const json_t *screen;
    size_t i;

    json_array_foreach (json_object_get(placements->state, "screens"), i, screen) {
        if (yk_name_equal(yk_client_text(screen, "room", ""), room)) {
            return true;
        }
    }
    for (i = 0; i < placements->count; i++) {
        if (placements->list[i].role == YK_ROLE_CONSUMER &&
            yk_name_equal(placements->list[i].room, room)) {
            return true;
        }
    }
    return false;
}

static json_t *send_all(const struct yk_placements *placements, bool is_dry, struct yk_refusal *why)
{
    json_t *devices = json_array();

    for (size_t i = 0; i < placements->count; i++) {
        const struct yk_placement *placement = &placements->list[i];

        json_array_append_new(
            devices,
            json_pack("{s:s, s:s*, s:s, s:s*, s:o*}", "id", placement->id, "shows",
                      placement->shows, "role", yk_appliance_role_word(placement->role), "room",
                      placement->room[0] != '\0' ? placement->room : NULL, "number",
                      placement->number != 0 ? json_integer(placement->number) : NULL));
    }
    return yk_client_ask("PUT", "/devices",
                         json_pack("{s:o, s:b}", "devices", devices, "dry", is_dry), why);
}

bool yk_placements_check(struct yk_placements *placements,
                         void (*refuse)(void *context, const struct yk_placement *placement,
                                        const char *member, const char *text),
                         void *context, struct yk_refusal *why)
{
    json_t *response, *problem;
    size_t i;

    if (placements->state == NULL || placements->count == 0) {
        return true;
    }
    for (i = 0; i < placements->count; i++) {
        struct yk_placement *placement = &placements->list[i];

        if (placement->role == YK_ROLE_PRODUCER && placement->room[0] != '\0' &&
            !has_screens(placements, placement->room)) {
            yk_print_error("warning: %s is not assigned to the room %s, which has no screens; "
                           "check the name, or add a screen to it",
                           placement->id, placement->room);
            placement->room = "";
        }
    }
    response = send_all(placements, true, why);
    placements->also_offered = json_incref(json_object_get(response, "also_offered"));
    json_array_foreach (json_object_get(response, "problems"), i, problem) {
        size_t index = (size_t)json_integer_value(json_object_get(problem, "index"));

        if (refuse != NULL && index < placements->count) {
            refuse(context, &placements->list[index], yk_client_text(problem, "member", ""),
                   yk_client_text(problem, "text", ""));
        }
    }
    return check_response(response, why);
}

bool yk_placements_save(const struct yk_placements *placements, struct yk_refusal *why)
{
    return placements->state == NULL || placements->count == 0 ||
           check_response(send_all(placements, false, why), why);
}

bool yk_placement_put(const char *id, enum yk_role role, json_t *body, struct yk_refusal *why)
{
    char path[YK_CLIENT_PATH_MAX];

    snprintf(path, sizeof path, "/%s/%s", list_name(role), id);
    return check_response(yk_client_ask("PUT", path, body, why), why);
}

/* ---- reading */

static bool is_text(const json_t *value, const char *text)
{
    return json_is_string(value) && strcmp(json_string_value(value), text) == 0;
}

bool yk_placements_mention(const struct yk_placements *placements, const char *id,
                           enum yk_role role)
{
    const json_t *record, *item;
    bool is_mentioned = false;
    size_t i, j;

    json_array_foreach (json_object_get(placements->state, "rooms"), i, record) {
        json_array_foreach (json_object_get(record, list_name(role)), j, item) {
            is_mentioned = is_mentioned || is_text(item, id);
        }
    }
    json_array_foreach (json_object_get(placements->state, "salvos"), i, record) {
        json_array_foreach (json_object_get(record, "lines"), j, item) {
            is_mentioned =
                is_mentioned || is_text(json_object_get(item, yk_appliance_role_word(role)), id);
        }
    }
    return is_mentioned;
}

static const json_t *find_device(const struct yk_placements *placements, const char *id,
                                 enum yk_role role)
{
    const json_t *device;
    size_t i;

    json_array_foreach (json_object_get(placements->state, list_name(role)), i, device) {
        if (is_text(json_object_get(device, "id"), id)) {
            return device;
        }
    }
    return NULL;
}

const char *yk_placements_name_of(const struct yk_placements *placements, const char *id,
                                  enum yk_role role)
{
    return yk_client_text(find_device(placements, id, role), "name", NULL);
}

/* ---- previewing */

static const json_t *find_room(const struct yk_placements *placements, const char *name)
{
    const json_t *room;
    size_t i;

    json_array_foreach (json_object_get(placements->state, "rooms"), i, room) {
        if (yk_name_equal(yk_client_text(room, "name", ""), name)) {
            return room;
        }
    }
    return NULL;
}

static bool is_member(const json_t *room, const struct yk_placement *placement)
{
    const json_t *id;
    size_t i;

    json_array_foreach (json_object_get(room, list_name(placement->role)), i, id) {
        if (is_text(id, placement->id)) {
            return true;
        }
    }
    return false;
}

void yk_placements_preview(const struct yk_placements *placements)
{
    for (size_t i = 0; i < placements->count; i++) {
        const struct yk_placement *placement = &placements->list[i];
        const json_t *device = find_device(placements, placement->id, placement->role);
        const json_t *room = find_room(placements, placement->room);
        char changes[YK_REFUSAL_MAX] = "";

        if (placement->room[0] != '\0' && !is_member(room, placement)) {
            yk_append(changes, sizeof changes, ", ", "%sroom \"%s\"",
                      room == NULL && placements->state != NULL ? "new " : "",
                      yk_client_text(room, "name", placement->room));
        }
        if (placement->number != 0 &&
            placement->number != json_integer_value(json_object_get(device, "number"))) {
            yk_append(changes, sizeof changes, ", ", "number %d", placement->number);
        }
        if (changes[0] != '\0') {
            yk_print(stdout, "would assign: %s, %s", placement->id, changes);
        }
    }
}

/* ---- the option --room */

bool yk_placements_check_room(struct yk_placements *placements, const struct yk_config *node,
                              const char *room, struct yk_refusal *why)
{
    if (room[0] == '\0') {
        return true;
    }
    yk_placements_open(placements);
    yk_placements_add(placements, (struct yk_placement){
                                      .id = node->id.text, .role = node->site.role, .room = room});
    return yk_placements_check(placements, NULL, NULL, why);
}

bool yk_placements_save_room(const struct yk_placements *placements)
{
    struct yk_refusal why;

    if (placements->count > 0 && placements->state == NULL) {
        yk_print_error("warning: --room was not applied, because no control server runs on this "
                       "host; set the room in the Devices tab");
    } else if (!yk_placements_save(placements, &why)) {
        yk_print_error("--room was not applied: %s; set the room in the Devices tab", why.text);
        return false;
    }
    return true;
}
