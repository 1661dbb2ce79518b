#include "control/core/switching/switch.h"

#include <stdlib.h>

#include "control/core/model/box_nodes.h"
#include "control/core/model/holds.h"
#include "control/core/model/networks.h"
#include "control/core/model/wall_record.h"
#include "control/core/switching/switch_results.h"
#include "control/core/switching/takeover.h"
#include "core/site/resend.h"
#include "core/wire/times.h"
#include "diagnosis/decoding.h"
#include "diagnosis/location.h"
#include "diagnosis/setting_fault.h"

#define SWITCHES_MAX 256           /* beyond these, the oldest one's row is no longer updated */
#define REPORT_DELAY (100 * YK_MS) /* so that sixty screens make one change of a row */
#define REPORT_LINES 128 /* a row is written whole, so each this many lines add the delay again */
#define ANSWER_TIME (YK_MS / 8) /* that each line adds to the wait for all acknowledgments */
#define TIMEOUT_DEFAULT (5 * YK_SECOND)
#define UNDO_A_PANEL_MAX 20
#define UNDO_MAX 2000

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
        YK_EACH_SETTING (key, screen != NULL && line->set != NULL ? line->set->keys : 0) {
            if (screen->setting_state.watched[key] == line) {
                screen->setting_state.watched[key] = NULL;
            }
            if (screen->setting_state.lines[key] == line) {
                screen->setting_state.lines[key] = NULL;
            }
        }
        next = line->next;
        json_decref(line->set != NULL ? line->set->screens : NULL);
        free(line->set);
        json_decref(line->more);
        json_decref(line->warnings);
        free(line);
    }
    json_decref(request->followers);
    json_decref(request->spared);
    json_decref(request->left_out);
    json_decref(request->row);
    free(request);
}

/* ---- lines */

static size_t bucket_of(const struct yk_device *screen)
{
    return (size_t)(yk_checksum(0, yk_slice_of(yk_device_id(screen))) / 2 % YK_SWITCH_BUCKETS);
}

static struct yk_switch_line *find(const struct yk_switch *request, const struct yk_device *screen,
                                   bool has_settings)
{
    struct yk_switch_line *line = request->buckets[bucket_of(screen)];

    while (line != NULL && ((line->set != NULL) != has_settings ||
                            !yk_id_equal(&line->screen, &screen->entry.id))) {
        line = line->next_in_bucket;
    }
    return line;
}

/* It owns `set`. */
static struct yk_switch_line *add(struct yk_switch *request, const struct yk_device *screen,
                                  struct yk_id source, struct yk_line_settings *set)
{
    struct yk_switch_line *line = yk_allocate(sizeof *line);

    line->of = request;
    line->wanted.source = source;
    line->set = set;
    line->send_at = YK_TIME_NEVER;
    if (screen != NULL) {
        line->screen = screen->entry.id;
        yk_switch_note_before(line, screen);
    }
    if (screen != NULL && find(request, screen, set != NULL) == NULL) {
        line->next_in_bucket = request->buckets[bucket_of(screen)];
        request->buckets[bucket_of(screen)] = line;
    }
    *request->lines_end = line;
    request->lines_end = &line->next;
    request->open++;
    return line;
}

void yk_switch_note_before(struct yk_switch_line *line, const struct yk_device *screen)
{
    line->before = screen->position.source;
    line->before_tile = line->set == NULL ? screen->position.tile : (struct yk_tile){0};
    line->is_before_unknown =
        line->set == NULL &&
        yk_is_foreign_route(line->of->control, screen, &screen->position, &line->wanted.source);
}

struct yk_switch_line *yk_switch_add(struct yk_switch *request, const struct yk_device *screen,
                                     struct yk_id source)
{
    return add(request, screen, source, NULL);
}

struct yk_switch_line *yk_switch_find(const struct yk_switch *request,
                                      const struct yk_device *screen)
{
    return find(request, screen, false);
}

struct yk_switch_line *yk_switch_add_settings(struct yk_switch *request,
                                              const struct yk_device *screen)
{
    return add(request, screen, screen->position.source,
               yk_allocate(sizeof(struct yk_line_settings)));
}

struct yk_switch_line *yk_switch_find_settings(const struct yk_switch *request,
                                               const struct yk_device *screen)
{
    return find(request, screen, true);
}

struct yk_switch_line *yk_switch_split(struct yk_switch_line *line, yk_setting_set keys)
{
    struct yk_switch_line *part = line;

    if (keys != line->set->keys) {
        part =
            yk_switch_add_settings(line->of, yk_device_find(line->of->control, line->screen.text));
        yk_settings_copy(&part->set->values, &line->set->values, keys);
        part->set->keys = keys;
        part->set->named = line->set->named;
        line->set->keys &= (yk_setting_set)~keys;
    }
    part->set->has_earlier = false;
    return part;
}

yk_time yk_switch_first_pause(const struct yk_switch *request)
{
    yk_time pause = yk_earlier(request->open * ANSWER_TIME, YK_RESEND_MAX);

    return pause > YK_RESEND_MIN ? pause : YK_RESEND_MIN;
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

void yk_switch_decide(struct yk_switch_line *line, enum yk_result result, const char *reason,
                      json_t *text)
{
    struct yk_switch *request = line->of;
    struct yk_trouble clock = {};

    if ((result == YK_RESULT_UNANSWERED || result == YK_RESULT_WAITING) &&
        yk_clock_explain(request->control, &line->screen, &clock)) {
        json_decref(text);
        text = json_string(clock.text);
    }
    if (line->is_awaited) {
        yk_control_is_due(request->control, request->control->now + 1);
    }
    request->open -= line->result == YK_RESULT_OPEN;
    line->result = result;
    line->reason = reason;
    line->decided_at = request->control->now;
    json_decref(line->more);
    line->more = text != NULL ? json_pack("{s:o}", "text", text) : NULL;
    json_decref(line->warnings);
    line->warnings = NULL;
    yk_switch_changed(request);
}

void yk_switch_changed(struct yk_switch *request)
{
    if (request->report_at == YK_TIME_NEVER) {
        yk_time lines = 0;

        for (const struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
            lines++;
        }
        request->report_at = request->control->now + (1 + lines / REPORT_LINES) * REPORT_DELAY;
    }
}

void yk_switch_revised(struct yk_switch *request)
{
    request->is_revised = request->is_answered;
    request->control->has_revised_switch |= request->is_revised;
    yk_switch_changed(request);
}

json_t *yk_lock_view(const struct yk_control *control, const json_t *lock)
{
    json_int_t until_ms = yk_integer_of(lock, "until_ms");

    return json_pack("{s:s?, s:s?, s:f, s:I, s:o*}", "by", yk_text_of(lock, "by"), "reason",
                     yk_text_of(lock, "reason"), "until", (double)until_ms / 1000, "left_ms",
                     until_ms - yk_control_wall_ms(control), "takeover",
                     json_object_get(lock, "takeover") != nullptr ? json_true() : nullptr);
}

json_t *yk_lock_text(const struct yk_control *control, const json_t *lock)
{
    json_int_t left_ms = yk_integer_of(lock, "until_ms") - yk_control_wall_ms(control);
    const char *reason = yk_text_of(lock, "reason");

    if (json_object_get(lock, "takeover") != nullptr) {
        return json_sprintf("locked by the takeover %s", yk_text_of(lock, "by"));
    }
    return json_sprintf("locked by %s for another %d min%s%s", yk_text_of(lock, "by"),
                        (int)((left_ms + YK_MINUTE_MS - 1) / YK_MINUTE_MS),
                        reason != NULL ? ": " : "", reason != NULL ? reason : "");
}

static struct yk_objection refusal(const char *reason, json_t *text)
{
    return (struct yk_objection){YK_RESULT_REFUSED, reason, text};
}

static struct yk_decoding_end decoding_of(const struct yk_device *device)
{
    return (struct yk_decoding_end){device->formats, &device->traits.system, yk_device_id(device)};
}

struct yk_objection yk_source_objection(const struct yk_rights *rights,
                                        const struct yk_device *screen, const struct yk_id *id)
{
    const struct yk_device *source = yk_device_find(rights->control, id->text);
    struct yk_misfit misfit;
    json_t *unreached;

    if (id->size == 0) {
        return (struct yk_objection){.text = NULL};
    }
    if (!yk_is_offered(rights, screen, source)) {
        return (struct yk_objection){YK_RESULT_FORBIDDEN, NULL,
                                     json_sprintf("%s is not available in this room", id->text)};
    }
    if (source == NULL || source->role != YK_ROLE_PRODUCER) {
        return refusal("unknown", json_sprintf("source %s does not exist", id->text));
    }
    if (yk_box_lacks_tv(rights->control, yk_device_id(screen))) {
        return refusal(YK_CANNOT_DECODE, json_string("is a box without a TV; choose a screen"));
    }
    if (source->kind != screen->kind) {
        return refusal("kind-mismatch", json_sprintf("requires a source of kind %s, but %s is %s",
                                                     yk_kind_name(screen->kind), id->text,
                                                     yk_kind_name(source->kind)));
    }
    unreached = yk_network_refusal(rights->control, screen, source);
    if (unreached != NULL) {
        return refusal(YK_OTHER_NETWORK, unreached);
    }
    misfit = yk_decoding_misfit(decoding_of(screen), decoding_of(source));
    if (misfit.remedy[0] != '\0') {
        return refusal(YK_CANNOT_DECODE,
                       json_sprintf("cannot show %s: %s; %s", yk_device_name(source), misfit.cause,
                                    misfit.remedy));
    }
    return refusal(YK_CANNOT_DECODE,
                   misfit.cause != NULL
                       ? json_sprintf("cannot show %s: %s", yk_device_name(source), misfit.cause)
                       : NULL);
}

static struct yk_objection pairing_objection(const struct yk_switch_line *line,
                                             const struct yk_rights *rights,
                                             const struct yk_device *screen)
{
    struct yk_objection objection;
    const char *misfit;

    if (yk_is_foreign_route(rights->control, screen, &line->wanted, &screen->position.source)) {
        return refusal(
            "no-previous",
            json_string(
                "not changed, because its earlier channel was not set by yoke; choose a source"));
    }
    objection = yk_source_objection(rights, screen, &line->wanted.source);
    /* A screen keeps a source that its room no longer offers, also through a takeover. */
    if (objection.result == YK_RESULT_FORBIDDEN && line->of->takeover == YK_TAKEOVER_END) {
        json_decref(objection.text);
        objection = (struct yk_objection){};
    }
    misfit = yk_tile_is_set(line->wanted.tile) ? yk_wall_misfit(rights->control, screen) : NULL;
    if (objection.text == NULL && misfit != NULL) {
        return refusal(yk_error_name(YK_ERROR_WALL), json_string(misfit));
    }
    return objection;
}

static json_int_t spared_of(const struct yk_switch_line *line)
{
    return line->is_follower ? 0 : yk_integer_of(line->of->spared, line->screen.text);
}

static bool is_spared(const struct yk_switch_line *line)
{
    json_int_t wanted = line->set != NULL ? line->set->keys : YK_SPARED_SOURCE;

    return spared_of(line) != 0 && (wanted & ~spared_of(line)) == 0;
}

static void spare(struct yk_switch_line *line)
{
    yk_switch_decide(line, YK_RESULT_SUPERSEDED, NULL,
                     json_string("changed since the scheduled time"));
}

void yk_switch_spare_settings(struct yk_switch *request)
{
    for (struct yk_switch_line *line = request->lines; line != NULL; line = line->next) {
        if (line->set != NULL && line->result == YK_RESULT_OPEN &&
            (line->set->keys & spared_of(line)) != 0) {
            spare(yk_switch_split(line, (yk_setting_set)(line->set->keys & spared_of(line))));
        }
    }
}

bool yk_switch_takes_over(const struct yk_switch *request, const struct yk_device *screen)
{
    if (request == nullptr || screen->kind != YK_KIND_HDMI) {
        return false;
    }
    if (request->takeover == YK_TAKEOVER_START) {
        return yk_switch_find(request, screen) != nullptr ||
               yk_switch_find_settings(request, screen) != nullptr;
    }
    return request->takeover == YK_TAKEOVER_END &&
           yk_flag_of(request->left_out, yk_device_id(screen));
}

const json_t *yk_switch_lock(const struct yk_switch_line *line, const struct yk_device *screen)
{
    const struct yk_switch *request = line->of;

    if (request->passes_locks) {
        return line->is_follower ? yk_hold_on(request->control, yk_device_id(screen)) : nullptr;
    }
    if (!line->is_follower && yk_switch_takes_over(request, screen)) {
        return nullptr;
    }
    return yk_lock_against(request->control, screen, request->row);
}

bool yk_switch_admit(struct yk_switch_line *line, const struct yk_rights *rights)
{
    const struct yk_control *control = rights->control;
    const struct yk_device *screen = yk_device_find(control, line->screen.text);
    const json_t *lock = yk_switch_lock(line, screen);
    struct yk_objection objection = line->set == NULL ? pairing_objection(line, rights, screen)
                                                      : (struct yk_objection){.text = NULL};
    bool is_admitted = false;

    if (rights->rank < YK_RANK_STAFF || !yk_sees_device(rights, screen)) {
        line->before = line->wanted.source =
            yk_id_from(NULL); /* nor may the account learn what it showed */
        line->before_tile = line->wanted.tile = (struct yk_tile){0};
        yk_switch_decide(line, YK_RESULT_FORBIDDEN, NULL,
                         json_sprintf("%s is not allowed to switch this screen", rights->account));
    } else if (lock != NULL && objection.result != YK_RESULT_FORBIDDEN) {
        yk_switch_decide(line, YK_RESULT_LOCKED, NULL, yk_lock_text(control, lock));
        json_object_update_new(line->more, yk_lock_view(control, lock));
    } else if (is_spared(line)) {
        spare(line);
    } else if (objection.text != NULL) {
        yk_switch_decide(line, objection.result, objection.reason, json_incref(objection.text));
    } else {
        is_admitted = true;
    }
    json_decref(objection.text);
    return is_admitted;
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

json_t *yk_switch_undo_record(const struct yk_switch *request)
{
    return request->is_undoable ? yk_record(request->control, "undo", YK_KEY_OF(request->request))
                                : NULL;
}

void yk_switch_keep_undo(const struct yk_switch_line *line, const char *member, json_t *way_back)
{
    struct yk_control *control = line->of->control;
    const char *key = YK_KEY_OF(line->of->request);
    json_t *record = yk_switch_undo_record(line->of);

    if (line->of->takeover == YK_TAKEOVER_START) {
        yk_takeover_keep_way_back(line, member, way_back);
        return;
    }
    if (!line->of->is_undoable || (record == NULL && (way_back == NULL || line->is_follower))) {
        json_decref(way_back);
        return;
    }
    record = record != NULL ? record : begin_undo(control, key, line->of->panel);
    yk_record_save(control, "undo", key);
    if (line->of->is_part) {
        json_object_set(record, "is_part", json_true());
    }
    if (way_back != NULL) {
        json_object_set_new(yk_object_in(record, member), line->screen.text, way_back);
    } else if (json_object_del(json_object_get(record, member), line->screen.text) == 0 &&
               json_object_size(json_object_get(record, "lines")) == 0 &&
               json_object_size(json_object_get(record, "settings")) == 0) {
        yk_record_drop(control, "undo", key);
    }
}

void yk_switch_remember(const struct yk_switch_line *line, const struct yk_position *position)
{
    yk_switch_keep_undo(line, line->is_follower ? "followers" : "lines",
                        position != NULL ? json_pack("[s, o, o*]", line->wanted.source.text,
                                                     yk_position_write(position),
                                                     yk_tile_value(line->wanted.tile))
                                         : NULL);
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

static void answer(struct yk_switch *request)
{
    struct yk_call call = {.control = request->control, .ticket = request->ticket};
    json_t *results = yk_switch_answer_results(request);

    count_outcomes(request, results);
    yk_call_answer(
        &call, "switch",
        json_pack("{s:o, s:o, s:b}", "request",
                  request->is_dry ? json_null() : json_integer(request->request), "results",
                  results, "may_undo",
                  yk_switch_next_undo(request->control, request->callers_panel) != NULL));
    request->is_answered = true;
    request->ticket = 0;
}

static bool can_answer(const struct yk_switch *request)
{
    yk_time wait = yk_earlier(request->timeout, YK_APPLYING_WAIT);

    return request->open == 0 &&
           (request->applying == 0 || yk_control_is_due(request->control, request->started + wait));
}

static void publish(struct yk_switch *request)
{
    struct yk_control *control = request->control;
    json_t *row = json_copy(request->row);
    bool is_logged = !request->is_dry && !request->is_continued && !request->is_implied;

    yk_switch_note_warnings(request);
    json_object_set_new(row, "lines", yk_switch_results(request, NULL));
    request->report_at = YK_TIME_NEVER;
    if (!request->is_answered && (can_answer(request) || control->is_stopping)) {
        answer(request);
    }
    if (is_logged) {
        yk_control_log(control, row);
    }
    if (is_logged && request->is_answered) {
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
                             : request->ticket != 0 && can_answer(request);

        if (is_urgent || yk_control_is_due(control, request->report_at)) {
            publish(request);
        }
        if (request->open == 0 && request->ticket == 0 && request->report_at == YK_TIME_NEVER &&
            (request->held == 0 || closed > SWITCHES_MAX)) {
            *at = request->next;
            yk_switch_free(request);
            closed--;
        } else {
            at = &request->next;
        }
    }
}
