#include "control/core/schedules/agenda.h"

#include <assert.h>
#include <stdlib.h>

#include "control/core/schedules/deferrals.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/switching/later_runs.h"

#define SCHEDULES_MAX INT64_C(256)
#define PLANS_A_STEP 4

json_int_t yk_agenda_due_time(const struct yk_control *control, const struct yk_schedule *schedule)
{
    const struct yk_zone *zone = yk_scheduler_zone(control);
    yk_local_time next = yk_schedule_next(control, schedule);
    json_int_t first_ms = next != YK_LOCAL_NEVER ? yk_zone_instant(zone, next) : INT64_MAX;
    const char *key = NULL;
    json_t *screens = NULL;

    json_object_foreach (yk_deferrals_of(control, schedule->serial), key, screens) {
        json_int_t delay_ms = yk_deferrals_next_delay(screens, 0);
        json_int_t time_ms = yk_deferral_time(zone, yk_deferrals_due(key), delay_ms);

        first_ms = delay_ms > 0 && time_ms < first_ms ? time_ms : first_ms;
    }
    return first_ms;
}

/* ---- filling */

/* `rank` is the place of the schedule's name among all. */
static struct yk_due_run run_of(const struct yk_zone *zone, const char *name, size_t rank,
                                yk_local_time due, struct yk_deferral part)
{
    json_int_t due_ms = yk_zone_instant(zone, due);
    json_int_t position =
        due_ms - (yk_zone_reached(zone, due_ms) - due + 1) * SCHEDULES_MAX + (json_int_t)rank;

    /* A delayed run starts before those that are due at the same instant. */
    return (struct yk_due_run){.name = name,
                               .due = due,
                               .delay_ms = part.delay_ms,
                               .asked_ms = part.asked_ms,
                               .has_met_lock = part.lock != NULL,
                               .stamp = part.asked_ms > 0 ? due_ms + part.asked_ms -
                                                                2 * SCHEDULES_MAX + (json_int_t)rank
                                                          : position,
                               .position = position};
}

static void append(struct yk_due_runs *runs, struct yk_due_run run)
{
    if (runs->count == runs->capacity) {
        struct yk_due_run *old = runs->list;

        runs->capacity = 2 * runs->capacity + 1;
        runs->list = yk_allocate(runs->capacity * sizeof run);
        if (old != NULL) {
            memcpy(runs->list, old, runs->count * sizeof run);
        }
        free(old);
    }
    runs->list[runs->count++] = run;
}

static void add_delayed(struct yk_agenda *agenda, const struct yk_control *control,
                        const struct yk_timetable_entry *entry, size_t rank)
{
    const struct yk_zone *zone = yk_scheduler_zone(control);
    const char *key = NULL;
    json_t *screens = NULL;

    json_object_foreach (yk_deferrals_of(control, entry->serial), key, screens) {
        yk_local_time due = yk_deferrals_due(key);

        for (json_int_t delay_ms = yk_deferrals_next_delay(screens, 0);
             delay_ms > 0 && yk_deferral_time(zone, due, delay_ms) <= yk_control_wall_ms(control);
             delay_ms = yk_deferrals_next_delay(screens, delay_ms)) {
            append(&agenda->runs,
                   run_of(zone, entry->name, rank, due, yk_deferrals_find(screens, delay_ms)));
        }
    }
}

/* The next occurrence that has not run, or that has but is not before `since`. */
static yk_local_time next_of_interest(const struct yk_schedule *schedule, yk_local_time since,
                                      yk_local_time after)
{
    yk_local_time next = yk_timing_next(&schedule->timing, after);
    yk_local_time open = yk_handled_next(&schedule->handled, &schedule->timing, after);

    if (next < since && since <= open && since != YK_LOCAL_NEVER) {
        return yk_timing_next(&schedule->timing, since - 1);
    }
    return next >= since ? next : open;
}

static void add_on_time(struct yk_agenda *agenda, struct yk_control *control, const char *name,
                        size_t rank, yk_local_time first_delayed)
{
    const struct yk_zone *zone = yk_scheduler_zone(control);
    yk_local_time now = yk_schedule_now(control);
    struct yk_schedule schedule = yk_schedule_read(control, name);
    yk_local_time due =
        next_of_interest(&schedule, first_delayed, yk_schedule_start(control, &schedule));

    while (schedule.is_enabled && due <= now) {
        struct yk_due_run run = run_of(zone, name, rank, due, (struct yk_deferral){});

        run.has_run = yk_handled_next(&schedule.handled, &schedule.timing, due - 1) != due;
        if (!run.has_run) {
            append(&agenda->runs, run);
        }
        due = next_of_interest(&schedule, first_delayed, due);
        /* Otherwise the next one has the same values for the same screens. */
        if (due > now || yk_deferrals_at(control, schedule.serial, due) != NULL) {
            append(&agenda->plans, run);
        }
    }
}

static int compare_runs(const void *a, const void *b)
{
    const struct yk_due_run *left = a;
    const struct yk_due_run *right = b;

    if (left->stamp != right->stamp) {
        return left->stamp < right->stamp ? -1 : 1;
    }
    return (left->position > right->position) - (left->position < right->position);
}

void yk_agenda_fill(struct yk_agenda *agenda, struct yk_control *control)
{
    const struct yk_timetable *timetable = yk_scheduler_timetable(control);
    struct yk_due_runs *runs = &agenda->runs;
    yk_local_time first_delayed = YK_LOCAL_NEVER;

    assert(runs->count == 0);
    for (size_t rank = 0; rank < timetable->count; rank++) {
        add_delayed(agenda, control, &timetable->entries[rank], rank);
    }
    for (size_t i = 0; i < runs->count; i++) {
        first_delayed = runs->list[i].due < first_delayed ? runs->list[i].due : first_delayed;
    }
    for (size_t rank = 0; rank < timetable->count; rank++) {
        add_on_time(agenda, control, timetable->entries[rank].name, rank, first_delayed);
    }
    if (runs->count > 1) {
        qsort(runs->list, runs->count, sizeof *runs->list, compare_runs);
    } else if (first_delayed == YK_LOCAL_NEVER) {
        agenda->plans.count = 0;
    }
    agenda->later = json_object();
}

void yk_agenda_clear(struct yk_agenda *agenda)
{
    free(agenda->runs.list);
    free(agenda->plans.list);
    json_decref(agenda->later);
    *agenda = (struct yk_agenda){0};
}

/* ---- taking */

bool yk_agenda_is_done(const struct yk_agenda *agenda)
{
    return agenda->runs.taken == agenda->runs.count;
}

/* Finds the screens that a run has not reached by now: it will not either, or it is `pending`. */
static void sort_deferred(const struct yk_control *control, json_int_t serial, yk_local_time due,
                          json_t *left_out, json_t *pending)
{
    const char *id = NULL;
    json_t *value = NULL;

    json_object_foreach (yk_deferrals_at(control, serial, due), id, value) {
        struct yk_deferral deferral = yk_deferral_read(value);

        if (deferral.is_skipped ||
            yk_deferral_time(yk_scheduler_zone(control), due, deferral.delay_ms) >
                yk_control_wall_ms(control)) {
            json_object_set(left_out, id, json_true());
        } else if (yk_deferral_is_waiting(&deferral)) {
            json_object_set(pending, id, json_true());
        }
    }
}

static void plan(struct yk_agenda *agenda, struct yk_control *control, const struct yk_due_run *run)
{
    struct yk_schedule schedule = yk_schedule_read(control, run->name);
    struct yk_switch *planned = yk_schedule_plan(control, &schedule);

    if (planned != NULL) {
        json_t *pending = json_object();

        planned->left_out = json_object();
        sort_deferred(control, schedule.serial, run->due, planned->left_out, pending);
        yk_later_add(agenda->later, planned, run->position, run->has_run, pending);
        json_decref(pending);
        yk_switch_free(planned);
    }
}

const struct yk_due_run *yk_agenda_next(struct yk_agenda *agenda, struct yk_control *control)
{
    struct yk_due_runs *plans = &agenda->plans;

    assert(!yk_agenda_is_done(agenda));
    for (int i = 0; plans->taken < plans->count; i++) {
        if (i == PLANS_A_STEP) {
            return NULL;
        }
        plan(agenda, control, &plans->list[plans->taken++]);
    }
    return &agenda->runs.list[agenda->runs.taken++];
}
