#include "control/core/schedules/history.h"

#include <stdlib.h>

#include "control/core/schedules/scheduler_state.h"

static json_t *past_of(const struct yk_control *control, json_int_t serial)
{
    return json_object_get(yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(serial)), "past");
}

/* Releases up to 0.3.0 stored the count only as the start of the text, "15 of 18". */
static json_t *count_of(json_t *value)
{
    const char *text = yk_text_of(value, "text");
    char *end = NULL;

    if (json_object_get(value, "count") == NULL && text != NULL) {
        json_int_t done = strtoll(text, &end, 10);

        if (end > text && strncmp(end, " of ", 4) == 0) {
            json_object_set_new(
                value, "count",
                json_pack("{s:I, s:I}", "done", done, "total", strtoll(end + 4, NULL, 10)));
        }
    }
    return json_object_get(value, "count");
}

static struct yk_past_run read_run(json_t *value, bool may_be_running)
{
    struct yk_past_run run = {
        .time_ms = (json_int_t)(json_number_value(json_object_get(value, "time")) * 1000),
        .text = yk_text_of(value, "text"),
        .count = count_of(value)};

    for (enum yk_run_result result = YK_RUN_RUNNING; result <= YK_RUN_MISSED; result++) {
        if (yk_text_is(yk_text_of(value, "result"), yk_run_result_name(result))) {
            run.exists = true;
            run.result = result;
        }
    }
    if (run.exists && run.result == YK_RUN_RUNNING && !may_be_running) {
        run.result = YK_RUN_PARTIAL;
        run.text = "the control server stopped before the screens had confirmed";
    }
    return run;
}

yk_local_time yk_history_last_due(const struct yk_control *control, json_int_t serial)
{
    return yk_local_parse(yk_text_of(yk_schedule_last(control, serial), "due_local"));
}

struct yk_past_run yk_history_at(const struct yk_control *control, json_int_t serial,
                                 yk_local_time due)
{
    return due == yk_history_last_due(control, serial)
               ? read_run(yk_schedule_last(control, serial),
                          yk_scheduler_is_running(control, serial))
               : read_run(json_object_get(past_of(control, serial), YK_KEY_OF(due)), false);
}

size_t yk_history_list(const struct yk_control *control, json_int_t serial,
                       yk_local_time dues[YK_HISTORY_RUNS + 1])
{
    json_t *past = past_of(control, serial);
    const char *key = NULL;
    json_t *value = NULL;
    size_t count = 0;

    json_object_foreach (past, key, value) {
        if (count < YK_HISTORY_RUNS) {
            dues[count++] = strtoll(key, NULL, 10);
        }
    }
    dues[count] = yk_history_last_due(control, serial);
    return count + (dues[count] >= 0);
}

bool yk_past_run_has_effect(struct yk_past_run run)
{
    return run.exists && (run.result == YK_RUN_RUNNING || run.result == YK_RUN_OK ||
                          run.result == YK_RUN_PARTIAL);
}

static void add(struct yk_control *control, json_int_t serial, yk_local_time due,
                struct yk_past_run run)
{
    json_t *past = yk_object_in(
        yk_object_in(yk_records(control, YK_SCHEDULE_RUNS), YK_KEY_OF(serial)), "past");
    yk_local_time oldest = yk_schedule_now(control) - (YK_HISTORY_DAYS + 1) * YK_DAY_MINUTES;
    const char *key = NULL;
    json_t *value = NULL;
    void *next = NULL;

    if (due < oldest) {
        return;
    }
    json_object_foreach_safe (past, next, key, value) {
        yk_local_time at = strtoll(key, NULL, 10);

        if (at < oldest || at == due) {
            json_object_del(past, key);
        }
    }
    yk_object_make_room(past, YK_HISTORY_RUNS);
    json_object_set_new(past, YK_KEY_OF(due),
                        json_pack("{s:f, s:s, s:s*, s:O*}", "time", (double)run.time_ms / 1000,
                                  "result", yk_run_result_name(run.result), "text", run.text,
                                  "count", run.count));
}

void yk_history_settle_last(struct yk_control *control, json_int_t serial)
{
    json_t *last = yk_schedule_last(control, serial);
    struct yk_past_run run = read_run(last, false);

    if (run.exists) {
        json_object_update_new(last, json_pack("{s:s, s:s*}", "result",
                                               yk_run_result_name(run.result), "text", run.text));
    }
}

void yk_history_keep_last(struct yk_control *control, json_int_t serial)
{
    struct yk_past_run last = read_run(yk_schedule_last(control, serial), false);

    if (last.exists) {
        add(control, serial, yk_history_last_due(control, serial), last);
    }
}

void yk_history_add_missed(struct yk_control *control, json_int_t serial, yk_local_time due)
{
    add(control, serial, due,
        (struct yk_past_run){.result = YK_RUN_MISSED, .time_ms = yk_control_wall_ms(control)});
}
