#include "control/core/calls/impact.h"

#include <assert.h>
#include <stdlib.h>

#include "control/core/calls/rehearsal.h"
#include "control/core/model/box_nodes.h"
#include "control/core/model/offers.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/switching/replacing.h"

#define EDITS_MAX 257 /* one for each room, and one for a source */

/* ---- the copy */

static void copy_control(struct yk_control *copy, const struct yk_control *control)
{
    uint32_t capacity = control->devices.count + 1;
    const char *table = NULL;
    json_t *records = NULL;

    *copy = *control;
    copy->records = json_object();
    json_object_foreach (control->records, table, records) {
        json_object_set_new(copy->records, table, json_copy(records));
    }
    copy->memory = yk_allocate(yk_table_memory(capacity, sizeof(struct yk_device)));
    yk_table_init(&copy->devices, copy->memory, capacity, sizeof(struct yk_device),
                  control->devices.seed);
    for (const struct yk_device *at = yk_table_oldest(&control->devices); at != NULL;
         at = yk_table_next(&control->devices, at)) {
        struct yk_device *device = yk_table_add(&copy->devices, &at->entry.id);
        struct yk_entry entry = device->entry;

        *device = *at;
        device->entry = entry;
    }
    copy->order = yk_allocate(capacity * sizeof(struct yk_device *));
    copy->linked = json_object();
    copy->scheduler = yk_allocate(sizeof *copy->scheduler);
    copy->scheduler->zone = control->scheduler->zone;
    copy->scheduler->running = control->scheduler->running;
    copy->is_copy = true;
    copy->effects = NULL;
    copy->effects_end = &copy->effects;
}

static void free_copy(struct yk_control *copy)
{
    assert(copy->effects == NULL); /* a handler has none before its changes are saved */
    json_decref(copy->records);
    json_decref(copy->linked);
    free(copy->memory);
    free(copy->order);
    yk_timetable_clear(&copy->scheduler->timetable);
    free(copy->scheduler);
}

/* Drops the caches. */
static void index_copy(struct yk_control *copy)
{
    json_object_del(copy->records, "names");
    json_object_del(copy->records, "spares");
    yk_timetable_clear(&copy->scheduler->timetable);
    yk_devices_index(copy);
}

/* A box's devices are removed once it has deleted them. */
static void remove_from_box(struct yk_call *edit)
{
    for (struct yk_device **at = yk_devices_in_order(edit->control); *at != NULL; at++) {
        if (yk_text_is(yk_box_of(edit->control, yk_device_id(*at)), edit->name) &&
            (edit->verb == YK_BOX_RESET || yk_text_is(yk_device_id(*at), edit->item))) {
            yk_call_put(edit, "devices", yk_device_id(*at), NULL);
        }
    }
}

/* Stands in for the box. A screen without a TV is as good as removed. */
static void change_box(struct yk_call *edit)
{
    const char *picture = yk_text_of(edit->body, "picture");
    const struct yk_device *source = yk_device_find(edit->control, picture);
    bool removes_tv = yk_flag_of(edit->body, "no_tv") && yk_text_is(edit->item, edit->name);

    if (edit->verb == YK_BOX_REMOVE || edit->verb == YK_BOX_RESET || removes_tv) {
        remove_from_box(edit);
    } else if (edit->verb == YK_BOX_ADD && source != nullptr &&
               yk_offered_of(source) == YK_OFFERED_UNLESS_COMPUTER) {
        yk_offered_set(yk_call_edit(edit, "settings", picture), YK_OFFERED_IN_ITS_ROOMS);
    }
}

static void apply(struct yk_rehearsal *rehearsal, const struct yk_call *edit)
{
    struct yk_control *after = &rehearsal->after;
    const char *successor = yk_text_of(edit->body, "replaces") != NULL ? edit->name : NULL;
    const char *old_name = edit->renamed_from[0] != 0 ? edit->renamed_from : edit->name;
    const char *table = NULL, *key = NULL;
    json_t *records = NULL, *record = NULL;

    if (edit->verb == 0) {
        json_object_set_new(
            yk_object_in(rehearsal->edited, edit->table != NULL ? edit->table : YK_EDITED_DATES),
            old_name, json_string(edit->name));
    }
    rehearsal->changes_devices |=
        edit->verb != 0 || yk_text_is(edit->table, "devices") || yk_text_is(edit->table, "rooms");
    if (json_object_get(edit->body, "record") != nullptr) {
        json_object_set(rehearsal->recorded, old_name, json_true());
    }
    if (successor != NULL) {
        json_object_set(rehearsal->successors, successor, json_true());
    }
    json_object_foreach (edit->changes, table, records) {
        json_object_foreach (records, key, record) {
            if (!json_is_null(record)) {
                json_object_set(yk_records(after, table), key, record);
            } else if (!yk_text_is(table, "devices")) {
                json_object_del(yk_records(after, table), key);
            } else {
                yk_table_remove(&after->devices, yk_device_find(after, key));
                json_object_set_new(rehearsal->removed, key, json_pack("s?", successor));
            }
        }
    }
}

/* Returns a new string if the edit would be refused. */
static json_t *rehearse(struct yk_rehearsal *rehearsal, json_t *who, const json_t *given,
                        void (*handle)(struct yk_call *edit, const char *method, const char *path))
{
    struct yk_call *edit = yk_allocate(sizeof *edit);
    json_t *body = json_object_get(given, "body"), *refusal = NULL;

    *edit = (struct yk_call){.control = &rehearsal->after,
                             .who = json_incref(who),
                             .body = body != NULL ? json_incref(body) : json_object(),
                             .is_local_user = true, /* its account is known */
                             .refusal = &refusal};
    yk_call_omit(edit, "password"); /* hashing it is an effect */
    handle(edit, yk_text_of(given, "method"), yk_text_of(given, "path"));
    if (refusal == NULL && edit->verb != 0) {
        change_box(edit);
    }
    if (refusal == NULL) {
        apply(rehearsal, edit);
        index_copy(&rehearsal->after);
        yk_hand_over_check(edit, rehearsal->refused);
    }
    yk_call_free(edit);
    return refusal;
}

/* ---- the call */

/* An account loses a room that is deleted. Only an admin of all rooms can do that. */
static void compare_accounts(struct yk_rehearsal *rehearsal)
{
    const char *name = NULL;
    json_t *account = NULL;

    json_object_foreach (yk_records(rehearsal->rights->control, "accounts"), name, account) {
        if (!yk_rehearsal_names(rehearsal, "accounts", name) &&
            json_array_size(yk_rights_of(&rehearsal->after, name).rooms) <
                json_array_size(yk_rights_in(account).rooms)) {
            yk_rehearsal_add_one(rehearsal, "account", name);
        }
    }
}

static bool check_edits(struct yk_call *call, const json_t *edits)
{
    json_t *edit = NULL;
    size_t i = 0;

    json_array_foreach (edits, i, edit) {
        if (!yk_call_check_item(call, "edits", i, edit, "method:s path:s body:o")) {
            return false;
        }
        if (yk_text_of(edit, "method") == NULL || yk_text_of(edit, "path") == NULL) {
            return yk_call_refuse_field(call, YK_ERROR_SYNTAX, YK_FIELD("edits[%zu]", i),
                                        "requires \"method\" and \"path\"");
        }
    }
    return (i > 0 && i <= EDITS_MAX) ||
           yk_call_refuse_field(call, YK_ERROR_SYNTAX, "edits", "has %zu items; give 1 to %d", i,
                                EDITS_MAX);
}

void yk_impact_answer(struct yk_call *call,
                      void (*handle)(struct yk_call *edit, const char *method, const char *path))
{
    const json_t *edits = json_object_get(call->body, "edits");
    json_t *refusal = NULL;

    if (!check_edits(call, edits)) {
        return;
    }

    struct yk_rehearsal *rehearsal = yk_allocate(sizeof *rehearsal);
    json_t *who = json_copy(call->who); /* an edit that renames the account changes it */

    rehearsal->rights = &call->rights;
    rehearsal->removed = json_object();
    rehearsal->successors = json_object();
    rehearsal->edited = json_object();
    rehearsal->recorded = json_object();
    rehearsal->refused = json_object();
    rehearsal->dependents = json_array();
    copy_control(&rehearsal->after, call->control);
    index_copy(&rehearsal->after);
    for (size_t i = 0; i < json_array_size(edits) && refusal == NULL; i++) {
        refusal = rehearse(rehearsal, who, json_array_get(edits, i), handle);
    }
    if (refusal == NULL) {
        yk_rehearsal_compare_work(rehearsal);
        yk_rehearsal_compare_runs(rehearsal);
    }
    if (refusal == NULL && rehearsal->changes_devices) {
        yk_rehearsal_compare_devices(rehearsal);
        compare_accounts(rehearsal);
    }
    yk_call_answer(call, "impact",
                   json_pack("{s:o, s:I, s:o?}", "dependents", rehearsal->dependents, "hidden",
                             rehearsal->hidden, "refusal", refusal));
    free_copy(&rehearsal->after);
    json_decref(rehearsal->removed);
    json_decref(rehearsal->successors);
    json_decref(rehearsal->edited);
    json_decref(rehearsal->recorded);
    json_decref(rehearsal->refused);
    json_decref(who);
    free(rehearsal);
}
