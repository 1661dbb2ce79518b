#include "control/core/calls/events.h"

#include <stdlib.h>

#include "control/core/calls/view_digest.h"
#include "control/core/calls/views.h"
#include "control/core/model/record_types.h"
#include "control/core/model/spares.h"
#include "core/wire/times.h"

#define STEP_VIEWS_MAX 2048 /* of changed records; the sweep finds the rest */
#define BURST_VIEWS 512     /* in BURST_TIME; further devices join the backlog */
#define BURST_TIME (100 * YK_MS)
#define SURGE_PAUSE (50 * YK_MS) /* between slices of a backlog that is still growing */
#define SLICE_VIEWS 64
#define SLICE_PAUSE (10 * YK_MS)
#define SWEEP_DELAY (50 * YK_MS) /* after a change, so that a switch is answered first */
#define REST_MIN (200 * YK_MS)   /* between two sweeps */
#define REST_PER_VIEW (YK_MS / 2)
#define IDLE_MIN (5 * YK_SECOND) /* the same while nothing changes */
#define IDLE_PER_VIEW (60 * YK_MS)
#define IDLE_MAX (60 * YK_SECOND)
#define CLOCKS_INTERVAL (55 * YK_SECOND) /* between sweeps that also send ages */

enum sent_field { SENT_TYPE, SENT_FACTS, SENT_CLOCKS };

enum comparison {
    COMPARE_NOTHING, /* the account has no stream yet: only remember the view */
    COMPARE_FACTS,
    COMPARE_ALL,
    SEND_ANYWAY
};

struct sweep {
    const struct yk_record_type *type; /* NULL: none is in progress */
    json_t *keys;                      /* {KEY: any}: those of `type` that are left */
    enum comparison comparison;
    uint64_t views;
};

struct surge {
    json_t *backlog; /* {ID: true}: devices that have changed, but were not compared yet */
    yk_time burst_end;
    size_t burst_views;
    yk_time sliced_at;
    unsigned deferred; /* changes since then */
};

struct yk_events {
    json_t *audiences; /* {ACCOUNT: {streams, TABLE: {KEY: list of enum sent_field}}} */
    struct sweep sweep;
    uint64_t revision;  /* of the core, when the last sweep began */
    yk_time due;        /* of the next slice */
    yk_time rested_at;  /* no sweep begins earlier */
    yk_time clocks_due; /* the next sweep from then on compares all */
    uint64_t rendered;  /* views, since the start */
    struct surge surge;
};

struct yk_events *yk_events_new(void)
{
    struct yk_events *events = yk_allocate(sizeof *events);

    events->audiences = json_object();
    events->surge.backlog = json_object();
    return events;
}

void yk_events_free(struct yk_events *events)
{
    json_decref(events->audiences);
    json_decref(events->surge.backlog);
    json_decref(events->sweep.keys);
    free(events);
}

/* ---- one record */

/* An account's copy of one table. */
struct copy {
    const struct yk_rights *rights;
    const char *table;
    json_t *sent;
};

static struct copy copy_of(const struct yk_rights *rights, json_t *audience, const char *table)
{
    return (struct copy){rights, table, yk_object_in(audience, table)};
}

static void send_change(const struct yk_rights *rights, const char *what, json_t *object)
{
    json_t *event =
        yk_document_of("change", json_pack("{s:f, s:s, s:o}", "time",
                                           (double)yk_control_wall_ms(rights->control) / 1000,
                                           "what", what, what, object));

    yk_control_emit(rights->control, YK_CONTROL_EVENT, event)->account =
        json_string(rights->account);
}

/* Reports a record as gone if the account has it but no longer sees it. Returns its type now. */
static const char *check_visibility(struct copy copy, const char *key)
{
    const char *type = yk_view_type(copy.rights, copy.table, key);
    const char *before =
        json_string_value(json_array_get(json_object_get(copy.sent, key), SENT_TYPE));

    if (before != NULL && !yk_text_is(before, type)) {
        send_change(copy.rights, before, yk_view_gone(copy.table, key));
        json_object_del(copy.sent, key);
    }
    return type;
}

/* Sends `view`, which it owns, unless the account has it. */
static void offer(struct copy copy, const char *key, const char *type, json_t *view,
                  enum comparison comparison)
{
    struct yk_view_digest digest = yk_view_digest(view);
    json_t *sent = json_object_get(copy.sent, key);

    if (sent == NULL) {
        json_object_set_new(copy.sent, key,
                            json_pack("[s, I, I]", type, digest.facts, digest.clocks));
    } else if (comparison == SEND_ANYWAY ||
               digest.facts != json_integer_value(json_array_get(sent, SENT_FACTS)) ||
               (comparison == COMPARE_ALL &&
                digest.clocks != json_integer_value(json_array_get(sent, SENT_CLOCKS)))) {
        /* In place: a lasting allocation between the events would fragment the heap. */
        json_integer_set(json_array_get(sent, SENT_FACTS), digest.facts);
        json_integer_set(json_array_get(sent, SENT_CLOCKS), digest.clocks);
    } else {
        comparison = COMPARE_NOTHING;
    }
    if (comparison != COMPARE_NOTHING) {
        send_change(copy.rights, type, json_incref(view));
    }
    json_decref(view);
}

static void compare(struct copy copy, const char *key, enum comparison comparison)
{
    const char *type = check_visibility(copy, key);

    if (type != NULL) {
        copy.rights->control->events->rendered++;
        offer(copy, key, type, yk_view(copy.rights, copy.table, key), comparison);
    }
}

/* ---- one account */

/* Iterates over the tables that have views: starts with NULL, and returns NULL after the last. */
static const struct yk_record_type *next_shown(const struct yk_record_type *type)
{
    type = type != NULL ? type + 1 : yk_record_types;
    while (type->table != NULL && type->visibility == YK_VISIBLE_NEVER) {
        type++;
    }
    return type->table != NULL ? type : NULL;
}

/* Returns a new object whose keys are those of the table, and those that any account still has. */
static json_t *all_keys(struct yk_control *control, const char *table)
{
    json_t *list = yk_view_keys(control, table);
    json_t *keys = json_object();
    json_t *value = NULL;
    const char *account = NULL;
    size_t i = 0;

    json_array_foreach (list, i, value) {
        json_object_set(keys, json_string_value(value), json_true());
    }
    json_object_foreach (control->events->audiences, account, value) {
        json_object_update_missing(keys, json_object_get(value, table));
    }
    json_decref(list);
    return keys;
}

/* Returns a new object {ID: view} with the views of this type in a state, which lists them under
 * the type's plural. */
static json_t *index_views(const json_t *state, const char *type)
{
    json_t *plural = json_sprintf("%ss", type);
    json_t *index = json_object();
    json_t *view = NULL;
    size_t i = 0;
    const json_t *list = json_object_get(state, json_string_value(plural));

    json_array_foreach (list, i, view) {
        json_object_set(index, yk_text_of(view, "id"), view);
    }
    json_decref(plural);
    return index;
}

/* Compares the records that the account has begun or ceased to see. With a `state` it compares all,
 * and reuses the state's views. */
static void review(struct copy copy, const json_t *state, enum comparison comparison)
{
    json_t *keys = all_keys(copy.rights->control, copy.table);
    json_t *indexes = json_object();
    json_t *value = NULL;
    const char *key = NULL;

    json_object_foreach (keys, key, value) {
        const char *type = check_visibility(copy, key);

        if (type == NULL || (state == NULL && json_object_get(copy.sent, key) != NULL)) {
            continue;
        }
        if (json_object_get(indexes, type) == NULL) {
            json_object_set_new(indexes, type, index_views(state, type));
        }
        value = json_object_get(json_object_get(indexes, type), key);
        if (value != NULL) {
            offer(copy, key, type, json_incref(value), comparison);
        } else {
            compare(copy, key, comparison);
        }
    }
    json_decref(indexes);
    json_decref(keys);
}

static void count_streams(json_t *audience, int more)
{
    json_object_set_new(audience, "streams",
                        json_integer(yk_integer_of(audience, "streams") + more));
}

/* The account's other streams are first brought up to the state. Otherwise a value that changed
 * back before the next sweep would never be sent to the state's reader. */
json_t *yk_events_watch(struct yk_call *call, json_t *state)
{
    struct yk_control *control = call->control;
    struct yk_events *events = control->events;

    if (json_object_size(events->audiences) == 0) {
        json_decref(events->sweep.keys);
        json_object_clear(events->surge.backlog);
        events->sweep = (struct sweep){0};
        events->revision = control->revision;
        events->due = control->now + IDLE_MIN;
        events->clocks_due = control->now + CLOCKS_INTERVAL;
    }

    json_t *audience = yk_object_in(events->audiences, call->rights.account);
    bool is_first = yk_integer_of(audience, "streams") == 0;

    for (const struct yk_record_type *type = next_shown(NULL); type != NULL;
         type = next_shown(type)) {
        review(copy_of(&call->rights, audience, type->table), state,
               is_first ? COMPARE_NOTHING : COMPARE_FACTS);
    }
    count_streams(audience, 1);
    return json_string(call->rights.account);
}

void yk_get_events(struct yk_call *call)
{
    json_t *account = yk_events_watch(call, NULL);
    struct yk_control_effect *effect =
        yk_control_emit(call->control, YK_CONTROL_STREAM, json_string(call->digest));

    effect->account = account;
    effect->ticket = call->ticket;
    call->ticket = 0;
}

void yk_events_unwatch(struct yk_control *control, const char *account)
{
    json_t *audience = json_object_get(control->events->audiences, account);

    count_streams(audience, -1);
    if (yk_integer_of(audience, "streams") == 0) {
        json_object_del(control->events->audiences, account);
    }
}

/* ---- the changes of one step */

static bool changes_rights(const json_t *changed)
{
    for (const struct yk_record_type *type = yk_record_types; type->table != NULL; type++) {
        if (type->changes_rights && json_object_get(changed, type->table) != NULL) {
            return true;
        }
    }
    return false;
}

/* A large switch changes each screen three times within moments. Rendering all that at once would
 * block other calls, and overrun the feeds, whose readers would then fetch the whole state. A step
 * with a log entry begins a new burst, so that a small request does not wait for the backlog. */
static void defer_surge(struct yk_control *control)
{
    struct surge *surge = &control->events->surge;
    json_t *devices = json_object_get(control->changed, "devices");
    json_t *value = NULL;
    const char *key = NULL;
    void *next = NULL;

    if (json_array_size(control->new_rows) > 0 ||
        (control->now >= surge->burst_end && json_object_size(surge->backlog) == 0)) {
        surge->burst_end = control->now + BURST_TIME;
        surge->burst_views = 0;
    }
    if (json_object_size(devices) > BURST_VIEWS) {
        surge->burst_views = BURST_VIEWS; /* most of them have to wait anyway */
    }
    json_object_foreach_safe (devices, next, key, value) {
        if (surge->burst_views < BURST_VIEWS) {
            surge->burst_views += json_object_size(control->events->audiences);
        } else {
            surge->deferred++;
            json_object_set(surge->backlog, key, json_true());
            json_object_del(devices, key);
        }
    }
}

static void send_changes(const struct yk_rights *rights, json_t *audience, uint64_t rendered_max)
{
    const struct yk_control *control = rights->control;
    bool has_new_rights = changes_rights(control->changed);
    /* A client may wait for the event of its edit, even if that has changed nothing. */
    enum comparison comparison =
        json_array_size(control->new_rows) > 0 ? SEND_ANYWAY : COMPARE_FACTS;
    json_t *value = NULL;
    const char *key = NULL;
    size_t i = 0;

    for (const struct yk_record_type *type = next_shown(NULL); type != NULL;
         type = next_shown(type)) {
        struct copy copy = copy_of(rights, audience, type->table);

        json_object_foreach (json_object_get(control->changed, type->table), key, value) {
            if (control->events->rendered < rendered_max) {
                compare(copy, key, comparison);
            }
        }
        if (has_new_rights) {
            review(copy, NULL, COMPARE_FACTS);
        }
    }
    json_array_foreach (control->new_rows, i, value) {
        json_t *row = yk_view_row(rights, value);

        if (row != NULL) {
            send_change(rights, "switch", row);
        }
    }
}

void yk_events_send(struct yk_control *control)
{
    struct yk_events *events = control->events;
    uint64_t rendered_max = events->rendered + STEP_VIEWS_MAX;
    json_t *value = NULL;
    const char *key = NULL;

    if (events->sweep.type == NULL && events->revision != control->revision) {
        yk_time soon = control->now + SWEEP_DELAY;

        events->due = yk_earlier(events->due, soon > events->rested_at ? soon : events->rested_at);
    }
    if (json_object_size(control->changed) == 0 && json_array_size(control->new_rows) == 0) {
        return;
    }
    json_object_foreach (json_object_get(control->changed, "sessions"), key, value) {
        if (yk_record(control, "sessions", key) == NULL) {
            yk_control_emit(control, YK_CONTROL_SIGNED_OUT, json_string(key));
        }
    }
    defer_surge(control);
    control->may_reuse_spares = true;
    json_object_foreach (events->audiences, key, value) {
        struct yk_rights rights = yk_rights_of(control, key);

        if (rights.rank != YK_RANK_NONE) {
            send_changes(&rights, value, rendered_max);
        } else {
            yk_control_emit(control, YK_CONTROL_EVENT, NULL)->account = json_string(key);
        }
    }
    control->may_reuse_spares = false;
    json_object_clear(control->changed);
    json_array_clear(control->new_rows);
}

/* ---- the sweep */

static void enter_next_table(struct yk_control *control)
{
    struct sweep *sweep = &control->events->sweep;

    json_decref(sweep->keys);
    sweep->type = next_shown(sweep->type);
    sweep->keys = sweep->type != NULL ? all_keys(control, sweep->type->table) : NULL;
}

static void begin_sweep(struct yk_control *control)
{
    struct yk_events *events = control->events;

    events->revision = control->revision;
    events->sweep = (struct sweep){.comparison = COMPARE_FACTS};
    if (control->now >= events->clocks_due) {
        events->sweep.comparison = COMPARE_ALL;
        events->clocks_due = control->now + CLOCKS_INTERVAL;
    }
    yk_spares_update(control);
    enter_next_table(control);
}

/* Compares the first of `keys` for all accounts, and removes it. False: there is none. */
static bool compare_next(struct yk_control *control, const char *table, json_t *keys,
                         enum comparison comparison)
{
    const char *key = json_object_iter_key(json_object_iter(keys));
    const char *account = NULL;
    json_t *audience = NULL;

    if (key == NULL) {
        return false;
    }
    json_object_foreach (control->events->audiences, account, audience) {
        struct yk_rights rights = yk_rights_of(control, account);

        if (rights.rank != YK_RANK_NONE) {
            compare(copy_of(&rights, audience, table), key, comparison);
        }
    }
    json_object_del(keys, key);
    return true;
}

static void send_backlog_slice(struct yk_control *control)
{
    struct yk_events *events = control->events;
    uint64_t end = events->rendered + SLICE_VIEWS;

    control->may_reuse_spares = true;
    while (events->rendered < end && json_object_size(events->surge.backlog) > 0) {
        compare_next(control, "devices", events->surge.backlog, COMPARE_FACTS);
    }
    control->may_reuse_spares = false;
    events->surge.sliced_at = control->now;
    events->surge.deferred = 0;
}

/* The pauses grow with the work, which bounds the share of CPU time on a site of any size. */
static void rest(struct yk_events *events, yk_time now)
{
    yk_time busy = events->sweep.views * REST_PER_VIEW;
    yk_time idle = events->sweep.views * IDLE_PER_VIEW;

    events->rested_at = now + (busy > REST_MIN ? busy : REST_MIN);
    events->due = now + yk_earlier(idle > IDLE_MIN ? idle : IDLE_MIN, IDLE_MAX);
}

void yk_events_sweep(struct yk_control *control)
{
    struct yk_events *events = control->events;
    uint64_t before = events->rendered;

    if (control->now < yk_events_deadline(events)) {
        return;
    }
    if (json_object_size(events->surge.backlog) > 0) {
        send_backlog_slice(control);
        return;
    }
    if (events->sweep.type == NULL) {
        begin_sweep(control);
    }
    control->may_reuse_spares = true;
    while (events->sweep.type != NULL && events->rendered < before + SLICE_VIEWS) {
        if (!compare_next(control, events->sweep.type->table, events->sweep.keys,
                          events->sweep.comparison)) {
            enter_next_table(control);
        }
    }
    control->may_reuse_spares = false;
    events->sweep.views += events->rendered - before;
    events->due = control->now + SLICE_PAUSE;
    if (events->sweep.type == NULL) {
        rest(events, control->now);
    }
}

yk_time yk_events_deadline(const struct yk_events *events)
{
    const struct surge *surge = &events->surge;

    if (json_object_size(events->audiences) == 0) {
        return YK_TIME_NEVER;
    }
    return json_object_size(surge->backlog) == 0
               ? events->due
               : surge->sliced_at + (surge->deferred < SLICE_VIEWS ? SLICE_PAUSE : SURGE_PAUSE);
}
