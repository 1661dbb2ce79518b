#include "control/core/schedules/upcoming.h"

#include <stdlib.h>

#include "control/core/model/holds.h"
#include "control/core/schedules/history.h"
#include "control/core/schedules/run_channels.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/switching/tuning.h"

#define ON_TIME_MAX 10 /* schedules in the list, besides those with deferred runs */

struct yk_occurrence yk_occurrence_next(struct yk_control *control,
                                        struct yk_timetable_entry *entry, yk_local_time after)
{
    struct yk_schedule schedule = yk_schedule_read(control, entry->name);
    yk_local_time next = yk_schedule_next(control, &schedule);
    yk_local_time first = next > after ? next : YK_LOCAL_NEVER;
    const char *key = NULL;
    json_t *screens = NULL;

    json_object_foreach (yk_deferrals_of(control, entry->serial), key, screens) {
        yk_local_time due = yk_deferrals_due(key);

        first = due > after && due < first ? due : first;
    }
    if (first == YK_LOCAL_NEVER || yk_scheduler_zone(control)->count == 0) {
        return (struct yk_occurrence){0};
    }
    return (struct yk_occurrence){entry, first, .has_started = first < next};
}

json_t *yk_occurrence_screens(const struct yk_rights *rights, struct yk_occurrence occurrence)
{
    struct yk_targets targets = yk_timetable_targets(rights->control, occurrence.entry);
    const json_t *deferred =
        yk_deferrals_at(rights->control, occurrence.entry->serial, occurrence.due);
    json_t *screens = json_object();

    for (size_t i = 0; i < targets.count; i++) {
        const char *id = yk_device_id(targets.list[i].screen);
        struct yk_deferral deferral = yk_deferral_read(json_object_get(deferred, id));

        if (yk_is_concerned(rights, NULL, targets.list[i].screen) &&
            (!occurrence.has_started || yk_deferral_is_waiting(&deferral))) {
            json_object_set(screens, id, json_true());
        }
    }
    return screens;
}

/* ---- in the API */

static json_t *view_run(const struct yk_control *control, struct yk_occurrence occurrence,
                        const struct yk_deferral *deferral)
{
    const struct yk_zone *zone = yk_scheduler_zone(control);
    json_int_t time_ms = yk_deferral_time(zone, occurrence.due, deferral->delay_ms);
    yk_local_time midnight =
        yk_timing_evening(&occurrence.entry->timing, occurrence.due) * YK_DAY_MINUTES;
    const char *status = deferral->is_skipped     ? "skipped"
                         : deferral->delay_ms > 0 ? "delayed"
                                                  : "on-time";

    return json_pack(
        "{s:s, s:s, s:f, s:s, s:f, s:s, s:f, s:s, s:s?, s:b, s:[], s:[], s:[], s:[], s:b}",
        "schedule", occurrence.entry->name, "title",
        yk_schedule_title(control, occurrence.entry->name), "due",
        (double)yk_zone_instant(zone, occurrence.due) / 1000, "due_local",
        YK_LOCAL_TEXT(occurrence.due), "time", (double)time_ms / 1000, "time_local",
        YK_LOCAL_TEXT(yk_zone_local(zone, time_ms)), "today_from",
        (double)yk_zone_instant(zone, midnight) / 1000, "status", status, "by", deferral->by,
        "waits", deferral->lock != NULL && !deferral->is_skipped, "screens", "tuners", "watchers",
        "locked", "may_change", false);
}

static double time_of(const json_t *run)
{
    return json_number_value(json_object_get(run, "time"));
}

static void insert_by_time(json_t *runs, json_t *run)
{
    size_t place = json_array_size(runs);

    while (place > 0 && time_of(json_array_get(runs, place - 1)) > time_of(run)) {
        place--;
    }
    json_array_insert(runs, place, run);
}

/* For a source, also adds the screens on it, except the run's own `screens`. */
static void add_device(json_t *run, const struct yk_rights *rights, const char *id,
                       const json_t *screens)
{
    json_t *watchers = yk_watchers(rights, id, NULL);
    json_t *watcher = NULL;
    size_t i = 0;

    json_array_append_new(json_object_get(run, "screens"), json_string(id));
    if (yk_device_find(rights->control, id)->role == YK_ROLE_PRODUCER) {
        json_array_append_new(json_object_get(run, "tuners"), json_string(id));
    }
    json_array_foreach (watchers, i, watcher) {
        if (!yk_flag_of(screens, json_string_value(watcher))) {
            json_array_append(json_object_get(run, "watchers"), watcher);
        }
    }
    json_decref(watchers);
}

/* Whether the run waits for a lock on this screen, or will. */
static bool meets_lock(const struct yk_control *control, const char *id, yk_local_time due,
                       const struct yk_deferral *deferral)
{
    return !deferral->is_skipped &&
           (deferral->lock != NULL ||
            yk_integer_of(yk_lock_on(control, id), "until_ms") >
                yk_deferral_time(yk_scheduler_zone(control), due, deferral->delay_ms));
}

/* Screens that were deferred alike share an item. Returns true when it has added any. */
static bool add_runs(json_t *runs, const struct yk_rights *rights, struct yk_occurrence occurrence)
{
    struct yk_control *control = rights->control;
    const json_t *deferred = yk_deferrals_at(control, occurrence.entry->serial, occurrence.due);
    json_t *screens = yk_occurrence_screens(rights, occurrence);
    json_t *changeable = json_copy(screens);
    json_t *groups = json_object();
    const char *id = NULL;
    json_t *value = NULL;

    yk_targets_keep_whole_walls(yk_timetable_targets(control, occurrence.entry), changeable);
    json_object_foreach (screens, id, value) {
        struct yk_deferral deferral = yk_deferral_read(json_object_get(deferred, id));
        bool may_change = rights->rank >= YK_RANK_STAFF && yk_flag_of(changeable, id);
        char key[YK_REFUSAL_MAX] = "";

        yk_append(key, sizeof key, "", "%lld %d %s", (long long)deferral.delay_ms,
                  deferral.is_skipped, deferral.by != NULL ? deferral.by : "");
        if (json_object_get(groups, key) == NULL) {
            json_object_set_new(groups, key, view_run(control, occurrence, &deferral));
            insert_by_time(runs, json_object_get(groups, key));
        }
        add_device(json_object_get(groups, key), rights, id, screens);
        if (meets_lock(control, id, occurrence.due, &deferral)) {
            json_array_append_new(json_object_get(json_object_get(groups, key), "locked"),
                                  json_string(id));
        }
        if (may_change) {
            json_object_set(json_object_get(groups, key), "may_change", json_true());
        }
    }

    bool has_any = json_object_size(groups) > 0;

    json_decref(groups);
    json_decref(changeable);
    json_decref(screens);
    return has_any;
}

static bool add_schedule(json_t *runs, const struct yk_rights *rights, struct yk_occurrence first)
{
    bool has_any = false;

    for (struct yk_occurrence at = first; at.entry != NULL;
         at = yk_occurrence_next(rights->control, at.entry, at.due)) {
        has_any = add_runs(runs, rights, at) || has_any;
    }
    return has_any;
}

static int compare_occurrences(const void *a, const void *b)
{
    const struct yk_occurrence *left = a;
    const struct yk_occurrence *right = b;

    if (left->due != right->due) {
        return left->due < right->due ? -1 : 1;
    }
    return (left->entry > right->entry) - (left->entry < right->entry);
}

/* ---- the last run */

/* When the occurrence has run on one of the account's screens, in Unix ms; 0: it has not. */
static json_int_t find_run_time(const struct yk_rights *rights, struct yk_occurrence occurrence)
{
    struct yk_control *control = rights->control;
    struct yk_targets targets = yk_timetable_targets(control, occurrence.entry);
    const json_t *deferred = yk_deferrals_at(control, occurrence.entry->serial, occurrence.due);
    json_int_t latest_ms = 0;

    for (size_t i = 0; i < targets.count; i++) {
        const struct yk_device *screen = targets.list[i].screen;
        struct yk_deferral deferral =
            yk_deferral_read(json_object_get(deferred, yk_device_id(screen)));
        json_int_t time_ms =
            yk_deferral_time(yk_scheduler_zone(control), occurrence.due, deferral.delay_ms);

        if (time_ms > latest_ms && !deferral.is_skipped && !yk_deferral_is_waiting(&deferral) &&
            yk_is_concerned(rights, NULL, screen)) {
            latest_ms = time_ms;
        }
    }
    if (latest_ms > 0 && deferred == NULL) { /* it may have been caught up */
        return yk_history_at(control, occurrence.entry->serial, occurrence.due).time_ms;
    }
    return latest_ms;
}

/* The schedules' last runs that have changed something lately, oldest first. Returns their number. */
static size_t find_recent(struct yk_control *control, struct yk_occurrence *recent)
{
    const struct yk_timetable *timetable = yk_scheduler_timetable(control);
    yk_local_time start = yk_catch_up_start(control);
    size_t count = 0;

    for (size_t i = 0; i < timetable->count; i++) {
        struct yk_timetable_entry *entry = &timetable->entries[i];
        yk_local_time due = yk_history_last_due(control, entry->serial);

        if (due > start && yk_past_run_has_effect(yk_history_at(control, entry->serial, due))) {
            recent[count++] = (struct yk_occurrence){entry, due, .has_started = true};
        }
    }
    qsort(recent, count, sizeof *recent, compare_occurrences);
    return count;
}

static json_t *view_last(const struct yk_rights *rights)
{
    struct yk_control *control = rights->control;
    const struct yk_zone *zone = yk_scheduler_zone(control);
    struct yk_occurrence *recent =
        yk_allocate((yk_scheduler_timetable(control)->count + 1) * sizeof *recent);
    json_t *last = NULL;

    for (size_t i = find_recent(control, recent); i > 0 && last == NULL; i--) {
        struct yk_occurrence run = recent[i - 1];
        json_int_t time_ms = find_run_time(rights, run);

        if (time_ms > 0 && time_ms <= yk_control_wall_ms(control)) {
            last = json_pack("{s:s, s:s, s:s, s:f, s:s}", "schedule", run.entry->name, "title",
                             yk_schedule_title(control, run.entry->name), "due_local",
                             YK_LOCAL_TEXT(run.due), "time", (double)time_ms / 1000, "time_local",
                             YK_LOCAL_TEXT(yk_zone_local(zone, time_ms)));
        }
    }
    free(recent);
    return last;
}

static json_t *view_missed_channels(const struct yk_rights *rights)
{
    struct yk_control *control = rights->control;
    const struct yk_timetable *timetable = yk_scheduler_timetable(control);
    json_t *runs = json_array();

    for (size_t i = 0; i < timetable->count; i++) {
        const struct yk_timetable_entry *entry = &timetable->entries[i];
        json_t *missed = yk_run_channels_missed(rights, entry->serial);

        if (json_array_size(missed) > 0 && entry->is_enabled &&
            yk_history_last_due(control, entry->serial) > yk_catch_up_start(control)) {
            json_array_append_new(runs, json_pack("{s:s, s:s, s:O}", "schedule", entry->name,
                                                  "title", yk_schedule_title(control, entry->name),
                                                  "channels", missed));
        }
        json_decref(missed);
    }
    return runs;
}

/* ---- the views */

json_t *yk_upcoming_view(const struct yk_rights *rights)
{
    struct yk_control *control = rights->control;
    const struct yk_timetable *timetable = yk_scheduler_timetable(control);
    struct yk_occurrence *firsts = yk_allocate((timetable->count + 1) * sizeof *firsts);
    json_t *runs = json_array();
    size_t count = 0;
    size_t listed = 0;

    for (size_t i = 0; i < timetable->count && control->zone->count > 0; i++) {
        firsts[count] = yk_occurrence_next(control, &timetable->entries[i], 0);
        count += firsts[count].entry != NULL;
    }
    qsort(firsts, count, sizeof *firsts, compare_occurrences);
    for (size_t i = 0; i < count; i++) {
        if (yk_deferrals_of(control, firsts[i].entry->serial) != NULL) {
            add_schedule(runs, rights, firsts[i]);
        } else if (listed < ON_TIME_MAX) {
            listed += add_schedule(runs, rights, firsts[i]);
        }
    }
    free(firsts);
    return json_pack("{s:o, s:o?, s:o}", "runs", runs, "last", view_last(rights), "missed_channels",
                     view_missed_channels(rights));
}

void yk_upcoming_add_deferred(json_t *view, const struct yk_rights *rights, const char *name)
{
    struct yk_control *control = rights->control;
    struct yk_timetable_entry *entry = yk_scheduler_entry(control, name);
    json_t *runs = json_array();

    if (yk_deferrals_of(control, entry->serial) != NULL) {
        add_schedule(runs, rights, yk_occurrence_next(control, entry, 0));
    }
    json_object_set(view, "next_change_local",
                    json_array_size(runs) > 0 ? json_null() : json_object_get(view, "next_local"));
    for (size_t i = json_array_size(runs); i > 0; i--) {
        const json_t *run = json_array_get(runs, i - 1);

        if (!yk_text_is(yk_text_of(run, "status"), "skipped") && !yk_flag_of(run, "waits")) {
            json_object_set(view, "next_change_local", json_object_get(run, "time_local"));
        }
        if (yk_text_is(yk_text_of(run, "status"), "on-time")) {
            json_array_remove(runs, i - 1);
        }
    }
    json_object_set_new(view, "deferred", runs);
}
