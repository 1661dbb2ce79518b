#include "control/core/schedules/exception_dates.h"

#include <string.h>

#include "control/core/schedules/scheduler_state.h"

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

        if (name != NULL && yk_may_edit_schedule(rights, record)) {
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

    return json_pack("{s:s, s:s?, s:o, s:O?, s:b, s:b}", "schedule", entry->name, "salvo",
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

            if (change != NULL || (entry->is_enabled && usual.count > 0)) {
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
