#include "control/core/schedules/schedule.h"

#include <stdlib.h>
#include <string.h>

#include "control/core/access/visibility.h"
#include "control/core/model/preset_part.h"
#include "control/core/schedules/lost_screens.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/switching/preset_run.h"

#define HOUR_MS (60 * YK_MINUTE_MS)
#define ZONE_REACH_MS ((26 + YK_CATCH_UP_HOURS) * HOUR_MS) /* zones are up to 26 h apart */

const char *yk_run_result_name(enum yk_run_result result)
{
    static const char *const names[] = {[YK_RUN_RUNNING] = "running", [YK_RUN_OK] = "ok",
                                        [YK_RUN_PARTIAL] = "partial", [YK_RUN_FAILED] = "failed",
                                        [YK_RUN_SKIPPED] = "skipped", [YK_RUN_MISSED] = "missed"};

    return names[result];
}

/* ---- records */

json_t *yk_time_value(int minute)
{
    return json_sprintf("%02d:%02d", minute / 60, minute % 60);
}

static void add_change(struct yk_calendar_timing *timing, const char *date, int minute)
{
    if (timing->change_count < YK_TIMING_CHANGES_MAX) {
        timing->changes[timing->change_count++] =
            (struct yk_timing_change){(int32_t)yk_date_parse(date), (int16_t)minute};
    }
}

static void read_changes(struct yk_calendar_timing *timing, json_t *dates)
{
    const char *date = NULL;
    json_t *change = NULL;

    json_object_foreach (dates, date, change) {
        const json_t *times = json_object_get(change, "times");

        for (size_t i = 0; i < json_array_size(times); i++) {
            add_change(timing, date,
                       yk_evening_time_parse(json_string_value(json_array_get(times, i))));
        }
        if (json_array_size(times) == 0) {
            add_change(timing, date, YK_NO_RUN);
        }
    }
}

struct yk_calendar_timing yk_timing_read(const json_t *record)
{
    int night_until = yk_time_of_day_parse(yk_text_of(record, "night_until"));
    struct yk_calendar_timing timing = {.date = yk_date_parse(yk_text_of(record, "date")),
                                        .night_until = night_until < YK_NOON ? night_until : 0};
    const json_t *item = NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(record, "days"), i, item) {
        int weekday = yk_weekday_parse(json_string_value(item));

        timing.weekdays |= weekday >= 0 ? 1U << weekday : 0;
    }
    json_array_foreach (json_object_get(record, "times"), i, item) {
        int minute = yk_time_of_day_parse(json_string_value(item));

        if (minute >= 0) {
            yk_timing_add(&timing,
                          (uint16_t)(minute <= night_until ? minute + YK_DAY_MINUTES : minute));
        }
    }
    json_array_foreach (json_object_get(record, "except"), i, item) {
        if (i < YK_EXCEPTIONS_MAX &&
            yk_dates_parse(json_string_value(item), &timing.exceptions[timing.exception_count])) {
            timing.exception_count++;
        }
    }
    read_changes(&timing, json_object_get(record, YK_EXCEPTION_DATES));
    return timing;
}

bool yk_schedule_is_visible(const struct yk_rights *rights, const char *name)
{
    return yk_view_type(rights, YK_SCHEDULES, name) != NULL;
}

const char *yk_schedule_title(const struct yk_control *control, const char *name)
{
    const char *preset = yk_text_of(yk_record(control, YK_SCHEDULES, name), "salvo");
    const char *rest =
        preset != NULL && strncmp(name, preset, strlen(preset)) == 0 ? name + strlen(preset) : "";

    return rest[0] == ' ' && rest[1 + strspn(rest + 1, "0123456789")] == 0 ? preset : name;
}

static json_t *progress_of(const struct yk_control *control, json_int_t serial)
{
    return yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(serial));
}

json_t *yk_schedule_last(const struct yk_control *control, json_int_t serial)
{
    return json_object_get(progress_of(control, serial), "last");
}

static void keep_run(struct yk_schedule *schedule, yk_local_time from, yk_local_time due,
                     const json_t *run)
{
    if (due > from &&
        json_number_value(json_object_get(run, "time")) * 1000 <= (double)schedule->from_ms) {
        yk_handled_add(&schedule->handled, (struct yk_calendar_span){due - 1, due});
    }
}

/* An edit discards the spans. In a time zone further west, the runs before it would be due again. */
static void keep_runs_before_edit(const struct yk_control *control, struct yk_schedule *schedule,
                                  const json_t *progress)
{
    yk_local_time from = yk_zone_reached(yk_scheduler_zone(control), schedule->from_ms);
    const json_t *last = json_object_get(progress, "last");
    json_t *past = json_object_get(progress, "past");
    const char *key = NULL;
    json_t *run = NULL;

    keep_run(schedule, from, yk_local_parse(yk_text_of(last, "due_local")), last);
    json_object_foreach (past, key, run) {
        keep_run(schedule, from, strtoll(key, NULL, 10), run);
    }
}

struct yk_schedule yk_schedule_read(const struct yk_control *control, const char *name)
{
    const json_t *record = yk_record(control, YK_SCHEDULES, name);
    struct yk_schedule schedule = {
        .name = name,
        .salvo = yk_text_of(record, "salvo"),
        .owner = yk_text_of(record, "owner"),
        .owner_name =
            yk_text_of(record, yk_text_of(record, "owner") != NULL ? "owner" : YK_FORMER_OWNER),
        .is_enabled = yk_flag_of(record, "enabled"),
        .serial = yk_integer_of(record, "serial"),
        .from_ms = yk_integer_of(record, "from_ms"),
        .timing = yk_timing_read(record)};
    const json_t *progress = progress_of(control, schedule.serial);
    const json_t *pair = NULL;
    size_t i = 0;

    if (llabs(yk_control_wall_ms(control) - schedule.from_ms) < ZONE_REACH_MS) {
        keep_runs_before_edit(control, &schedule, progress);
    }
    if (yk_integer_of(progress, "from_ms") != schedule.from_ms) {
        return schedule;
    }
    json_array_foreach (json_object_get(progress, "handled"), i, pair) {
        struct yk_calendar_span span = {json_integer_value(json_array_get(pair, 0)),
                                        json_integer_value(json_array_get(pair, 1))};

        if (span.after <= span.until) {
            yk_handled_add(&schedule.handled, span);
        }
    }
    return schedule;
}

json_t *yk_schedule_save_progress(struct yk_control *control, const struct yk_schedule *schedule)
{
    const char *key = YK_KEY_OF(schedule->serial);
    json_t *progress = yk_object_in(yk_records(control, YK_SCHEDULE_RUNS), key);
    json_t *spans = json_array();

    for (size_t i = 0; i < schedule->handled.count; i++) {
        const struct yk_calendar_span *span = &schedule->handled.spans[i];

        json_array_append_new(
            spans, json_pack("[I, I]", (json_int_t)span->after, (json_int_t)span->until));
    }
    json_object_set_new(progress, "from_ms", json_integer(schedule->from_ms));
    json_object_set_new(progress, "handled", spans);
    yk_record_save(control, YK_SCHEDULE_RUNS, key);
    control->save_at = control->now;
    return progress;
}

/* The member of a schedule that names a record of this table; NULL: there is none. */
static const char *member_for(const char *table)
{
    if (yk_text_is(table, "salvos")) {
        return "salvo";
    }
    return yk_text_is(table, "accounts") ? "owner" : NULL;
}

void yk_schedules_follow(struct yk_call *call, const char *name)
{
    const char *member = member_for(call->table);
    const char *key = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(call->control, YK_SCHEDULES), key, record) {
        if (member != NULL && yk_text_is(yk_text_of(record, member), call->name)) {
            json_object_set_new(yk_call_edit(call, YK_SCHEDULES, key), member, json_string(name));
        }
    }
}

void yk_schedules_disown(struct yk_call *call, const char *account)
{
    const char *key = NULL;
    json_t *record = NULL;

    if (yk_record(call->control, "accounts", account) != NULL) {
        return;
    }
    json_object_foreach (yk_records(call->control, YK_SCHEDULES), key, record) {
        if (yk_text_is(yk_text_of(record, "owner"), account)) {
            json_t *edited = yk_call_edit(call, YK_SCHEDULES, key);

            json_object_set_new(edited, YK_FORMER_OWNER, json_string(account));
            json_object_del(edited, "owner");
        }
    }
}

/* ---- the next run */

yk_local_time yk_schedule_now(const struct yk_control *control)
{
    return yk_zone_reached(yk_scheduler_zone(control), yk_control_wall_ms(control));
}

yk_local_time yk_catch_up_start(const struct yk_control *control)
{
    return yk_zone_reached(yk_scheduler_zone(control),
                           yk_control_wall_ms(control) - YK_CATCH_UP_HOURS * HOUR_MS);
}

yk_local_time yk_schedule_start(const struct yk_control *control,
                                const struct yk_schedule *schedule)
{
    yk_local_time from = yk_zone_reached(yk_scheduler_zone(control), schedule->from_ms);
    yk_local_time start = yk_catch_up_start(control);

    return from > start ? from : start;
}

yk_local_time yk_schedule_next(const struct yk_control *control, const struct yk_schedule *schedule)
{
    return schedule->is_enabled ? yk_handled_next(&schedule->handled, &schedule->timing,
                                                  yk_schedule_start(control, schedule))
                                : YK_LOCAL_NEVER;
}

json_t *yk_schedule_obstacle(struct yk_control *control, const struct yk_schedule *schedule)
{
    const json_t *salvo = yk_record(control, "salvos", schedule->salvo);
    struct yk_rights rights = yk_rights_of(control, schedule->owner);

    if (salvo == NULL) {
        return json_sprintf("preset %s was deleted; choose another preset, or remove the schedule",
                            schedule->salvo);
    }
    if (yk_flag_of(salvo, "takeover")) {
        return json_sprintf(YK_SCHEDULED_TAKEOVER, schedule->salvo);
    }

    bool has_preset =
        yk_sees_preset(&rights, salvo) ||
        (yk_lost_screens_find(control, schedule, NULL) > 0 && yk_preset_has_part(&rights, salvo));

    if (rights.rank < YK_RANK_OPERATOR) {
        return json_sprintf("its owner %s %s; save the schedule again to take it over",
                            schedule->owner_name,
                            rights.rank == YK_RANK_NONE ? "no longer has an account"
                                                        : "may no longer schedule this preset");
    }
    if (!has_preset && yk_lost_room(control, schedule) != NULL) {
        return json_sprintf("the room %s of its owner %s no longer exists; %s",
                            yk_lost_room(control, schedule), schedule->owner_name,
                            YK_LOST_SCREENS_REMEDY);
    }
    if (!has_preset) { /* the owner reads this, and must not learn the device's name */
        return json_sprintf("its preset uses a device that is not available in the rooms of its "
                            "owner %s; make that device available there, or change the preset",
                            schedule->owner_name);
    }
    return NULL;
}

json_t *yk_schedule_caller(const struct yk_schedule *schedule)
{
    return json_pack("{s:s?, s:s}", "account", schedule->owner, "surface", "schedule");
}

struct yk_switch *yk_schedule_plan(struct yk_control *control, const struct yk_schedule *schedule)
{
    json_t *obstacle = yk_schedule_obstacle(control, schedule);
    json_t *who = yk_schedule_caller(schedule);
    struct yk_switch *plan =
        obstacle == NULL ? yk_preset_plan(control, schedule->salvo, who) : NULL;

    json_decref(who);
    json_decref(obstacle);
    return plan;
}

struct yk_preset_check yk_schedule_check(struct yk_control *control,
                                         const struct yk_schedule *schedule)
{
    json_t *obstacle = yk_schedule_obstacle(control, schedule);

    if (obstacle != NULL) {
        json_decref(obstacle);
        return (struct yk_preset_check){0};
    }
    return yk_preset_check(yk_rights_of(control, schedule->owner),
                           yk_record(control, "salvos", schedule->salvo));
}

/* ---- in the API */

json_t *yk_schedules_using(const struct yk_call *call)
{
    const char *member = member_for(call->table);
    json_t *names = NULL;
    const char *name = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(call->control, YK_SCHEDULES), name, record) {
        if (member != NULL && yk_text_is(yk_text_of(record, member), call->name)) {
            names = names != NULL ? names : json_array();
            json_array_append_new(names, json_string(name));
        }
    }
    return names;
}
