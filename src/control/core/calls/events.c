#include "control/core/calls/events.h"

#include "control/core/calls/views.h"
#include "control/core/model/record_types.h"
#include "control/core/model/spares.h"

static void send_change(const struct yk_rights *rights, const char *what, json_t *object)
{
    json_t *event =
        yk_document_of("change", json_pack("{s:f, s:s, s:o}", "time",
                                           (double)yk_control_wall_ms(rights->control) / 1000,
                                           "what", what, what, object));

    yk_control_emit(rights->control, YK_CONTROL_EVENT, event)->account =
        json_string(rights->account);
}

/* `known` has the type of each key that the account has seen: nothing else is reported as gone. */
static void send_record(const struct yk_rights *rights, json_t *known, const char *table,
                        const char *key)
{
    const char *type = yk_view_type(rights, table, key), *before = yk_text_of(known, key);

    if (before != NULL && !yk_text_is(before, type)) {
        send_change(rights, before, yk_view_gone(table, key));
        json_object_del(known, key);
    }
    if (type != NULL) {
        send_change(rights, type, yk_view(rights, table, key));
    }
    /* Only when it is new: a lasting allocation between the events fragments the heap. */
    if (type != NULL && json_object_get(known, key) == NULL) {
        json_object_set_new(known, key, json_string(type));
    }
}

/* Finds what the account sees now and did not see before, and the reverse. */
static void review(const struct yk_rights *rights, json_t *known, const char *table, bool is_quiet)
{
    json_t *keys = yk_view_keys(rights->control, table);

    for (size_t i = 0; i < json_array_size(keys); i++) {
        const char *key = json_string_value(json_array_get(keys, i)),
                   *type = yk_view_type(rights, table, key);

        if (is_quiet) {
            json_object_set_new(known, key, json_string(type));
        } else if ((type == NULL) != (json_object_get(known, key) == NULL)) {
            send_record(rights, known, table, key);
        }
    }
    json_decref(keys);
}

static void count_streams(json_t *audience, int more)
{
    json_object_set_new(audience, "streams",
                        json_integer(yk_integer_of(audience, "streams") + more));
}

json_t *yk_events_watch(struct yk_call *call)
{
    json_t *audience = yk_object_in(call->control->audiences, call->rights.account);

    for (const struct yk_record_type *type = yk_record_types; type->table != NULL; type++) {
        if (type->visibility != YK_VISIBLE_NEVER && yk_integer_of(audience, "streams") == 0) {
            review(&call->rights, yk_object_in(audience, type->table), type->table, true);
        }
    }
    count_streams(audience, 1);
    return json_string(call->rights.account);
}

void yk_get_events(struct yk_call *call)
{
    struct yk_control_effect *effect =
        yk_control_emit(call->control, YK_CONTROL_STREAM, json_string(call->digest));

    effect->account = yk_events_watch(call);
    effect->ticket = call->ticket;
    call->ticket = 0;
}

void yk_events_unwatch(struct yk_control *control, const char *account)
{
    json_t *audience = json_object_get(control->audiences, account);

    count_streams(audience, -1);
    if (yk_integer_of(audience, "streams") == 0) {
        json_object_del(control->audiences, account);
    }
}

static bool changes_rights(const json_t *changed)
{
    for (const struct yk_record_type *type = yk_record_types; type->table != NULL; type++) {
        if (type->changes_rights && json_object_get(changed, type->table) != NULL) {
            return true;
        }
    }
    return false;
}

static void send_changes(const struct yk_rights *rights, json_t *audience)
{
    json_t *changed = rights->control->changed, *value;
    bool has_new_rights = changes_rights(changed);
    const char *key;
    size_t i;

    for (const struct yk_record_type *type = yk_record_types; type->table != NULL; type++) {
        if (type->visibility == YK_VISIBLE_NEVER) {
            continue;
        }
        json_object_foreach (json_object_get(changed, type->table), key, value) {
            send_record(rights, json_object_get(audience, type->table), type->table, key);
        }
        if (has_new_rights) {
            review(rights, json_object_get(audience, type->table), type->table, false);
        }
    }
    json_array_foreach (rights->control->new_rows, i, value) {
        json_t *row = yk_view_row(rights, value);

        if (row != NULL) {
            send_change(rights, "switch", row);
        }
    }
}

void yk_events_send(struct yk_control *control)
{
    const char *account, *digest;
    json_t *audience, *value;

    if (json_object_size(control->changed) == 0 && json_array_size(control->new_rows) == 0) {
        return;
    }
    if (json_object_size(control->audiences) > 0) {
        yk_spares_review(control);
    }
    json_object_foreach (json_object_get(control->changed, "sessions"), digest, value) {
        if (yk_record(control, "sessions", digest) == NULL) {
            yk_control_emit(control, YK_CONTROL_SIGNED_OUT, json_string(digest));
        }
    }
    json_object_foreach (control->audiences, account, audience) {
        struct yk_rights rights = yk_rights_of(control, account);

        if (rights.rank != YK_RANK_NONE) {
            send_changes(&rights, audience);
        } else {
            yk_control_emit(control, YK_CONTROL_EVENT, NULL)->account = json_string(account);
        }
    }
    json_object_clear(control->changed);
    json_array_clear(control->new_rows);
}
