#include "control/core/schedules/locked_runs.h"

#include "control/core/schedules/scheduler_state.h"
#include "control/core/schedules/upcoming.h"
#include "control/core/switching/goal.h"

/* When the run first reaches one of these devices, in Unix ms; INT64_MAX: it will not. */
static json_int_t first_time(struct yk_control *control, struct yk_occurrence run,
                             const json_t *devices)
{
    struct yk_targets targets = yk_timetable_targets(control, run.entry);
    const json_t *deferred = yk_deferrals_at(control, run.entry->serial, run.due);
    json_int_t delay_ms = INT64_MAX;

    for (size_t i = 0; i < targets.count; i++) {
        const char *id = yk_device_id(targets.list[i].screen);
        struct yk_deferral deferral = yk_deferral_read(json_object_get(deferred, id));

        if (yk_flag_of(devices, id) && !deferral.is_skipped && deferral.delay_ms < delay_ms &&
            (!run.has_started || yk_deferral_is_waiting(&deferral))) {
            delay_ms = deferral.delay_ms;
        }
    }
    return delay_ms < INT64_MAX ? yk_deferral_time(yk_scheduler_zone(control), run.due, delay_ms)
                                : INT64_MAX;
}

static void add_runs(json_t *runs, struct yk_control *control, struct yk_timetable_entry *entry,
                     const json_t *held, json_int_t until_ms)
{
    struct yk_schedule schedule = yk_schedule_read(control, entry->name);
    yk_local_time next = yk_schedule_next(control, &schedule);
    const struct yk_zone *zone = yk_scheduler_zone(control);
    yk_local_time end = yk_zone_reached(zone, until_ms);

    for (struct yk_occurrence run = yk_occurrence_next(control, entry, 0);
         run.entry != NULL && run.due <= end; run.due = yk_timing_next(&entry->timing, run.due)) {
        run.has_started = run.due < next;

        json_int_t time_ms = first_time(control, run, held);

        if (time_ms < until_ms) {
            json_array_append_new(runs, json_pack("{s:s, s:s, s:f, s:s}", "schedule", entry->name,
                                                  "title", yk_schedule_title(control, entry->name),
                                                  "time", (double)time_ms / 1000, "time_local",
                                                  YK_LOCAL_TEXT(yk_zone_local(zone, time_ms))));
        }
    }
}

json_t *yk_locked_runs(const struct yk_rights *rights, json_t *screens, json_int_t until_ms)
{
    struct yk_control *control = rights->control;
    const struct yk_timetable *timetable = yk_scheduler_timetable(control);
    json_t *runs = json_array(), *held = json_copy(screens), *value = NULL;
    const char *id = NULL;

    json_object_foreach (screens, id, value) {
        const char *source = yk_route_goal(control, yk_device_find(control, id))->source.text;

        if (yk_sees_device(rights, yk_device_find(control, source))) {
            json_object_set(held, source, json_true());
        }
    }
    for (size_t i = 0; i < timetable->count; i++) {
        add_runs(runs, control, &timetable->entries[i], held, until_ms);
    }
    json_decref(held);
    return runs;
}
