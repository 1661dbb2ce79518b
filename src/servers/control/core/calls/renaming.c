/* Gives a room, salvo or account another name. */
#include "control/core/access/name_check.h"
#include "control/core/access/names.h"
#include "control/core/calls/handlers.h"
#include "control/core/model/recovery.h"
#include "control/core/schedules/schedule.h"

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

/* Renames the account in one member of a table's records. A lock's owner may be ACCOUNT@ADDRESS.
 * Records that the call removes stay removed. */
static void follow_account_in(struct yk_call *call, const char *table, const char *member,
                              const char *name)
{
    size_t size = strlen(call->name);
    const char *key;
    json_t *record;

    json_object_foreach (yk_records(call->control, table), key, record) {
        const char *owner = yk_text_of(record, member);

        if (owner != NULL && strcspn(owner, "@") == size && strncmp(owner, call->name, size) == 0 &&
            yk_record(call->control, table, key) != NULL &&
            json_object_get(json_object_get(call->changes, table), key) == NULL) {
            json_object_set_new(yk_call_edit(call, table, key), member,
                                json_sprintf("%s%s", name, owner + size));
        }
    }
}

static void follow_account(struct yk_call *call, const char *name)
{
    follow_account_in(call, "sessions", "account", name);
    follow_account_in(call, "locks", "by", name);
    follow_account_in(call, "notices", "account", name);
    follow_account_in(call, YK_RECOVERY, "account", name);
    if (yk_text_is(call->rights.account, call->name)) {
        json_object_set_new(call->who, "account", json_string(name));
        call->rights.account = yk_text_of(call->who, "account");
    }
}

bool yk_rename(struct yk_call *call)
{
    const char *given = yk_text_of(call->body, "name");
    char name[YK_NAME_BYTES_MAX + 1];

    if (given == NULL || yk_text_is(given, call->name)) {
        return true;
    }
    if (!yk_check_name(call, given, name)) {
        return false;
    }
    if (yk_text_is(name, call->name)) {
        return true;
    }
    if (!yk_check_record(call) || !yk_check_name_unused(call, name, call->name)) {
        return false;
    }
    if (yk_text_is(call->table, "rooms")) {
        follow_room(call, name);
    } else if (yk_text_is(call->table, "accounts")) {
        follow_account(call, name);
    }
    yk_schedules_follow(call, name);
    yk_call_put(call, call->table, name, json_incref(yk_call_edit(call, call->table, call->name)));
    yk_call_put(call, call->table, call->name, NULL);
    strcpy(call->renamed_from, call->name);
    strcpy(call->name, name);
    return true;
}
