#include "control/core/schedules/schedule_view.h"

#include "control/core/schedules/conflicts.h"
#include "control/core/schedules/history.h"
#include "control/core/schedules/schedule_problem.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/schedules/upcoming.h"

static json_t *view_last(const struct yk_control *control, json_int_t serial)
{
    json_t *last = json_copy(yk_schedule_last(control, serial));
    struct yk_past_run run = yk_history_at(control, serial, yk_history_last_due(control, serial));

    if (run.exists) { /* a restart may have interrupted it */
        json_object_update_new(last, json_pack("{s:s, s:s*}", "result",
                                               yk_run_result_name(run.result), "text", run.text));
    }
    return last;
}

json_t *yk_schedule_view(const struct yk_rights *rights, const char *name)
{
    struct yk_control *control = rights->control;
    const struct yk_zone *zone = yk_scheduler_zone(control);
    const json_t *record = yk_record(control, YK_SCHEDULES, name);
    struct yk_schedule schedule = yk_schedule_read(control, name);
    yk_local_time next = yk_schedule_next(control, &schedule);
    bool has_next = next != YK_LOCAL_NEVER && zone->count > 0;
    int64_t next_ms = has_next ? yk_zone_instant(zone, next) : 0;
    json_t *except = json_object_get(record, "except");
    json_t *dates = json_object_get(record, YK_EXCEPTION_DATES);
    json_t *view = json_pack(
        "{s:s?, s:b, s:O?, s:O?, s:O?, s:s?, s:b, s:o, s:o?, s:s?, s:o?, s:o?}", "salvo",
        schedule.salvo, "enabled", schedule.is_enabled, "days", json_object_get(record, "days"),
        "date", json_object_get(record, "date"), "times", json_object_get(record, "times"), "owner",
        schedule.owner_name, "may_edit", yk_may_edit_schedule(rights, record), "time_zone",
        yk_text_value(zone->name), "next", has_next ? json_real((double)next_ms / 1000) : NULL,
        "next_local", has_next ? YK_LOCAL_TEXT(yk_zone_reached(zone, next_ms)) : NULL, "problem",
        yk_schedule_problem(rights, &schedule), "last",
        yk_sees_schedule(rights, record) ? view_last(control, schedule.serial) : NULL);
    json_t *conflicts = yk_conflicts_view(rights, name);

    json_object_update_new(
        view, json_pack("{s:s?, s:o, s:o, s:o*}", "night_until", yk_text_of(record, "night_until"),
                        "except", except != NULL ? json_incref(except) : json_array(), "conflicts",
                        conflicts != nullptr ? conflicts : json_array(), "conflicts_pending",
                        conflicts == nullptr ? json_true() : nullptr));
    yk_upcoming_add_deferred(view, rights, name);
    json_object_set_new(view, YK_EXCEPTION_DATES,
                        dates != NULL ? json_incref(dates) : json_object());
    json_object_set_new(view, "added", json_boolean(yk_flag_of(record, "added")));
    json_object_set_new(view, "title", json_string(yk_schedule_title(control, name)));
    return view;
}
