#include "control/core/calls/impact.h"

#include <assert.h>
#include <stdlib.h>

#include "control/core/access/visibility.h"
#include "control/core/calls/impact_scope.h"
#include "control/core/model/box_nodes.h"
#include "control/core/model/wall_record.h"
#include "control/core/schedules/schedule.h"
#include "control/core/switching/preset_check.h"

#define EDITS_MAX 257 /* one for each room, and one for a source */

struct rehearsal {
    struct yk_control after;        /* shares all that an edit only reads */
    const struct yk_rights *rights; /* of the caller, in the original */
    json_t *removed;                /* {ID: true} of the devices that get no successor */
    json_t *edited;                 /* {NAME: true} of the presets that the edits name */
    bool changes_devices;           /* or their rooms and names, and so perhaps any preset */
    json_t *dependents;
    json_int_t hidden;
};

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
}

/* Drops the caches among the records. */
static void index_copy(struct yk_control *copy)
{
    json_object_del(copy->records, "names");
    json_object_del(copy->records, "spares");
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

static void apply(struct rehearsal *rehearsal, const struct yk_call *edit)
{
    struct yk_control *after = &rehearsal->after;
    const char *table = NULL, *key = NULL;
    json_t *records = NULL, *record = NULL;

    if (yk_text_is(edit->table, "salvos")) {
        json_object_set(rehearsal->edited, edit->name, json_true());
    } else if (!yk_text_is(edit->table, "accounts") && !yk_text_is(edit->table, YK_WALLS)) {
        rehearsal->changes_devices = true;
    }
    json_object_foreach (edit->changes, table, records) {
        json_object_foreach (records, key, record) {
            if (!json_is_null(record)) {
                json_object_set(yk_records(after, table), key, record);
            } else if (!yk_text_is(table, "devices")) {
                json_object_del(yk_records(after, table), key);
            } else {
                yk_table_remove(&after->devices, yk_device_find(after, key));
                json_object_set(rehearsal->removed, key,
                                json_boolean(json_object_get(edit->body, "replaces") == NULL));
            }
        }
    }
}

/* Returns a new string if the edit would be refused. */
static json_t *rehearse(struct rehearsal *rehearsal, json_t *who, const json_t *given,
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
        remove_from_box(edit);
    }
    if (refusal == NULL) {
        apply(rehearsal, edit);
        index_copy(&rehearsal->after);
    }
    yk_call_free(edit);
    return refusal;
}

/* ---- the differences */

/* Numbers of screens. */
struct loss {
    size_t lost, total;
    size_t partly;    /* those of `lost` that still get something */
    bool is_any;      /* also among the screens that the caller does not see */
    bool needs_admin; /* a screen gets a setting that only an admin can make */
};

/* `name` is NULL for what the account does not see. */
static void add(struct rehearsal *rehearsal, const char *type, const char *name, struct loss loss)
{
    if (name == NULL) {
        rehearsal->hidden++;
        return;
    }
    json_array_append_new(rehearsal->dependents,
                          json_pack("{s:s, s:s, s:i, s:i, s:i}", "type", type, "name", name, "lost",
                                    (int)loss.lost, "total", (int)loss.total, "partly",
                                    (int)loss.partly));
}

/* Returns a new object, as yk_preset_check fills it. */
static json_t *work_of(struct yk_control *control, const char *table, const char *name)
{
    json_t *work = json_object();

    if (yk_text_is(table, YK_SCHEDULES)) {
        struct yk_schedule schedule = yk_schedule_read(control, name);
        json_t *obstacle = yk_schedule_obstacle(control, &schedule);

        json_decref(obstacle != NULL
                        ? obstacle
                        : yk_preset_check(control, schedule.salvo, schedule.owner, work));
    } else {
        json_decref(yk_preset_check(control, name, YK_CONTROL_ROOT, work));
    }
    return work;
}

/* Takes over both objects. A removed screen is no loss unless a line still names it. */
static struct loss compare_work(const struct rehearsal *rehearsal, json_t *before, json_t *after)
{
    const struct yk_rights *rights = rehearsal->rights;
    struct loss loss = {0};
    const char *id = NULL;
    json_t *bits = NULL;

    json_object_foreach (before, id, bits) {
        bool is_seen = yk_sees_device(rights, yk_device_find(rights->control, id));
        bool is_lost =
            (json_integer_value(bits) & ~yk_integer_of(after, id)) != 0 &&
            (yk_device_find(&rehearsal->after, id) != NULL || json_object_get(after, id) != NULL);

        loss.is_any = loss.is_any || is_lost;
        loss.needs_admin |= ((json_integer_value(bits) | yk_integer_of(after, id)) &
                             YK_LINE_SETTINGS & ~YK_STAFF_SETTINGS) != 0;
        loss.lost += is_seen && is_lost;
        loss.partly += is_seen && is_lost && yk_integer_of(after, id) != 0;
        loss.total += is_seen && json_integer_value(bits) != 0;
    }
    json_decref(before);
    json_decref(after);
    return loss;
}

static struct loss loss_of(struct rehearsal *rehearsal, const char *table, const char *name)
{
    return compare_work(rehearsal, work_of(rehearsal->rights->control, table, name),
                        work_of(&rehearsal->after, table, name));
}

static void add_work(struct rehearsal *rehearsal, const char *type, const char *table,
                     const char *name, struct loss loss)
{
    if (loss.is_any) {
        add(rehearsal, type,
            loss.lost > 0 && yk_view_type(rehearsal->rights, table, name) != NULL ? name : NULL,
            loss);
    }
}

static bool has_changed(const struct rehearsal *rehearsal, const char *table, const char *key)
{
    return yk_record(rehearsal->rights->control, table, key) !=
           yk_record(&rehearsal->after, table, key);
}

/* What the edits do to a preset that root runs. */
struct finding {
    bool is_affected;
    struct loss loss;
};

static bool may_lose(const struct rehearsal *rehearsal, const struct yk_impact_scope *scope,
                     const json_t *lines)
{
    json_t *before = json_object(), *after = json_object();

    json_decref(yk_lines_check(scope->before, lines, before));
    json_decref(yk_lines_check(scope->after, lines, after));

    /* If a source has changed, even a gain can contradict one of the other lines. */
    bool has_conflict = json_object_size(before) == 0 || json_object_size(after) == 0 ||
                        (scope->after.among == NULL && !json_equal(before, after));

    return compare_work(rehearsal, before, after).is_any || has_conflict;
}

/* Plans the whole preset only if it was edited, or if its affected lines lose something. */
static struct finding examine(struct rehearsal *rehearsal, const struct yk_impact_scope *scope,
                              const char *name, const json_t *preset)
{
    bool is_edited = has_changed(rehearsal, "salvos", name);
    json_t *lines =
        rehearsal->changes_devices && !is_edited ? yk_impact_scope_lines(scope, preset) : NULL;
    struct finding finding = {.is_affected = is_edited || json_array_size(lines) > 0};

    if (is_edited || (finding.is_affected && may_lose(rehearsal, scope, lines))) {
        finding.loss = loss_of(rehearsal, "salvos", name);
    }
    json_decref(lines);
    return finding;
}

static void compare_schedule(struct rehearsal *rehearsal, const struct yk_schedule *schedule,
                             struct finding preset)
{
    struct yk_rights owner = yk_rights_of(rehearsal->rights->control, schedule->owner);
    bool has_other_owner = has_changed(rehearsal, "accounts", schedule->owner);
    bool runs_as_root =
        !has_other_owner && owner.rooms == NULL &&
        owner.rank >= (preset.loss.needs_admin ? YK_RANK_ADMIN : YK_RANK_OPERATOR) &&
        yk_record(&rehearsal->after, "salvos", schedule->salvo) != NULL;

    if (has_other_owner || preset.is_affected) {
        add_work(rehearsal, "schedule", YK_SCHEDULES, schedule->name,
                 runs_as_root ? preset.loss : loss_of(rehearsal, YK_SCHEDULES, schedule->name));
    }
}

static void compare_presets(struct rehearsal *rehearsal)
{
    struct yk_control *control = rehearsal->rights->control;
    struct yk_impact_scope scope = yk_impact_scope_new(control, &rehearsal->after);
    json_t *presets = yk_records(control, "salvos"), *record = NULL;
    json_t *places = json_object(); /* {PRESET: index in `findings`}; the first stays zeroed */
    struct finding *findings = yk_allocate((json_object_size(presets) + 1) * sizeof *findings);
    const char *name = NULL;

    json_object_foreach (presets, name, record) {
        size_t place = json_object_size(places) + 1;

        findings[place] = examine(rehearsal, &scope, name, record);
        json_object_set_new(places, name, json_integer((json_int_t)place));
    }
    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        struct yk_schedule schedule = yk_schedule_read(control, name);

        if (!schedule.is_enabled || yk_schedule_next(control, &schedule) != YK_LOCAL_NEVER) {
            compare_schedule(rehearsal, &schedule, findings[yk_integer_of(places, schedule.salvo)]);
        }
    }
    json_object_foreach (presets, name, record) {
        if (!yk_flag_of(rehearsal->edited, name) &&
            yk_record(&rehearsal->after, "salvos", name) != NULL) {
            add_work(rehearsal, "salvo", "salvos", name,
                     findings[yk_integer_of(places, name)].loss);
        }
    }
    free(findings);
    json_decref(places);
    yk_impact_scope_free(&scope);
}

static size_t count_gaps(const struct yk_control *control, const json_t *wall)
{
    size_t gaps = 0;

    for (unsigned cell = 0; cell < yk_wall_cells(wall); cell++) {
        gaps += yk_wall_screen(control, wall, cell) == NULL;
    }
    return gaps;
}

static void compare_walls(struct rehearsal *rehearsal)
{
    const struct yk_rights *rights = rehearsal->rights;
    const char *name = NULL;
    json_t *wall = NULL;

    json_object_foreach (yk_records(rights->control, YK_WALLS), name, wall) {
        size_t before = count_gaps(rights->control, wall);
        size_t after = count_gaps(&rehearsal->after, yk_record(&rehearsal->after, YK_WALLS, name));

        if (after > before) {
            add(rehearsal, "wall", yk_sees_wall(rights, wall) ? name : NULL,
                (struct loss){.lost = after - before, .total = yk_wall_cells(wall) - before});
        }
    }
}

/* A device that another one depends on, and the types under which that one is then listed. */
struct use {
    const char *id;
    const char *if_removed;
    const char *if_withdrawn; /* from the screen's room; the screen keeps it */
};

static const char *type_of_loss(const struct rehearsal *rehearsal, const struct use *use,
                                const struct yk_device *before, const struct yk_device *after)
{
    const struct yk_control *control = rehearsal->rights->control;
    const struct yk_device *was = yk_device_find(control, use->id);
    const struct yk_device *is = yk_device_find(&rehearsal->after, use->id);

    if (was == NULL || is == NULL) {
        return was != NULL && yk_flag_of(rehearsal->removed, use->id) ? use->if_removed : NULL;
    }
    return yk_room_offers(control, before->room, was) &&
                   !yk_room_offers(&rehearsal->after, after->room, is)
               ? use->if_withdrawn
               : NULL;
}

static void compare_devices(struct rehearsal *rehearsal)
{
    for (struct yk_device **at = yk_devices_in_order(rehearsal->rights->control); *at != NULL;
         at++) {
        struct yk_settings settings = yk_settings_goal(&(*at)->setting_state);
        const struct yk_device *after = yk_device_find(&rehearsal->after, yk_device_id(*at));
        const struct use uses[] = {{(*at)->position.source.text, "screen", "kept-source"},
                                   {settings.fallback.text, "fallback", "kept-fallback"},
                                   {yk_device_link(*at), "link", NULL}};

        for (size_t i = 0; after != NULL && i < sizeof uses / sizeof *uses; i++) {
            const char *type = type_of_loss(rehearsal, &uses[i], *at, after);

            if (type != NULL) {
                add(rehearsal, type,
                    yk_sees_device(rehearsal->rights, *at) ? yk_device_name(*at) : NULL,
                    (struct loss){.lost = 1, .total = 1});
            }
        }
    }
}

/* ---- the call */

static bool check_edits(struct yk_call *call, const json_t *edits)
{
    json_t *edit = NULL;
    size_t i = 0;

    json_array_foreach (edits, i, edit) {
        if (!yk_call_check_item(call, "edits", i, edit, "method:s path:s body:o")) {
            return false;
        }
        if (yk_text_of(edit, "method") == NULL || yk_text_of(edit, "path") == NULL) {
            return yk_call_refuse(call, YK_ERROR_SYNTAX,
                                  "edits[%zu]: requires \"method\" and \"path\"", i);
        }
    }
    return (i > 0 && i <= EDITS_MAX) ||
           yk_call_refuse(call, YK_ERROR_SYNTAX, "edits: has %zu items; give 1 to %d", i,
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

    struct rehearsal *rehearsal = yk_allocate(sizeof *rehearsal);
    json_t *who = json_copy(call->who); /* an edit that renames the account changes it */

    rehearsal->rights = &call->rights;
    rehearsal->removed = json_object();
    rehearsal->edited = json_object();
    rehearsal->dependents = json_array();
    copy_control(&rehearsal->after, call->control);
    index_copy(&rehearsal->after);
    for (size_t i = 0; i < json_array_size(edits) && refusal == NULL; i++) {
        refusal = rehearse(rehearsal, who, json_array_get(edits, i), handle);
    }
    if (refusal == NULL) {
        compare_presets(rehearsal);
        compare_walls(rehearsal);
    }
    if (refusal == NULL && rehearsal->changes_devices) {
        compare_devices(rehearsal);
    }
    yk_call_answer(call, "impact",
                   json_pack("{s:o, s:I, s:o?}", "dependents", rehearsal->dependents, "hidden",
                             rehearsal->hidden, "refusal", refusal));
    free_copy(&rehearsal->after);
    json_decref(rehearsal->removed);
    json_decref(rehearsal->edited);
    json_decref(who);
    free(rehearsal);
}
