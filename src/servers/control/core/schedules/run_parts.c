#include "control/core/schedules/run_parts.h"

#include "control/core/schedules/deferrals.h"
#include "control/core/schedules/lost_screens.h"
#include "control/core/switching/later_runs.h"
#include "control/core/switching/switch_results.h"

static json_t *runs_of(const struct yk_control *control, json_int_t serial)
{
    return json_object_get(yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(serial)), "parts");
}

static bool is_cut_off(json_t *parts)
{
    const char *request = nullptr;
    json_t *results = nullptr;

    json_object_foreach (parts, request, results) {
        if (json_is_null(results)) {
            return true;
        }
    }
    return false;
}

void yk_run_parts_begin(struct yk_control *control, json_int_t serial, const struct yk_due_run *run,
                        json_int_t request)
{
    json_t *progress = yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(serial)), *parts = nullptr;
    const char *due = nullptr;
    void *next = nullptr;

    json_object_foreach_safe (runs_of(control, serial), next, due, parts) {
        if (yk_deferrals_at(control, serial, yk_deferrals_due(due)) == nullptr ||
            is_cut_off(parts)) {
            json_object_del(runs_of(control, serial), due);
        }
    }
    if (run->delay_ms == 0 && yk_deferrals_at(control, serial, run->due) != nullptr) {
        yk_object_in(yk_object_in(progress, "parts"), YK_KEY_OF(run->due));
    }
    json_object_set(json_object_get(runs_of(control, serial), YK_KEY_OF(run->due)),
                    YK_KEY_OF(request), json_null());
}

void yk_run_parts_forget(struct yk_control *control, json_int_t serial, yk_local_time due)
{
    json_object_del(runs_of(control, serial), YK_KEY_OF(due));
}

yk_local_time yk_run_parts_due(const struct yk_control *control, json_int_t serial,
                               json_int_t request)
{
    const char *due = nullptr;
    json_t *parts = nullptr;

    json_object_foreach (runs_of(control, serial), due, parts) {
        if (json_object_get(parts, YK_KEY_OF(request)) != nullptr) {
            return yk_deferrals_due(due);
        }
    }
    return YK_LOCAL_NEVER;
}

/* Since the result, its screen may have been skipped or replaced, or have left the preset. */
static void append(json_t *whole, json_t *result, const json_t *deferred)
{
    const char *screen = yk_text_of(result, "screen");
    struct yk_deferral deferral = yk_deferral_read(json_object_get(deferred, screen));

    if (!yk_flag_of(result, "waits") ||
        (yk_deferral_is_waiting(&deferral) && !deferral.is_skipped)) {
        json_array_append(whole, result);
    } else if (deferral.is_skipped) {
        json_array_append_new(whole, json_pack("{s:s, s:s, s:s, s:O*}", "screen", screen, "outcome",
                                               yk_result_name(YK_RESULT_SKIPPED), "reason",
                                               YK_DEFERRED, "set", json_object_get(result, "set")));
    }
}

json_t *yk_run_parts_add(struct yk_control *control, json_int_t serial, const json_t *answer)
{
    json_int_t request = yk_integer_of(answer, "request");
    yk_local_time due = yk_run_parts_due(control, serial, request);
    json_t *parts = json_object_get(runs_of(control, serial), YK_KEY_OF(due));

    if (parts == nullptr) {
        return json_incref(json_object_get(answer, "results"));
    }

    const json_t *deferred = yk_deferrals_at(control, serial, due);
    json_t *own = json_deep_copy(json_object_get(answer, "results"));
    json_t *newest = json_object(), *whole = json_array(), *results = nullptr, *result = nullptr;
    const char *key = nullptr;
    size_t i = 0;

    json_array_foreach (own, i, result) {
        struct yk_deferral deferral =
            yk_deferral_read(json_object_get(deferred, yk_text_of(result, "screen")));

        json_object_set(result, "waits", json_boolean(yk_deferral_is_waiting(&deferral)));
    }
    json_object_set_new(parts, YK_KEY_OF(request), own);
    json_object_foreach (parts, key, results) {
        json_array_foreach (results, i, result) {
            json_object_set(newest, yk_text_of(result, "screen"), results);
        }
    }
    json_object_foreach (parts, key, results) {
        json_array_foreach (results, i, result) {
            if (json_object_get(newest, yk_text_of(result, "screen")) == results) {
                append(whole, result, deferred);
            }
        }
    }
    /* They have no result, and the owner may have them back by the next part. */
    json_object_foreach (
        json_object_get(yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(serial)), YK_LOST_SCREENS),
        key, result) {
        if (json_object_get(newest, key) == nullptr) {
            json_array_append_new(own, json_pack("{s:s, s:s}", "screen", key, "outcome",
                                                 yk_result_name(YK_RESULT_FORBIDDEN)));
        }
    }
    json_decref(newest);
    return whole;
}
