#include "control/core/schedules/week.h"

#include <stdlib.h>

#include "control/core/schedules/deferrals.h"
#include "control/core/schedules/exception_dates.h"
#include "control/core/schedules/history.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/switching/tuning.h"

#define DAYS 7
#define DAYS_BEFORE 7 /* their runs may continue into the week */

/* Why a minute of an evening is of interest for a schedule. */
enum mark {
    ORDINARY = 1, /* by its weekdays or its date, in spite of `except` and exception dates */
    PLANNED = 2,
    RECORDED = 4 /* it has a result */
};

struct run {
    struct yk_timetable_entry *entry;
    yk_local_time due;
    yk_local_time place; /* in the calendar; a delay or a skipped hour makes it later */
    yk_local_time time;  /* when it runs, or has */
    const char *status;
    json_t *text;          /* owned; may be NULL */
    json_t *count;         /* as in struct yk_past_run */
    const char *exception; /* the name of the date that adds or skips it; NULL: none */
    bool takes_effect;
    bool is_partly_deferred;
};

struct day {
    int64_t evening;
    size_t count, omitted;
    struct run runs[YK_WEEK_DAY_RUNS_MAX]; /* by `place`, then by name */
};

struct week {
    const struct yk_rights *rights;
    const struct yk_zone *zone;
    const char *room;
    yk_local_time now;
    int64_t earliest; /* the first evening whose results are kept */
    struct day days[DAYS_BEFORE + DAYS];
    size_t lasting_count;
    const struct run *lasting[YK_WEEK_DAY_RUNS_MAX]; /* not replaced by the end of the day before */
};

/* One schedule, while its runs are collected. */
struct subject {
    struct yk_timetable_entry *entry;
    struct yk_schedule schedule;
    const json_t *record;
    bool is_seen;
    size_t recorded_count;
    yk_local_time recorded[YK_HISTORY_RUNS + 1];
};

/* ---- screens */

static bool is_shown(const struct week *week, const struct yk_device *screen)
{
    return yk_is_concerned(week->rights, week->room, screen);
}

static bool has_shown_screen(const struct week *week, struct yk_timetable_entry *entry)
{
    struct yk_targets targets = yk_timetable_targets(week->rights->control, entry);

    for (size_t i = 0; i < targets.count; i++) {
        if (is_shown(week, targets.list[i].screen)) {
            return true;
        }
    }
    return false;
}

/* True when `later` sets the source or the power of one of the screens of `run`. */
static bool replaces(const struct week *week, const struct run *run, const struct run *later)
{
    struct yk_targets own = yk_timetable_targets(week->rights->control, run->entry);
    struct yk_targets other = yk_timetable_targets(week->rights->control, later->entry);

    for (size_t i = 0, j = 0; i < own.count && j < other.count;) {
        const struct yk_target *target = &other.list[j];

        if (own.list[i].screen == target->screen &&
            (target->member == YK_TARGET_SOURCE || target->member == YK_SETTING_POWER) &&
            is_shown(week, target->screen)) {
            return true;
        }
        if (own.list[i].screen->serial < target->screen->serial) {
            i++;
        } else {
            j++;
        }
    }
    return false;
}

/* ---- one run */

static void set_result(const struct week *week, const struct subject *subject, struct run *run,
                       struct yk_past_run past)
{
    run->takes_effect = true;
    run->status = "past";
    if (!yk_sees_schedule(week->rights, subject->record)) {
        return;
    }
    run->status = yk_run_result_name(past.result);
    run->text = past.text != NULL ? json_string(past.text) : NULL;
    run->count = past.count;
    run->takes_effect = yk_past_run_has_effect(past);
    if (run->takes_effect && past.time_ms >= yk_zone_instant(week->zone, run->due) + YK_MINUTE_MS) {
        run->time = yk_zone_local(week->zone, past.time_ms);
    }
}

/* How the screens of a run were deferred. */
struct tally {
    size_t screens, skipped, delayed;
    struct yk_deferral skip, delay; /* any skip, and the shortest delay */
};

static struct tally count_deferred(const struct week *week, const struct run *run,
                                   const json_t *deferred)
{
    struct yk_targets targets = yk_timetable_targets(week->rights->control, run->entry);
    struct tally tally = {0};

    for (size_t i = 0; i < targets.count; i++) {
        const struct yk_device *screen = targets.list[i].screen;
        struct yk_deferral deferral =
            yk_deferral_read(json_object_get(deferred, yk_device_id(screen)));

        if ((i > 0 && screen == targets.list[i - 1].screen) || !is_shown(week, screen)) {
            continue;
        }
        tally.screens++;
        if (deferral.is_skipped) {
            tally.skipped++;
            tally.skip = deferral;
        } else if (yk_deferral_is_waiting(&deferral) &&
                   (tally.delayed++ == 0 || deferral.delay_ms < tally.delay.delay_ms)) {
            tally.delay = deferral;
        }
    }
    return tally;
}

static void apply_deferrals(const struct week *week, struct run *run)
{
    const json_t *deferred = yk_deferrals_at(week->rights->control, run->entry->serial, run->due);
    struct tally tally = deferred != NULL ? count_deferred(week, run, deferred) : (struct tally){0};
    size_t count = tally.skipped + tally.delayed;

    run->is_partly_deferred = count > 0 && count < tally.screens;
    if (count == 0 || run->is_partly_deferred) {
        return;
    }
    run->takes_effect = tally.delayed > 0;
    run->status = run->takes_effect ? "delayed" : "skipped";
    json_decref(run->text);
    run->text = tally.delay.lock != NULL
                    ? json_string("waits for a lock")
                    : json_sprintf("%s by %s", run->status,
                                   run->takes_effect ? tally.delay.by : tally.skip.by);
    run->place = run->time =
        yk_zone_local(week->zone, yk_deferral_time(week->zone, run->due, tally.delay.delay_ms));
}

/* Its `status` is NULL if there is nothing to show. */
static struct run describe(const struct week *week, const struct subject *subject, int64_t evening,
                           yk_local_time due, unsigned marks)
{
    const struct yk_control *control = week->rights->control;
    const struct yk_schedule *schedule = &subject->schedule;
    const char *exception = yk_text_of(yk_exception_of(subject->record, evening), "name");
    yk_local_time time = yk_zone_local(week->zone, yk_zone_instant(week->zone, due));
    struct run run = {.entry = subject->entry, .due = due, .place = time, .time = time};
    struct yk_past_run past = yk_history_at(control, schedule->serial, due);
    bool counts = schedule->is_enabled && due > yk_zone_reached(week->zone, schedule->from_ms);

    if (subject->is_seen && ((marks & PLANNED) != 0) != ((marks & ORDINARY) != 0)) {
        run.exception = exception;
    }
    if (counts && due > yk_schedule_start(control, schedule) &&
        yk_handled_next(&schedule->handled, &schedule->timing, due - 1) == due) {
        run.status = due > week->now ? "planned" : "waiting";
        run.takes_effect = true;
    } else if (past.exists && (due <= week->now || past.result != YK_RUN_MISSED)) {
        set_result(week, subject, &run, past);
    } else if (counts && (marks & PLANNED) != 0) {
        run.status = "past";
        run.takes_effect = true;
    } else if (marks == ORDINARY && (counts || (schedule->is_enabled && exception != NULL))) {
        run.status = "skipped";
    }
    if (run.status != NULL) {
        apply_deferrals(week, &run);
    }
    return run;
}

/* ---- collecting */

static void mark_all(uint8_t marks[YK_EVENING_END], struct yk_evening evening, enum mark mark)
{
    for (size_t i = 0; i < evening.count; i++) {
        marks[evening.minutes[i]] |= mark;
    }
}

static void mark_evening(uint8_t marks[YK_EVENING_END], const struct subject *subject,
                         int64_t evening)
{
    const struct yk_calendar_timing *timing = &subject->schedule.timing;
    yk_local_time midnight = evening * YK_DAY_MINUTES;
    yk_local_time end = midnight + YK_EVENING_END;
    struct yk_calendar_timing ordinary = *timing;

    ordinary.exception_count = 0;
    if (!yk_flag_of(subject->record, "added")) {
        mark_all(marks, yk_timing_usual(&ordinary, evening), ORDINARY);
    }
    for (yk_local_time at = yk_timing_next(timing, midnight); at < end;
         at = yk_timing_next(timing, at)) {
        marks[at - midnight] |= yk_timing_evening(timing, at) == evening ? PLANNED : 0;
    }
    for (size_t i = 0; i < subject->recorded_count; i++) {
        yk_local_time at = subject->recorded[i];

        if (midnight < at && at < end && yk_timing_evening(timing, at) == evening) {
            marks[at - midnight] |= RECORDED;
        }
    }
}

/* A full day keeps its earliest runs. */
static void insert(struct day *day, struct run run)
{
    if (day->count == YK_WEEK_DAY_RUNS_MAX) {
        day->omitted++;
        if (run.place >= day->runs[day->count - 1].place) {
            json_decref(run.text);
            return;
        }
        json_decref(day->runs[--day->count].text);
    }

    size_t index = day->count++;

    for (; index > 0 && day->runs[index - 1].place > run.place; index--) {
        day->runs[index] = day->runs[index - 1];
    }
    day->runs[index] = run;
}

static void collect_day(const struct week *week, struct day *day, const struct subject *subject)
{
    uint8_t marks[YK_EVENING_END] = {0};

    mark_evening(marks, subject, day->evening);
    for (int minute = 0; minute < YK_EVENING_END; minute++) {
        yk_local_time due = day->evening * YK_DAY_MINUTES + minute;

        if (marks[minute] == 0) {
            continue;
        }
        if (day->count == YK_WEEK_DAY_RUNS_MAX && due >= day->runs[day->count - 1].place) {
            day->omitted += subject->schedule.is_enabled || (marks[minute] & RECORDED) != 0;
            continue;
        }

        struct run run = describe(week, subject, day->evening, due, marks[minute]);

        if (run.status != NULL) {
            insert(day, run);
        }
    }
}

static void collect(struct week *week, struct yk_timetable_entry *entry)
{
    struct yk_control *control = week->rights->control;
    struct subject subject = {.entry = entry,
                              .schedule = yk_schedule_read(control, entry->name),
                              .record = yk_record(control, YK_SCHEDULES, entry->name)};

    subject.is_seen = yk_schedule_is_visible(week->rights, entry->name);
    if ((!subject.is_seen || week->room != NULL) && !has_shown_screen(week, entry)) {
        return;
    }
    subject.recorded_count = yk_history_list(control, entry->serial, subject.recorded);
    for (struct day *day = week->days; day < week->days + DAYS_BEFORE + DAYS; day++) {
        if (day->evening >= week->earliest) {
            collect_day(week, day, &subject);
        }
    }
}

/* ---- in the API */

/* The day's first run that replaces this one, which may be of an earlier day; NULL: none does. */
static const struct run *find_end(const struct week *week, const struct day *day,
                                  const struct run *run)
{
    for (const struct run *later = day->runs; run->takes_effect && later < day->runs + day->count;
         later++) {
        if (later->takes_effect && later->place > run->place && replaces(week, run, later)) {
            return later;
        }
    }
    return NULL;
}

/* Updates `lasting` to the end of this day. A run that would not replace itself shows nothing. */
static void pass_day(struct week *week, const struct day *day)
{
    size_t count = 0;

    for (size_t i = 0; i < week->lasting_count; i++) {
        if (find_end(week, day, week->lasting[i]) == NULL) {
            week->lasting[count++] = week->lasting[i];
        }
    }
    for (const struct run *run = day->runs; run < day->runs + day->count; run++) {
        if (count < YK_WEEK_DAY_RUNS_MAX && run->takes_effect && replaces(week, run, run) &&
            find_end(week, day, run) == NULL) {
            week->lasting[count++] = run;
        }
    }
    week->lasting_count = day->omitted == 0 ? count : 0;
}

static json_t *view_run(const struct week *week, const struct day *day, const struct run *run)
{
    const json_t *record = yk_record(week->rights->control, YK_SCHEDULES, run->entry->name);
    const struct run *end = find_end(week, day, run);
    yk_local_time midnight = day->evening * YK_DAY_MINUTES;

    return json_pack(
        "{s:s, s:s, s:s?, s:s, s:s, s:I, s:o?, s:s, s:O?, s:s?, s:b, s:O*}", "schedule",
        run->entry->name, "title", yk_schedule_title(week->rights->control, run->entry->name),
        "salvo",
        yk_schedule_is_visible(week->rights, run->entry->name) ? yk_text_of(record, "salvo") : NULL,
        "due_local", YK_LOCAL_TEXT(run->due), "time_local", YK_LOCAL_TEXT(run->time), "minute",
        (json_int_t)(run->place - midnight), "until",
        end != NULL ? json_integer(end->place - midnight) : NULL, "status", run->status, "text",
        run->text, "exception", run->exception, "partly_deferred", run->is_partly_deferred, "count",
        run->count);
}

static json_t *view_day(const struct week *week, const struct day *day)
{
    yk_local_time dawn = day->evening * YK_DAY_MINUTES + YK_DAWN;
    int64_t length_ms =
        yk_zone_instant(week->zone, dawn + YK_DAY_MINUTES) - yk_zone_instant(week->zone, dawn);
    json_t *runs = json_array(), *continued = json_array();

    for (size_t i = 0; i < week->lasting_count; i++) {
        json_array_append_new(continued, view_run(week, day, week->lasting[i]));
    }
    for (size_t i = 0; i < day->count; i++) {
        json_array_append_new(runs, view_run(week, day, &day->runs[i]));
    }
    return json_pack("{s:s, s:s?, s:I, s:o, s:o, s:I}", "date", YK_DATE_TEXT(day->evening),
                     "exception", yk_exception_name(week->rights, day->evening), "clock_change",
                     (json_int_t)(YK_DAY_MINUTES - length_ms / YK_MINUTE_MS), "runs", runs,
                     "continued", continued, "omitted", (json_int_t)day->omitted);
}

static void free_week(struct week *week)
{
    for (struct day *day = week->days; day < week->days + DAYS_BEFORE + DAYS; day++) {
        for (size_t i = 0; i < day->count; i++) {
            json_decref(day->runs[i].text);
        }
    }
    free(week);
}

static int64_t not_negative(int64_t day)
{
    return day > 0 ? day : 0;
}

json_t *yk_week_view(const struct yk_rights *rights, int64_t evening, const char *room)
{
    struct yk_control *control = rights->control;
    const struct yk_timetable *timetable = yk_scheduler_timetable(control);
    yk_local_time clock = yk_zone_local(yk_scheduler_zone(control), yk_control_wall_ms(control));
    int64_t today = not_negative(yk_evening_of(clock, 0));
    struct week *week = yk_allocate(sizeof *week);
    json_t *days = json_array();

    week->rights = rights;
    week->zone = yk_scheduler_zone(control);
    week->room = room;
    week->now = yk_schedule_now(control);
    week->earliest = not_negative(today - YK_HISTORY_DAYS);
    for (int i = 0; i < DAYS_BEFORE + DAYS; i++) {
        week->days[i].evening = not_negative(evening - yk_weekday_of(evening)) - DAYS_BEFORE + i;
    }
    for (size_t i = 0; i < timetable->count; i++) {
        collect(week, &timetable->entries[i]);
    }
    for (int i = 0; i < DAYS_BEFORE + DAYS; i++) {
        if (i >= DAYS_BEFORE) {
            json_array_append_new(days, view_day(week, &week->days[i]));
        }
        pass_day(week, &week->days[i]);
    }

    json_t *view = json_pack("{s:o, s:s, s:I, s:s, s:o}", "time_zone",
                             yk_text_value(week->zone->name), "today", YK_DATE_TEXT(today),
                             "minute", (json_int_t)(clock - today * YK_DAY_MINUTES), "earliest",
                             YK_DATE_TEXT(week->earliest), "days", days);

    free_week(week);
    return view;
}
