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

        if (yk_flag_of(devices, id) && !deferral.is_skipped && deferral.asked_ms < delay_ms &&
            (!run.has_started || yk_deferral_is_waiting(&deferral))) {
            delay_ms = deferral.asked_ms;
        }
    }
    return delay_ms < INT64_MAX ? yk_deferral_time(yk_scheduler_zone(control), run.due, delay_ms)
                                : INT64_MAX;
}

static void add_runs(json_t *runs, struct yk_control *control, struct yk_timetable_entry *entry,
                     const json_t *screens, const json_t *sources, json_int_t until_ms)
{
    struct yk_schedule schedule = yk_schedule_read(control, entry->name);
    yk_local_time next = yk_schedule_next(control, &schedule);
    const struct yk_zone *zone = yk_scheduler_zone(control);
    yk_local_time end = yk_zone_reached(zone, until_ms);

    for (struct yk_occurrence run = yk_occurrence_next(control, entry, 0);
         run.entry != NULL && run.due <= end; run.due = yk_timing_next(&entry->timing, run.due)) {
        run.has_started = run.due < next;

        json_int_t screen_ms = first_time(control, run, screens);
        json_int_t channel_ms = first_time(control, run, sources);
        json_int_t time_ms = screen_ms < channel_ms ? screen_ms : channel_ms;
        json_int_t missed_ms = yk_deferral_time(zone, run.due, YK_CATCH_UP_MS);

        if (time_ms < until_ms) {
            json_array_append_new(
                runs,
                json_pack("{s:s, s:s, s:f, s:s, s:o?, s:b}", "schedule", entry->name, "title",
                          yk_schedule_title(control, entry->name), "time", (double)time_ms / 1000,
                          "time_local", YK_LOCAL_TEXT(yk_zone_local(zone, time_ms)), "waits_until",
                          screen_ms < until_ms ? json_real((double)missed_ms / 1000) : NULL,
                          "stops_channel", channel_ms < until_ms));
        }
    }
}

json_t *yk_locked_runs(const struct yk_rights *rights, json_t *screens, json_int_t until_ms)
{
    struct yk_control *control = rights->control;
    const struct yk_timetable *timetable = yk_scheduler_timetable(control);
    json_t *runs = json_array(), *sources = json_object(), *value = NULL;
    const char *id = NULL;

    json_object_foreach (screens, id, value) {
        const char *source = yk_route_goal(control, yk_device_find(control, id))->source.text;

        if (yk_sees_device(rights, yk_device_find(control, source))) {
            json_object_set(sources, source, json_true());
        }
    }
    for (size_t i = 0; i < timetable->count; i++) {
        add_runs(runs, control, &timetable->entries[i], screens, sources, until_ms);
    }
    json_decref(sources);
    return runs;
}
