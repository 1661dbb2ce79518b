#include "control/core/switch.h"

#include <stdlib.h>

#define SWITCHES_MAX 256           /* beyond these, the oldest one's row is no longer updated */
#define REPORT_DELAY (100 * YK_MS) /* so that sixty screens make one change of a row */
#define TIMEOUT_DEFAULT (5 * YK_SECOND)
#define UNDO_A_PANEL_MAX 20
#define UNDO_MAX 2000

const char *yk_result_name(enum yk_result result)
{
    static const char *const words[] = {
        [YK_RESULT_OPEN] = "unanswered",       [YK_RESULT_SAVED] = "saved",
        [YK_RESULT_ACTIVE] = "active",         [YK_RESULT_PENDING] = "pending",
        [YK_RESULT_ERROR] = "error",           [YK_RESULT_REFUSED] = "refused",
        [YK_RESULT_SUPERSEDED] = "superseded", [YK_RESULT_WAITING] = "waiting",
        [YK_RESULT_UNANSWERED] = "unanswered", [YK_RESULT_LOCKED] = "locked",
        [YK_RESULT_FORBIDDEN] = "forbidden"};

    return words[result];
}

struct yk_switch *yk_switch_new(struct yk_control *control, json_t *who, const char *what)
{
    struct yk_switch *request = yk_allocate(sizeof *request);

    request->control = control;
    request->row = yk_row_new(control, who, what);
    yk_clock_annotate(control, request->row);
    request->request = control->last_request;
    request->account = yk_text_of(request->row, "account");
    request->started = control->now;
    request->timeout = TIMEOUT_DEFAULT;
    request->report_at = control->now + REPORT_DELAY;
    request->lines_end = &request->lines;
    return request;
}

void yk_switch_free(struct yk_switch *request)
{
    for (struct yk_switch_line *line = request->lines, *next; line != NULL; line = next) {
        struct yk_device *screen = yk_device_find(request->control, line->screen.text);

        if (screen != NULL && screen->sent == line) {
            screen->sent = NULL;
        }
        next = line->next;
        json_decref(line->more);
        free(line);
    }
    json_decref(request->followers);
    json_decref(request->spared);
    json_decref(request->row);
    free(request);
}

/* ---- lines */

static size_t bucket_of(const struct yk_device *screen)
{
    return (size_t)(yk_checksum(0, yk_slice_of(yk_device_id(screen))) / 2 % YK_SWITCH_BUCKETS);
}

struct yk_switch_line *yk_switch_add(struct yk_switch *request, const struct yk_device *screen,
                                     struct yk_id source)
{
    struct yk_switch_line *line = yk_allocate(sizeof *line);

    line->of = request;
    line->wanted.source = source;
    line->send_at = YK_TIME_NEVER;
    if (screen != NULL) {
        line->screen = screen->entry.id;
        line->before = screen->position.source;
    }
    if (screen != NULL && yk_switch_find(request, screen) == NULL) {
        line->next_in_bucket = request->buckets[bucket_of(screen)];
        request->buckets[bucket_of(screen)] = line;
    }
    *request->lines_end = line;
    request->lines_end = &line->next;
    request->open++;
    return line;
}

struct yk_switch_line *yk_switch_find(const struct yk_switch *request,
                                      const struct yk_device *screen)
{
    struct yk_switch_line *line = request->buckets[bucket_of(screen)];

    while (line != NULL && !yk_id_equal(&line->screen, &screen->entry.id)) {
        line = line->next_in_bucket;
    }
    return line;
}

void yk_switch_hold(struct yk_switch_line **place, struct yk_switch_line *line)
{
    if (*place != NULL) {
        (*place)->of->held--;
    }
    if (line != NULL) {
        line->of->held++;
    }
    *place = line;
}

/* A switch to a source that does not work is saved, but gives no picture. */
static void add_source_verdict(const struct yk_switch_line *line, json_t *result)
{
    const struct yk_id *id = &line->wanted.source;
    const struct yk_peer *source = yk_peers_find(&line->of->control->observer.site.peers, id);
    struct yk_node_verdict verdict =
        source == NULL && id->size > 0
            ? yk_verdict_make(YK_FAULT_SOURCE_OFFLINE, id, YK_ROLE_PRODUCER)
            : yk_verdict_from_source(source);

    if (line->result >= YK_RESULT_SAVED && line->result <= YK_RESULT_ERROR &&
        verdict.fault != YK_FAULT_NONE) {
        json_object_set_new(result, "verdict", yk_verdict_value(&verdict));
    }
}

void yk_switch_decide(struct yk_switch_line *line, enum yk_result result, const char *reason,
                      json_t *text)
{
    struct yk_switch *request = line->of;
    char cause[YK_REFUSAL_MAX];

    if ((result == YK_RESULT_UNANSWERED || result == YK_RESULT_WAITING) &&
        yk_clock_explain(request->control, &line->screen, cause, sizeof cause)) {
        json_decref(text);
        text = json_string(cause);
    }
    request->open -= line->result == YK_RESULT_OPEN;
    line->result = result;
    line->reason = reason;
    line->decided_at = request->control->now;
    json_decref(line->more);
    line->more = text != NULL ? json_pack("{s:o}", "text", text) : NULL;
    if (result == YK_RESULT_ACTIVE && line->more == NULL) {
        line->more = json_object();
        add_source_verdict(line, line->more);
    }
    yk_switch_changed(request);
}

void yk_switch_changed(struct yk_switch *request)
{
    if (request->report_at == YK_TIME_NEVER) {
        request->report_at = request->control->now + REPORT_DELAY;
    }
}

json_t *yk_lock_view(const struct yk_control *control, const json_t *lock)
{
    json_int_t until_ms = yk_integer_of(lock, "until_ms");

    return json_pack("{s:s?, s:s?, s:f, s:I}", "by", yk_text_of(lock, "by"), "reason",
                     yk_text_of(lock, "reason"), "until", (double)until_ms / 1000, "left_ms",
                     until_ms - yk_control_wall_ms(control));
}

json_t *yk_lock_text(const struct yk_control *control, const json_t *lock)
{
    json_int_t left_ms = yk_integer_of(lock, "until_ms") - yk_control_wall_ms(control);
    const char *reason = yk_text_of(lock, "reason");

    return json_sprintf("locked by %s for another %d min%s%s", yk_text_of(lock, "by"),
                        (int)((left_ms + YK_MINUTE_MS - 1) / YK_MINUTE_MS),
                        reason != NULL ? ": " : "", reason != NULL ? reason : "");
}

bool yk_switch_admit(struct yk_switch_line *line, const struct yk_rights *rights)
{
    const struct yk_control *control = rights->control;
    const struct yk_device *screen = yk_device_find(control, line->screen.text);
    const struct yk_device *source = yk_device_find(control, line->wanted.source.text);
    const json_t *lock =
        line->of->passes_locks ? NULL : yk_lock_against(control, screen, line->of->row);

    if (rights->rank < YK_RANK_STAFF || !yk_sees_device(rights, screen)) {
        line->before = line->wanted.source =
            yk_id_from(NULL); /* nor may the account learn what it showed */
        yk_switch_decide(line, YK_RESULT_FORBIDDEN, NULL,
                         json_sprintf("%s is not allowed to switch this screen", rights->account));
    } else if (!yk_is_offered(rights, screen, source)) {
        yk_switch_decide(line, YK_RESULT_FORBIDDEN, NULL,
                         json_sprintf("%s is not available in this room", yk_device_id(source)));
    } else if (lock != NULL) {
        yk_switch_decide(line, YK_RESULT_LOCKED, NULL, yk_lock_text(control, lock));
        json_object_update_new(line->more, yk_lock_view(control, lock));
    } else if (!line->is_follower && yk_flag_of(line->of->spared, line->screen.text)) {
        yk_switch_decide(line, YK_RESULT_SUPERSEDED, NULL,
                         json_string("changed since the scheduled time"));
    } else if (line->wanted.source.size > 0 &&
               (source == NULL || source->role != YK_ROLE_PRODUCER)) {
        yk_switch_decide(line, YK_RESULT_REFUSED, "unknown",
                         json_sprintf("source %s does not exist", line->wanted.source.text));
    } else if (source != NULL && source->kind != screen->kind) {
        yk_switch_decide(line, YK_RESULT_REFUSED, "kind-mismatch",
                         json_sprintf("requires a source of kind %s, but %s is %s",
                                      yk_kind_name(screen->kind), yk_device_id(source),
                                      yk_kind_name(source->kind)));
    } else {
        return true;
    }
    return false;
}

json_t *yk_switch_results(const struct yk_switch *request, bool has_open)
{
    json_t *results = json_array();

    for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        yk_time end = line->result == YK_RESULT_OPEN ? request->control->now : line->decided_at;
        enum yk_result outcome = line->result == YK_RESULT_OPEN && line->superseded_at != 0
                                     ? YK_RESULT_SUPERSEDED
                                     : line->result;
        json_t *result = json_pack(
            "{s:s, s:o, s:o, s:s, s:s?, s:n, s:I, s:o*}", "screen", line->screen.text, "source",
            yk_text_value(line->wanted.source.text), "before", yk_text_value(line->before.text),
            "outcome", yk_result_name(outcome), "reason", line->reason, "text", "elapsed_ms",
            (json_int_t)((end - request->started) / YK_MS), "follower",
            line->is_follower ? json_true() : NULL);

        json_object_update(result, line->more);
        if (has_open || line->result != YK_RESULT_OPEN) {
            json_array_append(results, result);
        }
        json_decref(result);
    }
    return results;
}

/* ---- undo */

static json_t *begin_undo(struct yk_control *control, const char *key, json_int_t panel)
{
    json_t *records = yk_records(control, "undo"), *record;
    const char *oldest = NULL, *other;
    size_t count = 0;

    json_object_foreach (records, other, record) {
        if (yk_integer_of(record, "panel") == panel && count++ == 0) {
            oldest = other;
        }
    }
    if (count >= UNDO_A_PANEL_MAX) {
        yk_record_drop(control, "undo", oldest);
    } else if (json_object_size(records) >= UNDO_MAX) {
        yk_record_drop(control, "undo", json_object_iter_key(json_object_iter(records)));
    }
    record =
        yk_record_limit(control, json_pack("{s:I, s:{}}", "panel", panel, "lines"), YK_UNDO_MS);
    json_object_set_new(records, key, record);
    return record;
}

const char *yk_switch_next_undo(struct yk_control *control, json_int_t panel)
{
    const char *key, *last = NULL;
    json_t *record;

    json_object_foreach (yk_records(control, "undo"), key, record) {
        if (yk_integer_of(record, "panel") == panel && yk_record(control, "undo", key) != NULL &&
            (last == NULL || strcmp(key, last) > 0)) {
            last = key;
        }
    }
    return last;
}

void yk_switch_remember(const struct yk_switch_line *line, const struct yk_position *position)
{
    struct yk_control *control = line->of->control;
    const char *key = YK_KEY_OF(line->of->request);
    json_t *record = yk_record(control, "undo", key), *lines;

    if (!line->of->is_undoable || (record == NULL && (position == NULL || line->is_follower))) {
        return;
    }
    record = record != NULL ? record : begin_undo(control, key, line->of->panel);
    lines = yk_object_in(record, line->is_follower ? "followers" : "lines");
    yk_record_save(control, "undo", key);
    if (position != NULL) {
        json_object_set_new(
            lines, line->screen.text,
            json_pack("[s, o]", line->wanted.source.text, yk_position_write(position)));
    } else if (json_object_del(lines, line->screen.text) == 0 &&
               json_object_size(json_object_get(record, "lines")) == 0) {
        yk_record_drop(control, "undo", key);
    }
}

/* ---- answer and log */

void yk_switch_keep(struct yk_switch *request)
{
    struct yk_switch **end = &request->control->switches;

    while (*end != NULL) {
        end = &(*end)->next;
    }
    *end = request;
}

static size_t count_switches(const struct yk_control *control, bool are_open)
{
    size_t count = 0;

    for (const struct yk_switch *request = control->switches; request != NULL;
         request = request->next) {
        count += (request->open > 0) == are_open;
    }
    return count;
}

bool yk_switches_are_many(const struct yk_control *control)
{
    return count_switches(control, true) >= SWITCHES_MAX;
}

yk_time yk_switches_next_end(const struct yk_control *control)
{
    yk_time first = YK_TIME_NEVER;

    for (const struct yk_switch *request = control->switches; request != NULL;
         request = request->next) {
        yk_time sent_at = 0;

        for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
            yk_time at = line->sent_at != 0 ? line->sent_at : control->now + YK_SECOND; /* queued */

            sent_at = line->result == YK_RESULT_OPEN && at > sent_at ? at : sent_at;
        }
        if (request->open > 0 && sent_at + request->timeout < first) {
            first = sent_at + request->timeout;
        }
    }
    return first;
}

static void count_outcomes(const struct yk_switch *request, const json_t *results)
{
    json_t *counts = yk_object_in(request->control->outcomes, yk_text_of(request->row, "surface"));

    for (size_t i = 0; !request->is_dry && i < json_array_size(results); i++) {
        const char *outcome = yk_text_of(json_array_get(results, i), "outcome");

        json_object_set_new(counts, outcome, json_integer(yk_integer_of(counts, outcome) + 1));
    }
}

/* The answer is about acknowledgments, however far the first screens have got meanwhile. */
static void answer(struct yk_switch *request)
{
    struct yk_call call = {.control = request->control, .ticket = request->ticket};
    json_t *results = yk_switch_results(request, true);
    size_t i = 0;

    for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next, i++) {
        add_source_verdict(line, json_array_get(results, i));
        if (!request->is_dry && line->result > YK_RESULT_SAVED && line->result <= YK_RESULT_ERROR) {
            json_object_update_new(
                json_array_get(results, i),
                json_pack("{s:s, s:n}", "outcome", yk_result_name(YK_RESULT_SAVED), "text"));
        }
    }
    count_outcomes(request, results);
    yk_call_answer(&call, "switch",
                   json_pack("{s:o, s:o, s:b}", "request",
                             request->is_dry ? json_null() : json_integer(request->request),
                             "results", results, "may_undo",
                             yk_switch_next_undo(request->control, request->panel) != NULL));
    request->is_answered = true;
    request->ticket = 0;
}

static void publish(struct yk_switch *request)
{
    struct yk_control *control = request->control;
    json_t *row = json_copy(request->row);

    json_object_set_new(row, "lines", yk_switch_results(request, true));
    request->report_at = YK_TIME_NEVER;
    if (!request->is_answered && (request->open == 0 || control->is_stopping)) {
        answer(request);
    }
    if (!request->is_dry) {
        yk_control_log(control, row);
    }
    if (!request->is_dry && request->is_answered) {
        json_array_append(control->new_rows, row);
    }
    json_decref(row);
}

void yk_switches_report(struct yk_control *control)
{
    size_t closed = count_switches(control, false);

    for (struct yk_switch **at = &control->switches, *request; (request = *at) != NULL;) {
        bool is_urgent = control->is_stopping
                             ? !request->is_answered || request->report_at != YK_TIME_NEVER
                             : request->ticket != 0 && request->open == 0;

        if (is_urgent || yk_control_is_due(control, request->report_at)) {
            publish(request);
        }
        if (request->open == 0 && request->report_at == YK_TIME_NEVER &&
            (request->held == 0 || closed > SWITCHES_MAX)) {
            *at = request->next;
            yk_switch_free(request);
            closed--;
        } else {
            at = &request->next;
        }
    }
}
