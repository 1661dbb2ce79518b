#include "control/core/model/state.h"

#include <stdio.h>

#include "control/core/model/record_types.h"

#define UNSAVED_ROWS_MAX 1000 /* while the store fails; the oldest are lost */

struct yk_control_effect *yk_control_emit(struct yk_control *control,
                                          enum yk_control_effect_kind kind, json_t *json)
{
    struct yk_control_effect *effect = yk_allocate(sizeof *effect);

    effect->kind = kind;
    effect->json = json;
    *control->effects_end = effect;
    control->effects_end = &effect->next;
    return effect;
}

void yk_control_send(struct yk_control *control, struct yk_frame *frame)
{
    const struct yk_site *site = &control->observer.site;
    uint8_t bytes[YK_FRAME_MAX];
    size_t size;

    frame->origin = site->self;
    frame->seq = ++control->seq;
    frame->ts_ms = yk_control_wall_ms(control);
    size = yk_frame_encode(frame, site->receiver.auth, bytes);
    yk_control_emit(control, YK_CONTROL_SEND, json_stringn_nocheck((const char *)bytes, size));
}

bool yk_control_note_quietly(struct yk_control *control, const char *word, const char *text)
{
    bool is_new = text[0] != 0 && !yk_text_is(yk_text_of(control->notes, word), text);

    if (text[0] == 0) {
        control->revision += json_object_del(control->notes, word) == 0;
    } else if (is_new) {
        control->revision++;
        json_object_set_new(control->notes, word, yk_text_value(text));
    }
    return is_new;
}

void yk_control_note(struct yk_control *control, const char *word, const char *text)
{
    if (yk_control_note_quietly(control, word, text)) {
        yk_control_emit(control, YK_CONTROL_NOTE, yk_text_value(text));
    }
}

void yk_control_wake_at(struct yk_control *control, yk_time at)
{
    if (at > control->now && at < control->due) {
        control->due = at;
    }
}

bool yk_control_is_due(struct yk_control *control, yk_time at)
{
    yk_control_wake_at(control, at);
    return at <= control->now;
}

json_int_t yk_control_wall_ms(const struct yk_control *control)
{
    return (json_int_t)(yk_wall_at(&control->observer.site.receiver.wall, control->now) / YK_MS);
}

json_int_t yk_control_next_request(struct yk_control *control)
{
    json_int_t wall_ms = yk_control_wall_ms(control);

    control->last_request = wall_ms > control->last_request ? wall_ms : control->last_request + 1;
    return control->last_request;
}

const char *yk_request_key(char out[24], json_int_t request)
{
    snprintf(out, 24, "%016" JSON_INTEGER_FORMAT, request); /* keys sort as the numbers do */
    return out;
}

/* ---- records */

bool yk_control_is_large(const struct yk_control *control)
{
    size_t records = json_object_size(yk_records(control, "rooms")) +
                     json_object_size(yk_records(control, "salvos")) +
                     json_object_size(yk_records(control, "schedules"));

    return control->large_site > 0 && !control->is_copy &&
           control->devices.count * records >= control->large_site;
}

json_t *yk_records(const struct yk_control *control, const char *table)
{
    return yk_object_in(control->records, table);
}

json_t *yk_record(const struct yk_control *control, const char *table, const char *key)
{
    json_t *record = json_object_get(yk_records(control, table), key);
    const json_t *until = json_object_get(record, "until_ms");

    return until == NULL || json_integer_value(until) > yk_control_wall_ms(control) ? record : NULL;
}

json_t *yk_record_limit(struct yk_control *control, json_t *record, json_int_t for_ms)
{
    json_object_set_new(record, "for_ms", json_integer(for_ms));
    json_object_set_new(record, "until_ms", json_integer(yk_control_wall_ms(control) + for_ms));
    return record;
}

void yk_save_soon(struct yk_control *control)
{
    if (control->save_at == YK_TIME_NEVER) {
        control->save_at = control->now + YK_SAVE_DELAY;
    }
}

void yk_record_save(struct yk_control *control, const char *table, const char *key)
{
    const struct yk_record_type *type = yk_record_type_of(table);

    json_object_set(yk_object_in(control->unsaved, table), key, json_true());
    yk_save_soon(control);
    control->revision++;
    if (type->visibility != YK_VISIBLE_NEVER || type->is_part_of_device) {
        yk_record_show(control, table, key);
    }
}

void yk_record_show(struct yk_control *control, const char *table, const char *key)
{
    control->revision++;
    json_object_set(yk_object_in(control->changed, table), key, json_true());
    if (yk_record_type_of(table)->is_part_of_device) {
        yk_record_show(control, "devices", key);
    }
}

void yk_record_drop(struct yk_control *control, const char *table, const char *key)
{
    yk_record_save(control, table, key);
    yk_record_show(control, table, key);
    json_object_del(yk_records(control, table), key); /* last: `key` may be the table's own */
}

bool yk_record_is_over(struct yk_control *control, const json_t *record)
{
    json_int_t left_ms = yk_integer_of(record, "until_ms") - yk_control_wall_ms(control);
    bool is_held =
        yk_flag_of(record, "held") && !yk_clock_is_confirmed(&control->clocks, control->now);

    return !yk_flag_of(record, "lasts") && !is_held &&
           (left_ms <= 0 || yk_control_is_due(control, control->now + (yk_time)left_ms * YK_MS));
}

void yk_records_expire(struct yk_control *control)
{
    for (const struct yk_record_type *type = yk_record_types; type->table != NULL; type++) {
        json_t *records =
            type->expires && !type->awaits_end ? yk_records(control, type->table) : NULL;
        json_t *record;
        const char *key;
        void *next;

        json_object_foreach_safe (records, next, key, record) {
            if (yk_record_is_over(control, record)) {
                yk_record_drop(control, type->table, key);
            }
        }
    }
}

void yk_records_hold(struct yk_control *control, json_t *records)
{
    for (const struct yk_record_type *type = yk_record_types; type->table != NULL; type++) {
        const char *key;
        json_t *record;

        json_object_foreach (type->expires ? json_object_get(records, type->table) : NULL, key,
                             record) {
            if (!yk_flag_of(record, "lasts") &&
                yk_integer_of(record, "until_ms") <= yk_control_wall_ms(control)) {
                json_object_set(record, "held", json_true());
            }
        }
    }
}

void yk_records_shift(struct yk_control *control, json_t *records, json_int_t step_ms)
{
    for (const struct yk_record_type *type = yk_record_types; type->table != NULL; type++) {
        const char *key;
        json_t *record;

        if (!type->expires) {
            continue;
        }
        json_object_foreach (json_object_get(records, type->table), key, record) {
            /* The end of a held record was set by another clock than the one that was stepped. */
            json_int_t until_ms =
                yk_integer_of(record, "until_ms") + (yk_flag_of(record, "held") ? 0 : step_ms);
            json_int_t latest_ms = yk_control_wall_ms(control) + yk_integer_of(record, "for_ms");

            if (yk_flag_of(record, "lasts")) {
                continue;
            }
            json_object_set_new(record, "until_ms",
                                json_integer(until_ms < latest_ms ? until_ms : latest_ms));
            if (until_ms > yk_control_wall_ms(control)) {
                json_object_del(record, "held");
            }
            if (step_ms != 0) {
                yk_record_save(control, type->table, key);
            }
        }
    }
}

/* Problems give way to switches. */
static const char *row_to_lose(json_t *rows)
{
    const char *key;
    json_t *row;

    json_object_foreach (rows, key, row) {
        if (json_object_get(row, "problem") != NULL) {
            return key;
        }
    }
    return json_object_iter_key(json_object_iter(rows));
}

void yk_control_log(struct yk_control *control, json_t *row)
{
    json_object_set(control->rows, YK_KEY_OF(yk_integer_of(row, "request")), row);
    while (json_object_size(control->rows) > UNSAVED_ROWS_MAX) {
        json_object_del(control->rows, row_to_lose(control->rows));
        yk_control_note(control, "log",
                        "some log entries were lost while the database was unavailable");
    }
    yk_save_soon(control);
}
