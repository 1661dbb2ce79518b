#include "control/core/schedules/schedule_report.h"

#include <stdlib.h>

#include "control/core/schedules/history.h"
#include "control/core/schedules/lost_screens.h"
#include "control/core/schedules/run_channels.h"
#include "control/core/schedules/run_parts.h"
#include "control/core/schedules/run_tally.h"
#include "control/core/schedules/schedule_problem.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/schedules/unanswered.h"
#include "control/core/switching/switch.h"
#include "control/core/switching/switch_results.h"

/* Returns the schedule's new `last`. */
static json_t *set_last(struct yk_control *control, const struct yk_schedule *schedule,
                        yk_local_time due, enum yk_run_result result, json_t *text)
{
    int64_t due_ms = yk_zone_instant(yk_scheduler_zone(control), due);
    json_t *last =
        json_pack("{s:f, s:s, s:f, s:n, s:s, s:o}", "due", (double)due_ms / 1000, "due_local",
                  YK_LOCAL_TEXT(due), "time", (double)yk_control_wall_ms(control) / 1000, "request",
                  "result", yk_run_result_name(result), "text", text);

    yk_history_keep_last(control, schedule->serial);
    json_object_set_new(yk_schedule_save_progress(control, schedule), "last", last);
    json_object_del(yk_schedule_save_progress(control, schedule), YK_MISSED_SCREENS);
    yk_record_show(control, YK_SCHEDULES, schedule->name);
    return last;
}

void yk_report_not_run(struct yk_control *control, const struct yk_schedule *schedule,
                       const struct yk_due_run *run, enum yk_run_result result, json_t *text)
{
    json_t *last = set_last(control, schedule, run->due, result, text);
    json_t *summary = json_sprintf("schedule %s did not run at %s: %s", schedule->name,
                                   YK_LOCAL_TEXT(run->due), json_string_value(text));
    json_t *members =
        json_pack("{s:s?, s:s, s:s, s:s?, s:O, s:O, s:O, s:o*}", "account", schedule->owner,
                  "surface", "schedule", "schedule", schedule->name, "salvo", schedule->salvo,
                  "due", json_object_get(last, "due"), "text", summary, "summary", summary,
                  "delayed", run->delay_ms > 0 ? json_true() : NULL);
    json_t *row = yk_row_new(control, members, "schedule");

    yk_run_parts_forget(control, schedule->serial, run->due);
    json_object_set(last, "request", json_object_get(row, "request"));
    yk_row_publish(control, row);
    yk_control_emit(control, YK_CONTROL_NOTE, summary);
    json_decref(members);
}

static bool has_failed_since(const json_t *last, double due)
{
    static const enum yk_run_result failures[] = {YK_RUN_PARTIAL, YK_RUN_FAILED, YK_RUN_MISSED};

    for (size_t i = 0; i < sizeof failures / sizeof *failures; i++) {
        if (yk_text_is(yk_text_of(last, "result"), yk_run_result_name(failures[i]))) {
            return json_number_value(json_object_get(last, "due")) >= due;
        }
    }
    return false;
}

void yk_report_started(struct yk_control *control, const struct yk_schedule *schedule,
                       const struct yk_due_run *run, const struct yk_switch *request)
{
    double due = (double)yk_zone_instant(yk_scheduler_zone(control), run->due) / 1000;
    json_t *progress = yk_schedule_save_progress(control, schedule);

    json_object_del(progress, YK_LOST_SCREENS);
    yk_lost_screens_find(control, schedule, yk_object_in(progress, YK_LOST_SCREENS));
    yk_run_channels_expect(progress, run, request);
    yk_unanswered_expect(progress, run->due, request);
    yk_history_settle_last(control, schedule->serial);
    yk_run_parts_begin(control, schedule->serial, run, request->request);

    json_t *before = yk_schedule_last(control, schedule->serial);
    bool is_same_run = yk_history_last_due(control, schedule->serial) == run->due;
    bool has_only_met_locks =
        run->has_met_lock && is_same_run &&
        json_equal(json_object_get(progress, "locked_run"), json_object_get(before, "request"));

    /* A failure stays on show, so that a crash during this part does not end its alert. */
    if (run->delay_ms > 0 && !has_only_met_locks && has_failed_since(before, due)) {
        if (yk_run_parts_due(control, schedule->serial, request->request) == run->due &&
            is_same_run) {
            json_object_set_new(before, "time",
                                json_real((double)yk_control_wall_ms(control) / 1000));
        }
        return;
    }

    json_t *last = set_last(control, schedule, run->due, YK_RUN_RUNNING,
                            json_string("waiting for the screens"));

    json_object_set_new(last, "request", json_integer(request->request));
}

/* ---- the result of a run */

/* Returns the current name of a schedule; NULL: it was deleted. */
static const char *name_of(const struct yk_control *control, json_int_t serial,
                           const char *old_name)
{
    const char *name = NULL;
    json_t *record = NULL;

    if (yk_integer_of(yk_record(control, YK_SCHEDULES, old_name), "serial") == serial) {
        return old_name;
    }
    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        if (yk_integer_of(record, "serial") == serial) {
            return name;
        }
    }
    return NULL;
}

/* A run that is refused for a further screen is a new problem. */
static void set_incomplete(json_t *progress, json_t *refused, json_t *request)
{
    json_t *old = json_object_get(progress, "incomplete"), *value = NULL;
    bool is_new = old == NULL;
    const char *screen = NULL;

    json_object_foreach (refused, screen, value) {
        is_new = is_new || !yk_flag_of(json_object_get(old, "screens"), screen);
    }
    json_object_set_new(progress, "incomplete",
                        json_pack("{s:O, s:O}", "screens", refused, "since",
                                  is_new ? request : json_object_get(old, "since")));
}

struct outcome {
    struct yk_run_tally tally; /* of all its parts so far */
    enum yk_run_result result;
    yk_local_time due; /* as from yk_run_parts_due */
    bool is_last;      /* it is the one that the schedule shows */
    bool has_run, lacks_channel, has_lost_screens, is_refused, is_incomplete;
};

/* Only this part tells why a channel is missing now. Likewise, a later run has its own refusals. */
static struct yk_run_tally count_parts(struct yk_control *control,
                                       const struct yk_schedule *schedule, const json_t *answer,
                                       bool is_overtaken, char text[YK_REFUSAL_MAX])
{
    struct yk_rights rights = yk_rights_of(control, schedule->owner);
    json_t *results = yk_run_parts_add(control, schedule->serial, answer);
    struct yk_run_tally whole = yk_run_tally_of(&rights, results, text);
    struct yk_run_tally part =
        yk_run_tally_of(&rights, json_object_get(answer, "results"), (char[YK_REFUSAL_MAX]){});

    json_decref(whole.causes);
    json_decref(is_overtaken ? whole.refused : part.refused);
    whole.causes = part.causes;
    whole.refused = is_overtaken ? part.refused : whole.refused;
    json_decref(results);
    return whole;
}

static struct outcome assess(struct yk_control *control, const struct yk_schedule *schedule,
                             json_t *progress, const json_t *answer, char text[YK_REFUSAL_MAX])
{
    yk_local_time due =
        yk_run_parts_due(control, schedule->serial, yk_integer_of(answer, "request"));
    bool is_overtaken =
        due != YK_LOCAL_NEVER && yk_timing_next(&schedule->timing, due) <= yk_schedule_now(control);
    struct yk_run_tally tally = count_parts(control, schedule, answer, is_overtaken, text);
    const json_t *last = json_object_get(progress, "last");
    struct outcome run = {
        .tally = tally,
        .due = due,
        .is_last = yk_integer_of(last, "request") == yk_integer_of(answer, "request") ||
                   due == yk_history_last_due(control, schedule->serial),
        .lacks_channel = yk_run_channels_check(control, progress, tally.causes, text)};
    json_t *lost = json_object_get(progress, YK_LOST_SCREENS), *need = NULL;
    const char *source = NULL;

    /* Unlike a refusal, a missed channel is a problem only until somebody corrects it. */
    json_object_foreach (json_object_get(progress, "channels"), source, need) {
        json_object_del(tally.refused, source);
    }
    run.has_run = run.lacks_channel
                      ? tally.result != YK_RUN_FAILED || yk_flag_of(last, "incomplete")
                      : tally.result == YK_RUN_OK || tally.result == YK_RUN_PARTIAL;
    run.has_lost_screens = run.has_run && json_object_size(lost) > 0;
    if (run.has_lost_screens) {
        json_object_update(tally.refused, lost);
    }
    run.is_refused = json_object_size(tally.refused) > 0;
    /* A flaw has no refused screen if, for example, a room is empty. */
    run.is_incomplete =
        run.has_run &&
        (run.is_refused ||
         yk_timetable_flaw(control, yk_scheduler_entry(control, schedule->name)) != NULL);
    run.result =
        run.has_run && (run.lacks_channel || run.is_incomplete) ? YK_RUN_PARTIAL : tally.result;
    return run;
}

/* Appends the reasons for a partial run that the results of its screens do not show. */
static void append_reasons(char text[YK_REFUSAL_MAX], const struct outcome *run)
{
    if (run->has_lost_screens) {
        yk_append(text, YK_REFUSAL_MAX, "; ",
                  "its owner no longer has access to its other screens");
    }
    if (run->is_incomplete && !run->is_refused && !run->tally.names_refusal) {
        yk_append(text, YK_REFUSAL_MAX, "; ", "its preset cannot run completely");
    }
}

void yk_report_result(struct yk_control *control, json_int_t serial, const char *old_name,
                      const json_t *answer)
{
    const char *name = name_of(control, serial, old_name);

    if (name == NULL) {
        return;
    }

    char text[YK_REFUSAL_MAX] = "";
    struct yk_schedule schedule = yk_schedule_read(control, name);
    json_t *progress = yk_schedule_save_progress(control, &schedule);
    json_t *last = json_object_get(progress, "last"), *request = json_object_get(answer, "request");
    const struct outcome run = assess(control, &schedule, progress, answer, text);
    bool lacks_response = yk_unanswered_review(control, name);

    append_reasons(text, &run);
    if (run.is_incomplete) {
        set_incomplete(progress, run.tally.refused, request);
    } else if (run.has_run && run.is_last) {
        json_object_del(progress, "incomplete");
    }
    json_decref(run.tally.refused);
    json_decref(run.tally.causes);
    yk_run_channels_review(control, name);

    bool is_due_to_screens =
        run.result == YK_RUN_FAILED && !run.is_refused &&
        (run.tally.unanswered > 0 ? !run.tally.has_channels : run.tally.locked > 0);
    json_t *shown = json_pack("{s:s, s:o, s:{s:I, s:I}}", "result", yk_run_result_name(run.result),
                              "text", yk_text_value(text), "count", "done",
                              (json_int_t)run.tally.done, "total", (json_int_t)run.tally.total);

    if (!run.is_last) { /* see yk_report_started */
        json_object_update(json_object_get(json_object_get(progress, "past"), YK_KEY_OF(run.due)),
                           shown);
    }
    if (!run.is_last && (run.result != YK_RUN_FAILED || is_due_to_screens) && !run.is_refused &&
        !run.lacks_channel) {
        json_decref(shown);
        return;
    }
    json_object_update_new(last, shown);
    if (yk_integer_of(last, "request") <
        json_integer_value(request)) { /* an earlier part may be revised */
        json_object_set(last, "request", request);
    }
    if (is_due_to_screens) {
        json_object_set(progress, "locked_run", json_object_get(last, "request"));
    }
    json_object_set_new(last, "incomplete",
                        json_boolean(run.result == YK_RUN_PARTIAL &&
                                     (run.lacks_channel || lacks_response ||
                                      json_object_get(progress, "incomplete") != NULL)));
    yk_record_show(control, YK_SCHEDULES, name);
    /* The journal is then the only place that keeps it. */
    if (json_object_get(control->notes, "database") != NULL) {
        yk_control_emit(
            control, YK_CONTROL_NOTE,
            json_sprintf("schedule %s ran (%s), but the database cannot record it", name, text));
    }
}

static void revise(struct yk_control *control, const struct yk_switch *request)
{
    const char *serial = NULL;
    json_t *progress = NULL;

    json_object_foreach (yk_records(control, YK_SCHEDULE_RUNS), serial, progress) {
        json_int_t number = strtoll(serial, NULL, 10);

        if (yk_integer_of(json_object_get(progress, "last"), "request") == request->request ||
            yk_run_parts_due(control, number, request->request) ==
                yk_history_last_due(control, number)) {
            json_t *answer = json_pack("{s:I, s:o}", "request", request->request, "results",
                                       yk_switch_answer_results(request));

            if (yk_scheduler_is_running(control, number)) { /* that part's result will include it */
                json_decref(yk_run_parts_add(control, number, answer));
            } else {
                yk_report_result(control, number, yk_text_of(request->row, "schedule"), answer);
            }
            json_decref(answer);
            return;
        }
    }
}

void yk_report_revisions(struct yk_control *control)
{
    if (!control->has_revised_switch) {
        return;
    }
    control->has_revised_switch = false;
    for (struct yk_switch *request = control->switches; request != NULL; request = request->next) {
        if (request->is_revised && yk_text_of(request->row, "schedule") != NULL) {
            revise(control, request);
        }
        request->is_revised = false;
    }
}

/* This text is for the journal; each account gets its own (yk_view_notes). */
void yk_report_problems(struct yk_control *control)
{
    struct yk_rights rights = yk_rights_of(control, YK_CONTROL_ROOT);
    json_t *note = yk_schedules_note(&rights);

    if (!control->scheduler->timetable.has_backlog) {
        yk_control_note(control, YK_SCHEDULES, note != NULL ? json_string_value(note) : "");
    }
    json_decref(note);
}
