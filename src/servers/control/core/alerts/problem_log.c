#include "control/core/alerts/problem_log.h"

#include "control/core/access/call.h"
#include "control/core/alerts/alert_text.h"
#include "control/core/model/device_status.h"
#include "control/core/model/verdicts.h"
#include "core/wire/times.h"

#define ENTRIES "problems"
#define CLOCK "problem_clock"
#define CLOCK_KEY "now"
#define AFTER (10 * YK_SECOND)
#define RECOVERY (20 * YK_SECOND)
#define COUNT_INTERVAL (60 * YK_SECOND) /* between two writes that only count further failures */
#define BURST 100 /* keeps the rows of one save few, since edits and switches wait for it */
#define CLOCK_TOLERANCE_MS 2000
#define HOUR_MS (60 * YK_MINUTE_MS)
#define DOWNTIME_MAX_MS (30 * 24 * HOUR_MS) /* more between two runs is taken for a clock step */

static int64_t ms_of(yk_time time)
{
    return (int64_t)(time / YK_MS);
}

static int64_t within(int64_t value, int64_t most)
{
    return value < 0 ? 0 : value < most ? value : most;
}

static json_t *seconds(int64_t ms)
{
    return json_real((double)ms / 1000);
}

/* What the wall clock, as it is set now, read at this monotonic time. */
static json_t *wall_time(const struct yk_control *control, int64_t monotonic_ms)
{
    return seconds(yk_control_wall_ms(control) - (ms_of(control->now) - monotonic_ms));
}

static json_t *row_of(const struct yk_control *control, const struct yk_problem_report *report)
{
    return json_object_get(yk_record(control, ENTRIES, YK_KEY_OF(report->id)), "row");
}

static void save_entry(struct yk_control *control, struct yk_problem_report *report, json_t *row)
{
    const char *key = YK_KEY_OF(report->id);
    int64_t down_ms = ms_of(yk_report_tally(report, YK_OUTLET_LOG).down);

    json_object_set_new(yk_records(control, ENTRIES), key,
                        json_pack("{s:O, s:I, s:I, s:I}", "row", row, "began_ms",
                                  (json_int_t)report->entry.began_ms, "down_ms",
                                  (json_int_t)down_ms, "written_ms",
                                  (json_int_t)ms_of(control->now)));
    if (report->entry.is_inherited) {
        json_object_set_new(yk_record(control, ENTRIES, key), "counted_ms",
                            json_integer(report->entry.counted_ms));
    }
    yk_record_save(control, ENTRIES, key);
    report->entry.written_at = control->now;
}

static void write_row(struct yk_control *control, struct yk_problem_report *report, json_t *row)
{
    json_t *problem = json_object_get(row, "problem");

    json_object_set_new(problem, "began", wall_time(control, report->entry.began_ms));
    json_object_set_new(problem, "failures",
                        json_integer(yk_report_tally(report, YK_OUTLET_LOG).failures));
    save_entry(control, report, row);
    yk_control_log(control, row);
    json_array_append(control->new_rows, row);
}

/* The cause without names, for accounts that may not see them. */
static const char *detail_of(const struct yk_problem_report *report)
{
    const struct yk_alert_finding *first = &report->members[0]->found;

    if (first->subject != YK_SUBJECT_NODE) {
        return first->subject == YK_SUBJECT_WALL ? "a video wall is incomplete"
                                                 : "the control server has a problem";
    }
    for (size_t i = 1; i < report->count; i++) {
        if (report->members[i]->found.cause != first->cause) {
            return "several faults";
        }
    }
    return first->fault == YK_FAULT_OFFLINE ? "offline" : yk_fault_info(first->cause)->detail;
}

/* Marks a screen that is not dark, because it shows its fallback. Returns `screen`. */
static json_t *mark_fallback(const struct yk_control *control, json_t *screen)
{
    const struct yk_device *device = yk_device_find(control, yk_text_of(screen, "id"));

    if (device != NULL && yk_device_fallback(control, device)->size > 0) {
        json_object_set(screen, "fallback", json_true());
    }
    return screen;
}

/* Adds what an alert does not say: each fault's label, and whether a picture remained. */
static void add_impact(const struct yk_control *control, const struct yk_problem_report *report,
                       json_t *problem)
{
    json_t *nodes = json_object_get(problem, "nodes"), *item = NULL;
    bool is_degraded = true;
    size_t i = 0;

    json_array_foreach (nodes, i, item) {
        struct yk_node_verdict verdict = {.fault = report->members[i]->found.cause,
                                          .is_uncontrolled = yk_flag_of(item, "uncontrolled")};

        json_object_set_new(item, "label", json_string(yk_verdict_words(&verdict)->label));
        json_object_set_new(item, "offline", json_string(yk_verdict_offline(&verdict)));
        is_degraded &= yk_fault_leaves_picture(report->members[i]->found.fault);
    }
    json_array_foreach (json_object_get(problem, "screens"), i, item) {
        mark_fallback(control, item);
    }
    json_object_set(problem, "degraded", json_boolean(is_degraded));
}

static void open_entry(struct yk_control *control, struct yk_problem_report *report)
{
    json_t *problem = yk_alert_describe(control, report);
    json_t *members =
        json_pack("{s:O, s:o}", "summary", json_object_get(problem, "summary"), "problem", problem);
    json_t *row = yk_row_new(control, members, "problem");

    json_object_del(problem, "summary");
    add_impact(control, report, problem);
    json_object_update_new(problem,
                           json_pack("{s:s, s:n, s:n, s:n, s:[]}", "detail", detail_of(report),
                                     "ended", "duration", "down", "remaining"));
    report->id = yk_integer_of(row, "request");
    report->entry.began_ms = ms_of(yk_report_tally(report, YK_OUTLET_LOG).since);
    yk_clock_annotate(control, row);
    write_row(control, report, row);
    json_decref(members);
    json_decref(row);
}

/* Adds the screens that were switched on, or to the failed source, since. True if there are any. */
static bool add_screens(const struct yk_control *control, const struct yk_problem_report *report,
                        json_t *screens)
{
    json_t *listed = json_object(), *item = NULL;
    size_t before = json_array_size(screens), n = 0;

    json_array_foreach (screens, n, item) {
        json_object_set(listed, yk_text_of(item, "id"), json_true());
    }
    for (size_t i = 0; i < report->count; i++) {
        const struct yk_tracked *problem = report->members[i];

        json_array_foreach (problem->state == YK_PROBLEM_FAILING ? problem->found.screens : NULL, n,
                            item) {
            if (json_object_get(listed, json_string_value(item)) == NULL) {
                json_object_set(listed, json_string_value(item), json_true());
                json_array_append_new(
                    screens,
                    mark_fallback(control, yk_alert_node(control, json_string_value(item))));
            }
        }
    }
    json_decref(listed);
    return json_array_size(screens) > before;
}

static bool has_all_recovered(const struct yk_problem_report *report)
{
    for (size_t i = 0; i < report->count; i++) {
        if (report->members[i]->state != YK_PROBLEM_RECOVERED) {
            return false;
        }
    }
    return true;
}

/* Without this, each restart would set the time until the alert back to zero. */
static void resume_alert_tallies(const struct yk_control *control,
                                 const struct yk_problem_report *report)
{
    yk_time down =
        (yk_time)within(ms_of(control->now) - report->entry.counted_ms, INT64_MAX) * YK_MS;

    for (size_t i = 0; i < report->count; i++) {
        struct yk_tracked *problem = report->members[i];
        struct yk_alert_tally *tally = &problem->tallies[YK_OUTLET_ALERTS];

        if (problem->state >= YK_PROBLEM_SETTLING && !problem->found.is_unneeded) {
            tally->since -= yk_earlier(down, tally->since);
            tally->down += down;
        }
    }
}

static void continue_entry(struct yk_control *control, struct yk_problem_report *report)
{
    json_t *row = row_of(control, report), *problem = json_object_get(row, "problem");
    bool has_failed_again =
        yk_report_tally(report, YK_OUTLET_LOG).failures != yk_integer_of(problem, "failures");

    if (report->is_restored) {
        resume_alert_tallies(control, report);
    }
    report->entry.is_end_unseen =
        (report->is_restored || report->entry.is_end_unseen) && has_all_recovered(report);
    if (add_screens(control, report, json_object_get(problem, "screens")) ||
        (has_failed_again && control->now - report->entry.written_at >= COUNT_INTERVAL)) {
        write_row(control, report, row);
    }
}

static void set_end(const struct yk_control *control, json_t *problem, int64_t began_ms,
                    int64_t ended_ms, int64_t down_ms)
{
    int64_t duration_ms = within(ended_ms - began_ms, INT64_MAX);

    json_object_update_new(
        problem, json_pack("{s:o, s:o, s:o, s:o}", "began", wall_time(control, began_ms), "ended",
                           wall_time(control, began_ms + duration_ms), "duration",
                           seconds(duration_ms), "down", seconds(within(down_ms, duration_ms))));
}

static void close_entry(struct yk_control *control, struct yk_problem_report *report)
{
    json_t *row = row_of(control, report), *problem = json_object_get(row, "problem");
    yk_time ended = 0;

    for (size_t i = 0; i < report->count; i++) {
        const struct yk_tracked *member = report->members[i];

        if (member->state == YK_PROBLEM_RECOVERED && member->recovered_at > ended) {
            ended = member->recovered_at;
        }
    }
    set_end(control, problem, report->entry.began_ms, ms_of(ended),
            ms_of(yk_report_tally(report, YK_OUTLET_LOG).down));
    json_object_set_new(problem, "remaining", yk_report_remaining(report, YK_OUTLET_LOG));
    if (report->entry.is_end_unseen) {
        json_object_set(problem, "end_unseen", json_true());
    }
    write_row(control, report, row);
    yk_record_drop(control, ENTRIES, YK_KEY_OF(report->id));
}

struct yk_reports yk_problem_log_reports(yk_time alert_after)
{
    return (struct yk_reports){.outlet = YK_OUTLET_LOG,
                               .after = alert_after < AFTER ? alert_after : AFTER,
                               .recovery = RECOVERY,
                               .burst = BURST,
                               .opened = open_entry,
                               .continued = continue_entry,
                               .closed = close_entry};
}

/* ---- across a restart */

void yk_problem_log_save_clock(struct yk_control *control)
{
    const json_t *saved = yk_record(control, CLOCK, CLOCK_KEY);
    int64_t elapsed_ms = ms_of(control->now) - yk_integer_of(saved, "monotonic_ms");
    int64_t step_ms = yk_control_wall_ms(control) - yk_integer_of(saved, "wall_ms") - elapsed_ms;

    if (json_object_size(yk_records(control, ENTRIES)) > 0 &&
        (json_object_get(control->unsaved, ENTRIES) != NULL || elapsed_ms > HOUR_MS ||
         step_ms > CLOCK_TOLERANCE_MS || step_ms < -CLOCK_TOLERANCE_MS)) {
        json_object_set_new(yk_records(control, CLOCK), CLOCK_KEY,
                            json_pack("{s:I, s:I}", "monotonic_ms", (json_int_t)ms_of(control->now),
                                      "wall_ms", yk_control_wall_ms(control)));
        yk_record_save(control, CLOCK, CLOCK_KEY);
    }
}

/* What the monotonic clock of the last run would read now. */
static int64_t earlier_clock_now(const struct yk_control *control)
{
    const json_t *saved = yk_record(control, CLOCK, CLOCK_KEY);
    int64_t gap_ms = yk_control_wall_ms(control) - yk_integer_of(saved, "wall_ms");
    bool is_plausible =
        gap_ms > 0 && gap_ms <= DOWNTIME_MAX_MS && control->clocks.verdict != YK_CLOCK_DISPUTED;

    return yk_integer_of(saved, "monotonic_ms") + (is_plausible ? gap_ms : 0);
}

/* How long a problem has counted towards its alert. The first restart counts nothing, because
 * devices need the whole delay to start after a power cut. Further ones add up if they are close. */
static int64_t counted_before(const json_t *record, int64_t then_ms)
{
    bool is_close = json_object_get(record, "counted_ms") != NULL &&
                    then_ms - yk_integer_of(record, "written_ms") < ms_of(YK_PROBLEM_MEMORY);

    return is_close ? then_ms - yk_integer_of(record, "counted_ms") : 0;
}

/* The problem counts as having continued while the server did not run. */
static void restore_entry(struct yk_control *control, struct yk_reports *reports,
                          struct yk_tracker *tracker, const char *key, int64_t then_ms)
{
    const json_t *record = yk_record(control, ENTRIES, key);
    json_t *row = json_object_get(record, "row"), *problem = json_object_get(row, "problem");
    json_int_t id = yk_integer_of(row, "request");
    int64_t age_ms = within(then_ms - yk_integer_of(record, "began_ms"), INT64_MAX);
    int64_t down_ms = within(
        yk_integer_of(record, "down_ms") + then_ms - yk_integer_of(record, "written_ms"), age_ms);
    struct yk_problem_report *report =
        yk_text_is(key, YK_KEY_OF(id)) ? yk_reports_restore(reports, tracker, id, problem) : NULL;

    if (report == NULL) { /* a new entry was opened while the database was unavailable */
        if (problem != NULL) {
            set_end(control, problem, ms_of(control->now) - age_ms, ms_of(control->now), down_ms);
            json_object_set(problem, "end_unseen", json_true());
            yk_control_log(control, row);
        }
        yk_record_drop(control, ENTRIES, key);
        return;
    }
    report->entry.began_ms = ms_of(control->now) - age_ms;
    report->entry.is_inherited = true;
    report->entry.counted_ms = ms_of(control->now) - counted_before(record, then_ms);
    for (size_t i = 0; i < report->count; i++) {
        report->members[i]->tallies[YK_OUTLET_LOG] =
            (struct yk_alert_tally){.failures = (unsigned)yk_integer_of(problem, "failures"),
                                    .since = control->now,
                                    .down = (yk_time)down_ms * YK_MS};
    }
    save_entry(control, report, row);
}

void yk_problem_log_restore(struct yk_control *control, struct yk_reports *reports,
                            struct yk_tracker *tracker)
{
    int64_t then_ms = earlier_clock_now(control);
    json_t *known = yk_reports_keys(reports), *record = NULL;
    const char *key = NULL;
    void *next = NULL;

    json_object_foreach_safe (yk_records(control, ENTRIES), next, key, record) {
        if (json_object_get(known, key) == NULL) {
            restore_entry(control, reports, tracker, key, then_ms);
        }
    }
    json_decref(known);
}
