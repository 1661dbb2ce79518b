#include "control/core/schedules/scheduler.h"

#include <stdlib.h>

#include "base/natural.h"
#include "control/core/schedules/schedule.h"
#include "control/core/schedules/schedule_report.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/switching/preset_run.h"

#define TICKET UINT64_MAX /* of our runs; surfaces count theirs from 1 */
#define SCHEDULES_MAX 256
#define LATE_MS 10000
#define MISSED_COUNT_MAX 1000

struct yk_scheduler *yk_scheduler_new(void)
{
    struct yk_scheduler *scheduler = yk_allocate(sizeof *scheduler);

    scheduler->zone = (struct yk_zone){.name = "UTC", .count = 1};
    scheduler->heard_since = YK_TIME_NEVER;
    return scheduler;
}

static void show_all(struct yk_control *control)
{
    const char *name = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        yk_record_show(control, YK_SCHEDULES, name);
    }
}

void yk_scheduler_wake(struct yk_control *control)
{
    control->scheduler->review_at = control->now;
    show_all(control);
}

void yk_scheduler_set_zone(struct yk_control *control, const struct yk_zone *zone)
{
    control->scheduler->zone = *zone;
    yk_scheduler_wake(control);
}

void yk_scheduler_loaded(struct yk_control *control)
{
    yk_timeline_begin(&control->scheduler->timeline, control);
}

/* ---- running */

static void report_missed(struct yk_control *control, struct yk_schedule *schedule)
{
    yk_local_time start = yk_catch_up_start(control);
    yk_local_time from = yk_zone_reached(&control->scheduler->zone, schedule->from_ms);
    yk_local_time first =
        yk_timing_next(&schedule->timing, yk_handled_until(&schedule->handled, start, from));
    int count = 0;

    if (!schedule->is_enabled || first > start) {
        return;
    }
    for (yk_local_time at = first; at <= start && count < MISSED_COUNT_MAX; count++) {
        at = yk_timing_next(&schedule->timing, at);
    }
    yk_handled_add(&schedule->handled, (struct yk_span){start, start});
    yk_report_not_run(control, schedule, first, YK_RUN_MISSED,
                      json_sprintf("%s%d run%s more than %d h late; the control server or the "
                                   "screens were offline, or the clock was set forward",
                                   count == MISSED_COUNT_MAX ? "at least " : "", count,
                                   count > 1 ? "s were" : " was", YK_CATCH_UP_HOURS));
}

/* The stamp for a run's settings: just before its time, and above that of every run before it,
 * also of one at the same instant. A setting with this stamp or a later one is therefore the work
 * of a person, or of this run before a restart. */
static json_int_t stamp_of(struct yk_control *control, const char *name, yk_local_time due)
{
    const struct yk_zone *zone = &control->scheduler->zone;
    json_int_t due_ms = yk_zone_instant(zone, due);
    json_int_t stamp = due_ms - (yk_zone_reached(zone, due_ms) - due + 1) * SCHEDULES_MAX;
    const char *other = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(control, YK_SCHEDULES), other, record) {
        stamp += yk_natural_compare(other, name) < 0;
    }
    return stamp;
}

static json_t *who_runs(const struct yk_schedule *schedule)
{
    return json_pack("{s:s, s:s}", "account", schedule->owner, "surface", "schedule");
}

/* Returns a new object with what the other runs that are due will change; see later_runs.h. The
 * current schedule needs no look, since its later runs have the same values. */
static json_t *plan_later(struct yk_control *control, const char *current)
{
    yk_local_time now = yk_zone_reached(&control->scheduler->zone, yk_control_wall_ms(control));
    json_t *later = json_object();
    const char *name = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        struct yk_schedule schedule = yk_schedule_read(control, name);

        if (yk_text_is(name, current) || yk_schedule_next(control, &schedule) > now) {
            continue;
        }

        json_t *obstacle = yk_schedule_obstacle(control, &schedule);
        json_t *who = who_runs(&schedule);

        if (obstacle == NULL) {
            yk_preset_plan(control, schedule.salvo, who, later);
        }
        json_decref(who);
        json_decref(obstacle);
    }
    return later;
}

/* Returns NULL, or a new string that says why the preset did not start. */
static json_t *start_preset(struct yk_control *control, const struct yk_schedule *schedule,
                            yk_local_time due)
{
    json_int_t due_ms = yk_zone_instant(&control->scheduler->zone, due);
    json_int_t stamp = stamp_of(control, schedule->name, due);
    json_t *spared = yk_changed_screens(control, &control->scheduler->timeline, due_ms, stamp);
    json_t *later = plan_later(control, schedule->name);
    json_t *who = who_runs(schedule);
    json_t *row =
        json_pack("{s:s, s:f, s:o*}", "schedule", schedule->name, "due", (double)due_ms / 1000,
                  "late", yk_control_wall_ms(control) - due_ms >= LATE_MS ? json_true() : NULL);
    json_t *problem = yk_preset_run(control, &(struct yk_preset_run){.preset = schedule->salvo,
                                                                     .who = who,
                                                                     .row = row,
                                                                     .spared = spared,
                                                                     .later = later,
                                                                     .as_of_ms = stamp,
                                                                     .ticket = TICKET});

    json_decref(later);
    json_decref(spared);
    json_decref(who);
    json_decref(row);
    return problem;
}

static void run(struct yk_control *control, const char *name, yk_local_time due)
{
    struct yk_schedule schedule = yk_schedule_read(control, name);
    yk_local_time from = yk_zone_reached(&control->scheduler->zone, schedule.from_ms);
    yk_local_time after = yk_handled_until(&schedule.handled, yk_catch_up_start(control), from);
    json_t *problem = yk_schedule_obstacle(control, &schedule);

    yk_handled_add(&schedule.handled, (struct yk_span){after, due});
    problem = problem != NULL ? problem : start_preset(control, &schedule, due);
    if (problem != NULL) {
        yk_report_not_run(control, &schedule, due, YK_RUN_FAILED, problem);
    } else {
        control->scheduler->running = schedule.serial;
        yk_report_started(control, &schedule, due);
    }
}

/* Returns the earliest occurrence of all, and the name of its schedule. */
static yk_local_time find_first(struct yk_control *control, bool may_run, const char **first_name)
{
    yk_local_time first = YK_LOCAL_NEVER;
    const char *name = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        struct yk_schedule schedule = yk_schedule_read(control, name);

        if (may_run) {
            report_missed(control, &schedule);
        }

        yk_local_time next = yk_schedule_next(control, &schedule);

        if (next < first ||
            (next == first && *first_name != NULL && yk_natural_compare(name, *first_name) < 0)) {
            first = next;
            *first_name = name;
        }
    }
    return first;
}

/* Returns the time until the next review. */
static yk_time review(struct yk_control *control)
{
    struct yk_scheduler *scheduler = control->scheduler;
    bool may_run = scheduler->zone.count > 0 && yk_scheduler_delay(control) == NULL;
    const char *name = NULL;
    yk_local_time first = find_first(control, may_run, &name);
    json_int_t wait_ms =
        name != NULL ? yk_zone_instant(&scheduler->zone, first) - yk_control_wall_ms(control)
                     : 60 * YK_MINUTE_MS;
    bool is_delayed = wait_ms <= 0 && !may_run;

    control->is_caught_up = name == NULL || scheduler->zone.count == 0 || (may_run && wait_ms > 0);
    if (is_delayed != scheduler->is_delayed) {
        scheduler->is_delayed = is_delayed;
        show_all(control);
    }
    if (wait_ms <= 0 && may_run) {
        run(control, name, first);
        wait_ms = 1;
    }
    yk_report_problems(control);
    if (!may_run && (wait_ms <= 0 || wait_ms > 1000)) {
        return YK_SECOND;
    }
    return yk_time_of_ms((uint64_t)wait_ms);
}

void yk_scheduler_advance(struct yk_control *control)
{
    struct yk_scheduler *scheduler = control->scheduler;

    if (control->observer.site.peers.live_count == 0) {
        scheduler->heard_since = YK_TIME_NEVER;
    } else if (scheduler->heard_since == YK_TIME_NEVER) {
        scheduler->heard_since = control->now;
    }
    if (!control->is_loaded || control->is_stopping || scheduler->running != 0 ||
        !yk_control_is_due(control, scheduler->review_at)) {
        return;
    }
    if (json_object_size(yk_records(control, YK_SCHEDULES)) == 0) {
        control->is_caught_up = true;
        yk_report_problems(control);
        scheduler->review_at = YK_TIME_NEVER;
        return;
    }
    scheduler->review_at = control->now + review(control);
    yk_control_is_due(control, scheduler->review_at);
}

/* Takes the answer to our run out of the effects. Returns NULL when it has not come. */
static json_t *remove_answer(struct yk_control *control)
{
    for (struct yk_control_effect **at = &control->effects; *at != NULL; at = &(*at)->next) {
        struct yk_control_effect *effect = *at;

        if (effect->kind == YK_CONTROL_ANSWER && effect->ticket == TICKET) {
            json_t *answer = effect->json;

            *at = effect->next;
            control->effects_end = effect->next == NULL ? at : control->effects_end;
            free(effect);
            return answer;
        }
    }
    return NULL;
}

void yk_scheduler_collect(struct yk_control *control)
{
    static const char *const inputs[] = {YK_SCHEDULES, "salvos", "accounts", "rooms"};
    struct yk_scheduler *scheduler = control->scheduler;
    json_t *answer = scheduler->running != 0 ? remove_answer(control) : NULL;
    bool needs_review = answer != NULL;

    yk_timeline_update(&scheduler->timeline, control);
    for (size_t i = 0; i < sizeof inputs / sizeof *inputs; i++) {
        if (json_object_get(control->changed, inputs[i]) != NULL) {
            needs_review = true;
            if (i > 0) { /* they decide who sees a schedule, and whether it can run */
                show_all(control);
            }
        }
    }
    if (answer != NULL) {
        yk_report_result(control, scheduler->running, answer);
        scheduler->running = 0;
        json_decref(answer);
    }
    yk_report_revisions(control);
    if (needs_review) {
        scheduler->review_at = control->now;
        yk_control_is_due(control, control->now + 1);
    }
}
