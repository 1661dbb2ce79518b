#include "control/core/schedules/exception_dates.h"

#include <assert.h>
#include <string.h>

#include "control/core/schedules/scheduler_state.h"
#include "control/core/switching/preset_run.h"

#define HIDDEN_NAME "Shortened day" /* of a date that comes from a schedule of other rooms */

json_t *yk_exception_of(const json_t *record, int64_t evening)
{
    const json_t *dates = json_object_get(record, YK_EXCEPTION_DATES);

    return dates != NULL ? json_object_get(dates, YK_DATE_TEXT(evening)) : NULL;
}

/* Two rooms may have named one date differently. An account gets the name that it can edit. */
const char *yk_exception_name(const struct yk_rights *rights, int64_t evening)
{
    const struct yk_timetable *timetable = yk_scheduler_timetable(rights->control);
    const char *seen = NULL;

    for (size_t i = 0; i < timetable->count; i++) {
        const json_t *record = yk_record(rights->control, YK_SCHEDULES, timetable->entries[i].name);
        const char *name = yk_text_of(yk_exception_of(record, evening), "name");

        if (name != NULL && !yk_text_is(name, HIDDEN_NAME) &&
            yk_may_edit_schedule(rights, record)) {
            return name;
        }
        if (name != NULL && seen == NULL &&
            yk_schedule_is_visible(rights, timetable->entries[i].name)) {
            seen = name;
        }
    }
    return seen;
}

json_t *yk_evening_times(const struct yk_evening *evening)
{
    json_t *times = json_array();

    for (size_t i = 0; i < evening->count; i++) {
        int minute = evening->minutes[i];
        bool is_morning_after = minute >= YK_DAY_MINUTES + YK_DAWN;

        json_array_append_new(
            times, yk_time_value(is_morning_after ? minute : minute % (int)YK_DAY_MINUTES));
    }
    return times;
}

static json_t *view_schedule(const struct yk_rights *rights, const struct yk_timetable_entry *entry,
                             const struct yk_evening *usual, const json_t *change)
{
    const json_t *record = yk_record(rights->control, YK_SCHEDULES, entry->name);
    bool is_added = yk_flag_of(record, "added");

    return json_pack("{s:s, s:s, s:s?, s:o, s:O?, s:b, s:b}", "schedule", entry->name, "title",
                     yk_schedule_title(rights->control, entry->name), "salvo",
                     yk_text_of(record, "salvo"), "usual",
                     is_added ? json_array() : yk_evening_times(usual), "times",
                     json_object_get(change, "times"), "added", is_added, "may_edit",
                     yk_may_edit_schedule(rights, record));
}

static json_t *view_date(const struct yk_rights *rights, int64_t evening, bool has_unchanged)
{
    const struct yk_timetable *timetable = yk_scheduler_timetable(rights->control);
    json_t *schedules = json_array();

    for (size_t i = 0; i < timetable->count; i++) {
        const struct yk_timetable_entry *entry = &timetable->entries[i];
        const json_t *record = yk_record(rights->control, YK_SCHEDULES, entry->name);
        const json_t *change = yk_exception_of(record, evening);

        if ((change != NULL || has_unchanged) && yk_schedule_is_visible(rights, entry->name)) {
            struct yk_evening usual = yk_timing_usual(&entry->timing, evening);

            if (change != NULL || usual.count > 0) {
                json_array_append_new(schedules, view_schedule(rights, entry, &usual, change));
            }
        }
    }
    return json_pack("{s:s, s:s?, s:o}", "date", YK_DATE_TEXT(evening), "name",
                     yk_exception_name(rights, evening), "schedules", schedules);
}

json_t *yk_exception_view(const struct yk_rights *rights, int64_t evening)
{
    return view_date(rights, evening, true);
}

/* Dates sort as their texts do. */
static void insert_date(json_t *list, const struct yk_rights *rights, const char *date)
{
    size_t place = json_array_size(list);

    while (place > 0 && strcmp(yk_text_of(json_array_get(list, place - 1), "date"), date) > 0) {
        place--;
    }
    json_array_insert_new(list, place, view_date(rights, yk_date_parse(date), false));
}

json_t *yk_exception_list(const struct yk_rights *rights)
{
    json_t *dates = json_object();
    json_t *list = json_array();
    const char *key = NULL;
    json_t *value = NULL;

    json_object_foreach (yk_records(rights->control, YK_SCHEDULES), key, value) {
        if (yk_schedule_is_visible(rights, key)) {
            json_object_update(dates, json_object_get(value, YK_EXCEPTION_DATES));
        }
    }
    json_object_foreach (dates, key, value) {
        insert_date(list, rights, key);
    }
    json_decref(dates);
    return list;
}

/* ---- schedules that are saved later */

/* Returns a new object in which the screens are true that the preset turns on, or gives a source
 * without turning them off. */
static json_t *find_woken(const struct yk_call *call, const char *preset)
{
    struct yk_switch *plan = yk_preset_plan(call->control, preset, call->who);
    json_t *screens = json_object();

    if (plan == NULL) {
        return screens;
    }
    for (const struct yk_switch_line *line = plan->lines; line != NULL; line = line->next) {
        if (line->set != NULL &&
            (line->set->values.power == YK_POWER_ON || line->set->values.power == YK_POWER_OFF)) {
            json_object_set(screens, line->screen.text,
                            json_boolean(line->set->values.power == YK_POWER_ON));
        } else if (line->wanted.source.size > 0 &&
                   json_object_get(screens, line->screen.text) == NULL) {
            json_object_set(screens, line->screen.text, json_true());
        }
    }
    yk_switch_free(plan);
    return screens;
}

static bool has_any_screen(struct yk_targets targets, const json_t *screens)
{
    for (size_t i = 0; i < targets.count; i++) {
        if (yk_flag_of(screens, yk_device_id(targets.list[i].screen))) {
            return true;
        }
    }
    return false;
}

static int minute_at(const json_t *times, size_t index)
{
    return yk_evening_time_parse(json_string_value(json_array_get(times, index)));
}

/* True when a schedule's `change` skips a run, or moves its last run from after `minute` to before it. */
static bool rules_out(const struct yk_evening *usual, const json_t *change, int minute)
{
    const json_t *times = json_object_get(change, "times");
    size_t count = json_array_size(times);

    return usual->count > 0 &&
           (count < usual->count ||
            (minute_at(times, count - 1) <= minute && minute < usual->minutes[usual->count - 1]));
}

/* Takes from `record` the times that the exception date of `entry` rules out. */
static void inherit(const struct yk_call *call, json_t *record,
                    const struct yk_timetable_entry *entry, int64_t evening)
{
    const json_t *change =
        yk_exception_of(yk_record(call->control, YK_SCHEDULES, entry->name), evening);
    const json_t *own = json_object_get(yk_exception_of(record, evening), "times");
    struct yk_calendar_timing timing = yk_timing_read(record);
    struct yk_evening usual = yk_timing_usual(&timing, evening), kept = {0};
    struct yk_evening theirs = yk_timing_usual(&entry->timing, evening);
    size_t count = own != NULL ? json_array_size(own) : usual.count;

    assert(count <= usual.count);
    for (size_t i = 0; i < count; i++) {
        int minute = own != NULL ? minute_at(own, i) : usual.minutes[i];

        if (!rules_out(&theirs, change, minute)) {
            kept.minutes[kept.count++] = (uint16_t)minute;
        }
    }
    if (kept.count < count && timing.change_count + kept.count < YK_TIMING_CHANGES_MAX) {
        const char *name = yk_schedule_is_visible(&call->rights, entry->name)
                               ? yk_text_of(change, "name")
                               : HIDDEN_NAME;

        json_object_set_new(
            yk_object_in(record, YK_EXCEPTION_DATES), YK_DATE_TEXT(evening),
            json_pack("{s:s, s:o}", "name", name, "times", yk_evening_times(&kept)));
    }
}

/* A moved run goes when its evening is no longer the schedule's. An exception date wins over `except`. */
static void drop_moved_runs(json_t *record, const json_t *old, int64_t today)
{
    struct yk_calendar_timing timing = yk_timing_read(record), before = yk_timing_read(old);
    json_t *dates = json_object_get(record, YK_EXCEPTION_DATES), *change = NULL;
    const char *date = NULL;
    void *next = NULL;

    timing.exception_count = before.exception_count = 0;
    json_object_foreach_safe (dates, next, date, change) {
        int64_t evening = yk_date_parse(date);

        if (evening >= today && json_array_size(json_object_get(change, "times")) > 0 &&
            yk_timing_usual(&before, evening).count > 0 &&
            yk_timing_usual(&timing, evening).count == 0) {
            json_object_del(dates, date);
        }
    }
    if (json_object_size(dates) == 0) {
        json_object_del(record, YK_EXCEPTION_DATES);
    }
}

void yk_exceptions_follow(const struct yk_call *call, json_t *record, const json_t *old)
{
    const struct yk_timetable *timetable = yk_scheduler_timetable(call->control);
    int64_t today = yk_evening_of(yk_schedule_now(call->control), 0);
    struct yk_calendar_timing before = yk_timing_read(old);
    json_t *woken = find_woken(call, yk_text_of(record, "salvo")), *change = NULL;
    bool is_weekly = yk_timing_read(record).weekdays != 0;
    const char *date = NULL;

    drop_moved_runs(record, old, today);
    for (size_t i = 0; is_weekly && i < timetable->count; i++) {
        struct yk_timetable_entry *entry = &timetable->entries[i];
        json_t *dates = json_object_get(yk_record(call->control, YK_SCHEDULES, entry->name),
                                        YK_EXCEPTION_DATES);

        json_object_foreach (dates, date, change) {
            int64_t evening = yk_date_parse(date);

            if (entry->is_enabled && evening >= today && yk_exception_of(old, evening) == NULL &&
                yk_timing_usual(&before, evening).count == 0 &&
                has_any_screen(yk_timetable_targets(call->control, entry), woken)) {
                inherit(call, record, entry, evening);
            }
        }
    }
    json_decref(woken);
}
