#include "control/core/schedules/schedule_report.h"

#include <stdlib.h>
#include <string.h>

#include "control/core/access/names.h"
#include "control/core/schedules/history.h"
#include "control/core/schedules/lost_screens.h"
#include "control/core/schedules/run_channels.h"
#include "control/core/schedules/schedule_problem.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/switching/later_runs.h"
#include "control/core/switching/setting_lines.h"
#include "control/core/switching/switch.h"
#include "control/core/switching/switch_results.h"
#include "control/core/switching/tuning.h"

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
    if (run->delay_ms > 0 && has_failed_since(yk_schedule_last(control, schedule->serial), due)) {
        return;
    }

    json_t *last = set_last(control, schedule, run->due, YK_RUN_RUNNING,
                            json_string("waiting for the screens"));

    json_object_set_new(last, "request", json_integer(request->request));
}

/* ---- the result of a run */

/* What became of a screen. Of its several results, the last in this order counts. */
enum fate {
    LACKING,
    DEFERRED,
    LATER,
    ENDED,
    TOO_LATE,
    DONE,
    CHANGED,
    OFFLINE,
    UNCONFIRMED,
    NO_SOURCE,
    FAULTY,
    LOCKED,
    UNANSWERED,
    FORBIDDEN,
    REFUSED,
    FATES
};

struct tally {
    size_t total, screens[FATES];
    size_t channels;     /* of `total` */
    bool has_effect;     /* something was saved, will be, or was left alone on purpose */
    const char *refusal; /* the first one's text; borrowed */
    int refusal_size;    /* without a suggested name, which may be another room's */
    size_t lacking;      /* screens that skipped a setting, whatever else became of them */
    yk_setting_set lacked;
    json_t *refused; /* {SCREEN: true}; those that are not allowed too */
    json_t *causes;  /* for yk_run_channels_check */
};

/* Why a channel was not set; NULL: it was. It names nothing, because any room may read it. */
static const char *cause_of(enum fate fate)
{
    static const char *const causes[FATES] = {[DEFERRED] = "the channel was delayed or skipped",
                                              [LATER] = "a later run has another channel",
                                              [TOO_LATE] = "a late run changes no channel",
                                              [CHANGED] = "somebody has chosen another channel",
                                              [UNCONFIRMED] = "the tuner has not confirmed it",
                                              [LOCKED] = "a screen on that source is locked",
                                              [UNANSWERED] = "the source did not respond",
                                              [FORBIDDEN] = "another room shows that source"};

    return fate == DONE ? NULL : causes[fate] != NULL ? causes[fate] : "the tuner did not change";
}

static enum fate fate_of(const json_t *result)
{
    static const struct {
        enum yk_result result;
        enum fate fate;
    } fates[] = {{YK_RESULT_SAVED, DONE},      {YK_RESULT_SUPERSEDED, CHANGED},
                 {YK_RESULT_WAITING, OFFLINE}, {YK_RESULT_UNANSWERED, UNANSWERED},
                 {YK_RESULT_LOCKED, LOCKED},   {YK_RESULT_FORBIDDEN, FORBIDDEN}};
    const char *failed = yk_text_of(json_object_get(result, "verdict"), "node");
    enum fate fault = yk_text_is(failed, yk_text_of(result, "screen")) ? FAULTY : NO_SOURCE;

    if (yk_text_is(yk_text_of(result, "outcome"), yk_result_name(YK_RESULT_SKIPPED))) {
        const char *reason = yk_text_of(result, "reason");

        return yk_text_is(reason, YK_LATER_RUN)       ? LATER
               : yk_text_is(reason, YK_MESSAGE_ENDED) ? ENDED
               : yk_text_is(reason, YK_TUNING_LATE)   ? TOO_LATE
               : yk_text_is(reason, YK_DEFERRED)      ? DEFERRED
                                                      : LACKING;
    }
    if (failed == NULL && yk_flag_of(result, "unconfirmed")) {
        return UNCONFIRMED;
    }
    for (size_t i = 0; i < sizeof fates / sizeof *fates; i++) {
        if (yk_text_is(yk_text_of(result, "outcome"), yk_result_name(fates[i].result))) {
            return fates[i].fate == DONE && failed != NULL ? fault : fates[i].fate;
        }
    }
    return REFUSED;
}

/* Returns a new list of the screens that a result stands for. The line of a room or a pattern has
 * only one result if its source is gone; it does not include the screens that are `routed`. */
static json_t *screens_of(const struct yk_rights *rights, const json_t *result,
                          const json_t *routed)
{
    const char *word = yk_text_of(result, "screen");

    if (yk_room_in(word) == NULL && !yk_is_pattern(word)) {
        return json_pack("[s]", word);
    }

    json_t *problem = NULL, *ids = yk_name_screens(rights, word, YK_KIND_HDMI, &problem);

    for (size_t i = json_array_size(ids); i-- > 0;) {
        if (json_object_get(routed, json_string_value(json_array_get(ids, i))) != NULL) {
            json_array_remove(ids, i);
        }
    }
    json_decref(problem);
    return ids;
}

static struct tally count_fates(const struct yk_rights *rights, const json_t *results)
{
    struct tally tally = {.refused = json_object(), .causes = json_object()};
    json_t *screens = json_object(), *routed = json_object();
    const char *screen = NULL;
    json_t *item = NULL;
    size_t i = 0;

    json_array_foreach (results, i, item) {
        if (json_object_get(item, "set") == NULL) {
            json_object_set_new(routed, yk_text_of(item, "screen"), json_integer(fate_of(item)));
        }
    }
    json_array_foreach (results, i, item) {
        const char *blocker = yk_text_of(item, "blocked_by"); /* another screen of its wall */
        enum fate fate =
            blocker != NULL && yk_integer_of(routed, blocker) == LOCKED ? LOCKED : fate_of(item);
        json_t *ids = screens_of(rights, item, routed);

        tally.has_effect = tally.has_effect || (fate >= LATER && fate <= FAULTY);
        if (yk_sets_channel(json_object_get(item, "set"))) {
            tally.channels++;
            json_object_set_new(tally.causes, yk_text_of(item, "screen"),
                                json_pack("s?", cause_of(fate)));
        }
        if (fate == LACKING) {
            tally.lacking++;
            tally.lacked |=
                yk_settings_from_value(&(struct yk_settings){0}, json_object_get(item, "set"));
        }
        if (fate == REFUSED && tally.refusal == NULL) {
            bool is_unknown =
                yk_text_is(yk_text_of(item, "reason"), yk_error_name(YK_ERROR_UNKNOWN));

            tally.refusal = yk_text_of(item, "text");
            tally.refusal_size =
                tally.refusal != NULL ? (int)strcspn(tally.refusal, is_unknown ? ";" : "") : 0;
        }
        for (size_t n = 0; (screen = json_string_value(json_array_get(ids, n))) != NULL; n++) {
            if (fate >= yk_integer_of(screens, screen)) {
                json_object_set_new(screens, screen, json_integer(fate));
            }
            if (fate >= FORBIDDEN) {
                json_object_set(tally.refused, screen, json_true());
            }
        }
        json_decref(ids);
    }
    json_object_foreach (screens, screen, item) {
        tally.screens[json_integer_value(item)]++;
        tally.total++;
    }
    json_decref(screens);
    json_decref(routed);
    return tally;
}

static enum yk_run_result summarize(struct tally tally, char text[YK_REFUSAL_MAX])
{
    static const char *const words[FATES] = {[DEFERRED] = "delayed or skipped on request",
                                             [LATER] = "left to a later run",
                                             [ENDED] = "too late for the message",
                                             [TOO_LATE] = "too late for the channel",
                                             [CHANGED] = "changed since",
                                             [OFFLINE] = "offline",
                                             [NO_SOURCE] = "with a failed source",
                                             [FAULTY] = "with a fault",
                                             [LOCKED] = "locked",
                                             [UNANSWERED] = "no response",
                                             [FORBIDDEN] = "not allowed",
                                             [REFUSED] = "refused",
                                             [UNCONFIRMED] = "not confirmed by the device"};
    size_t left = tally.screens[LACKING] + tally.screens[DEFERRED] + tally.screens[LATER] +
                  tally.screens[ENDED] + tally.screens[TOO_LATE];
    const char *separator = "; ";
    char names[YK_SETTING_NAMES_MAX];

    yk_append(text, YK_REFUSAL_MAX, "", "%zu of %zu %s%s", tally.screens[DONE], tally.total,
              tally.channels == 0             ? "screen"
              : tally.channels == tally.total ? "channel"
                                              : "screens and channel",
              tally.total == 1 ? "" : "s");
    for (enum fate fate = DEFERRED; fate < FATES; fate++) {
        if (fate != DONE && tally.screens[fate] > 0) {
            yk_append(text, YK_REFUSAL_MAX, separator, "%zu %s", tally.screens[fate], words[fate]);
            separator = ", ";
        }
    }
    if (tally.refusal != NULL) {
        yk_append(text, YK_REFUSAL_MAX, " ", "(%.*s)", tally.refusal_size, tally.refusal);
    }
    if (tally.lacking > 0) {
        yk_append(text, YK_REFUSAL_MAX, "; ", "skipped on %zu without support: %s", tally.lacking,
                  yk_setting_names(names, tally.lacked));
    }
    if (!tally.has_effect && (tally.screens[DEFERRED] == 0 || left < tally.total)) {
        return YK_RUN_FAILED;
    }
    if (left + tally.screens[CHANGED] == tally.total) {
        return YK_RUN_SKIPPED;
    }
    return left + tally.screens[DONE] == tally.total ? YK_RUN_OK : YK_RUN_PARTIAL;
}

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

void yk_report_result(struct yk_control *control, json_int_t serial, const char *old_name,
                      const json_t *answer)
{
    const char *name = name_of(control, serial, old_name);

    if (name == NULL) {
        return;
    }

    char text[YK_REFUSAL_MAX] = "";
    struct yk_schedule schedule = yk_schedule_read(control, name);
    struct yk_rights rights = yk_rights_of(control, schedule.owner);
    struct tally tally = count_fates(&rights, json_object_get(answer, "results"));
    enum yk_run_result result = summarize(tally, text);
    json_t *progress = yk_schedule_save_progress(control, &schedule);
    json_t *last = json_object_get(progress, "last");
    bool is_last = yk_integer_of(last, "request") == yk_integer_of(answer, "request");
    bool lacks_channel = yk_run_channels_check(control, progress, tally.causes, text);
    const char *source = NULL;
    json_t *need = NULL;

    /* Unlike a refusal, a missed channel is a problem only until somebody corrects it. */
    json_object_foreach (json_object_get(progress, "channels"), source, need) {
        json_object_del(tally.refused, source);
    }
    if (lacks_channel && (result != YK_RUN_FAILED || yk_flag_of(last, "incomplete"))) {
        result = YK_RUN_PARTIAL;
    }

    /* A delayed part is not ok if another has failed or found screens changed, even once revised. */
    if (!is_last || tally.screens[CHANGED] > 0) {
        json_object_set(progress, "partial_due", json_object_get(last, "due"));
    } else if (result == YK_RUN_OK &&
               json_equal(json_object_get(progress, "partial_due"), json_object_get(last, "due"))) {
        result = YK_RUN_PARTIAL;
        yk_append(text, sizeof text, "; ", "an earlier part did not fully succeed");
    }

    bool has_run = result == YK_RUN_OK || result == YK_RUN_PARTIAL;
    json_t *lost = json_object_get(progress, YK_LOST_SCREENS);

    if (has_run && json_object_size(lost) > 0) {
        json_object_update(tally.refused, lost);
        yk_append(text, sizeof text, "; ", "its owner no longer has access to its other screens");
    }

    bool is_refused = json_object_size(tally.refused) > 0;

    /* A flaw has no refused screen if, for example, a room is empty. */
    if (has_run && (is_refused || yk_schedule_flaw(control, &schedule) != NULL)) {
        result = YK_RUN_PARTIAL;
        if (!is_refused && tally.refusal == NULL) {
            yk_append(text, sizeof text, "; ", "its preset cannot run completely");
        }
        set_incomplete(progress, tally.refused, json_object_get(answer, "request"));
    } else if (has_run && is_last) {
        json_object_del(progress, "incomplete");
    }
    if (result == YK_RUN_FAILED && !is_refused && tally.screens[LOCKED] > 0 &&
        tally.screens[UNANSWERED] == 0) {
        json_object_set(progress, "locked_run", json_object_get(answer, "request"));
    }
    json_decref(tally.refused);
    json_decref(tally.causes);
    yk_run_channels_review(control, name);
    if (!is_last && result != YK_RUN_FAILED && !is_refused && !lacks_channel) {
        return; /* see yk_report_started */
    }
    json_object_update_new(last, json_pack("{s:O, s:s, s:o, s:{s:I, s:I}}", "request",
                                           json_object_get(answer, "request"), "result",
                                           yk_run_result_name(result), "text", yk_text_value(text),
                                           "count", "done", (json_int_t)tally.screens[DONE],
                                           "total", (json_int_t)tally.total));
    json_object_set_new(
        last, "incomplete",
        json_boolean(result == YK_RUN_PARTIAL &&
                     (lacks_channel || json_object_get(progress, "incomplete") != NULL)));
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
        if (yk_integer_of(json_object_get(progress, "last"), "request") == request->request) {
            json_t *answer = json_pack("{s:I, s:o}", "request", request->request, "results",
                                       yk_switch_answer_results(request));

            yk_report_result(control, strtoll(serial, NULL, 10),
                             yk_text_of(request->row, "schedule"), answer);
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

    yk_control_note(control, YK_SCHEDULES, note != NULL ? json_string_value(note) : "");
    json_decref(note);
}
