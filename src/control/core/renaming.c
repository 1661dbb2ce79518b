/* Gives a room or a salvo another name. */
#include "control/core/handlers.h"
#include "control/core/names.h"

/* Accounts keep their rights, and salvos their lines. */
static void follow_room(struct yk_call *call, const char *name)
{
    const char *key;
    json_t *record, *line;
    size_t i;

    json_object_foreach (yk_records(call->control, "accounts"), key, record) {
        const json_t *rooms = json_object_get(record, "rooms");

        if (yk_list_has(rooms, call->name)) {
            json_object_set_new(yk_call_edit(call, "accounts", key), "rooms",
                                yk_list_replace(rooms, call->name, name));
        }
    }
    json_object_foreach (yk_records(call->control, "salvos"), key, record) {
        json_array_foreach (json_object_get(record, "lines"), i, line) {
            const char *room = yk_room_in(yk_text_of(line, "screen"));

            if (room != NULL && yk_text_is(yk_name_key(call->control, "rooms", room), call->name)) {
                json_object_set_new(
                    json_array_get(json_object_get(yk_call_edit(call, "salvos", key), "lines"), i),
                    "screen", json_sprintf(YK_ROOM_PREFIX "%s", name));
            }
        }
    }
}

bool yk_rename(struct yk_call *call)
{
    const char *name = yk_text_of(call->body, "name"), *holder;

    if (name == NULL || yk_text_is(name, call->name)) {
        return true;
    }
    if (!yk_check_record(call) || !yk_call_check_text(call, "name", name, YK_NAME_MAX)) {
        return false;
    }
    holder = yk_name_key(call->control, call->table, name);
    if (!yk_text_is(holder, call->name) && yk_record(call->control, call->table, holder) != NULL) {
        return yk_call_refuse(call, YK_ERROR_TWICE, "the name %s is already in use", name);
    }
    if (yk_text_is(call->table, "rooms")) {
        follow_room(call, name);
    }
    yk_call_put(call, call->table, name, json_incref(yk_call_edit(call, call->table, call->name)));
    yk_call_put(call, call->table, call->name, NULL);
    strcpy(call->name, name);
    return true;
}
