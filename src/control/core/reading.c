/* The calls that change nothing, and the answer of an edit. */
#include <stdlib.h>

#include "base/nearest.h"
#include "control/core/edit_summary.h"
#include "control/core/events.h"
#include "control/core/handlers.h"
#include "control/core/names.h"
#include "control/core/sessions.h"
#include "control/core/switch.h"
#include "control/core/views.h"

#define ROWS_DEFAULT 100
#define NUMBER_MAX 9e15 /* a double has every integer up to this */

static json_t *list_of(const struct yk_rights *rights, const char *table, const char *type)
{
    json_t *keys = yk_view_keys(rights->control, table), *list = json_array(), *key;
    size_t i;

    json_array_foreach (keys, i, key) {
        if (yk_text_is(yk_view_type(rights, table, json_string_value(key)), type)) {
            json_array_append_new(list, yk_view(rights, table, json_string_value(key)));
        }
    }
    json_decref(keys);
    return list;
}

static void answer_state(struct yk_call *call)
{
    const struct yk_rights *rights = &call->rights;
    json_t *site = json_copy(call->control->site), *me = yk_session_view(call);

    json_object_set(me, "may_undo",
                    json_boolean(yk_switch_next_undo(call->control, call->panel) != NULL));
    json_object_set_new(site, "time", json_real((double)yk_control_wall_ms(call->control) / 1000));
    yk_call_answer(
        call, "state",
        json_pack("{s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o, s:o}", "me", me, "site", site, "rooms",
                  list_of(rights, "rooms", "room"), "screens", list_of(rights, "devices", "screen"),
                  "sources", list_of(rights, "devices", "source"), "salvos",
                  list_of(rights, "salvos", "salvo"), "locks", list_of(rights, "locks", "lock"),
                  "surfaces", list_of(rights, "surfaces", "surface"), "notes",
                  yk_view_notes(rights)));
}

static bool check_all_rooms(struct yk_call *call)
{
    return call->rights.rooms == NULL ||
           yk_call_refuse(call, YK_ERROR_FORBIDDEN, "this request requires access to all rooms");
}

void yk_get_state(struct yk_call *call)
{
    struct yk_control_effect **answer = call->control->effects_end;

    if (json_object_get(call->body, "all") == NULL || check_all_rooms(call)) {
        answer_state(call);
        (*answer)->account = call->watches ? yk_events_watch(call) : NULL;
    }
}

void yk_get_metrics(struct yk_call *call)
{
    if (check_all_rooms(call)) {
        yk_call_answer(call, "metrics", NULL);
    }
}

json_t *yk_control_notes(struct yk_control *control, const char *account)
{
    struct yk_rights rights = yk_rights_of(control, account);

    return yk_view_notes(&rights);
}

void yk_get_accounts(struct yk_call *call)
{
    yk_call_answer(call, "accounts",
                   json_pack("{s:o}", "accounts", list_of(&call->rights, "accounts", "account")));
}

/* ---- one record */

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

static void answer_record(struct yk_call *call, json_t *result)
{
    const char *type = yk_view_type(&call->rights, call->table, call->name);

    (void)result;
    yk_call_answer(call, type != NULL ? type : "gone",
                   type != NULL ? yk_view(&call->rights, call->table, call->name)
                                : yk_view_gone(call->table, call->name));
}

void yk_get_record(struct yk_call *call)
{
    if (yk_check_record(call)) {
        answer_record(call, NULL);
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
    call->then = answer_record;
}

/* ---- the log */

static void answer_log(struct yk_call *call, json_t *result)
{
    json_t *rows = json_array(), *row;
    size_t i;

    json_array_foreach (json_object_get(result, "rows"), i, row) {
        json_array_append_new(rows, yk_view_row(&call->rights, row));
    }
    yk_call_answer(call, "log",
                   json_pack("{s:o, s:O?, s:O?, s:o}", "rows", rows, "screens",
                             json_object_get(call->query, "screens"), "before",
                             json_object_get(result, "before"), "notes",
                             yk_view_notes(&call->rights)));
}

static bool read_number(struct yk_call *call, const char *member, double least, double most)
{
    const char *text = yk_text_of(call->body, member);
    double number;
    char *end;

    if (text == NULL) {
        return true;
    }
    number = strtod(text, &end);
    json_object_set_new(call->query, member, json_real(number));
    return (end != text && *end == 0 && number >= least && number <= most) ||
           yk_call_refuse(call, YK_ERROR_SYNTAX,
                          "%s: invalid value \"%s\"; expected a number from %.0f to %.0f", member,
                          text, least, most);
}

/* An account with rooms gets the rows of its screens only. */
static bool choose_screens(struct yk_call *call)
{
    const char *word = yk_text_of(call->body, "screen");
    json_t *problem = NULL, *ids;

    if (word == NULL && call->rights.rooms == NULL) {
        return true;
    }
    if (word != NULL && !yk_call_check_word(call, word)) {
        return false;
    }
    if (word != NULL && yk_names_one(&call->rights, word) &&
        yk_call_device(call, word, YK_ROLE_CONSUMER) == NULL) {
        return false;
    }
    ids = yk_name_screens(&call->rights, word != NULL ? word : "*", YK_KIND_NONE, &problem);
    json_object_set_new(call->query, "screens", ids != NULL ? ids : json_array());
    json_decref(problem);
    return true;
}

void yk_get_log(struct yk_call *call)
{
    call->query = json_pack("{s:i, s:s*}", "limit", ROWS_DEFAULT, "account",
                            yk_text_of(call->body, "account"));
    if (read_number(call, "limit", 1, YK_LIST_MAX) && read_number(call, "since", 0, NUMBER_MAX) &&
        read_number(call, "before", 0, NUMBER_MAX) && choose_screens(call)) {
        call->then = answer_log;
    }
}
