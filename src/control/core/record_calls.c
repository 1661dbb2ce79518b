/* What the calls for one record share: finding it, answering with it, and logging its edit. */
#include "base/nearest.h"
#include "control/core/edit_summary.h"
#include "control/core/handlers.h"
#include "control/core/schedule.h"
#include "control/core/views.h"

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

void yk_answer_record(struct yk_call *call, json_t *result)
{
    const char *type = yk_view_type(&call->rights, call->table, call->name);

    (void)result;
    if (type != NULL) {
        yk_call_answer(call, type, yk_view(&call->rights, call->table, call->name));
        return;
    }

    json_t *gone = yk_view_gone(call->table, call->name);

    if (yk_record(call->control, call->table, call->name) == NULL) {
        json_object_set_new(gone, "schedules", yk_schedules_using(call));
    }
    yk_call_answer(call, "gone", gone);
}

void yk_get_record(struct yk_call *call)
{
    if (yk_check_record(call)) {
        yk_answer_record(call, NULL);
    }
}

/* `record` is the edited record, or NULL for a device, whose settings are in another table. */
static const char *edit_action(const struct yk_call *call, const json_t *record)
{
    const char *key;
    json_t *changed;

    if (json_is_null(record)) {
        return "deleted";
    }
    /* A renamed record is new under its key, but the call also deletes the old key. */
    json_object_foreach (json_object_get(call->changes, call->table), key, changed) {
        if (json_is_null(changed)) {
            return "updated";
        }
    }
    return record != NULL && yk_record(call->control, call->table, call->name) == NULL ? "created"
                                                                                       : "updated";
}

void yk_keep_edit(struct yk_call *call)
{
    const json_t *record = json_object_get(json_object_get(call->changes, call->table), call->name);
    char members[YK_REFUSAL_MAX] = "";
    const char *member;
    json_t *value;

    json_object_foreach (call->body, member, value) {
        yk_append(members, sizeof members, ", ", "%s", member);
    }
    call->row = yk_row_new(call->control, call->who, "edit");
    json_object_set_new(call->row, "text",
                        json_sprintf("%.*s %s: %s", (int)strlen(call->table) - 1, call->table,
                                     call->name, json_is_null(record) ? "removed" : members));
    json_object_set_new(call->row, "action", json_string(edit_action(call, record)));
    if (call->renamed_from[0] != 0) {
        json_object_set_new(call->row, "renamed",
                            json_pack("{s:s, s:s}", "from", call->renamed_from, "to", call->name));
    }
    call->then = yk_answer_record;
}
