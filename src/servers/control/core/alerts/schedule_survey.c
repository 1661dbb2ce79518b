#include <stdlib.h>

#include "control/core/alerts/alert_text.h"
#include "control/core/alerts/silences.h"
#include "control/core/alerts/survey.h"
#include "control/core/model/device_status.h"
#include "control/core/schedules/lost_screens.h"
#include "control/core/schedules/run_channels.h"
#include "control/core/schedules/run_power.h"
#include "control/core/schedules/schedule_report.h"
#include "control/core/schedules/scheduler_state.h"
#include "control/core/schedules/unanswered.h"

#define SCHEDULE_KEY "schedule " /* and its serial */
#define WAITING_KEY "waiting runs"
#define LAST_RUN_MS (24 * 60 * YK_MINUTE_MS) /* how long a failure counts if no run follows it */

static bool has_result(const json_t *last, enum yk_run_result result)
{
    return yk_text_is(yk_text_of(last, "result"), yk_run_result_name(result));
}

static const char *text_or_unknown(const char *text)
{
    return text != NULL ? text : "?";
}

/* A run has one alert, even if a delayed part fails in another way. Returns the key of the alert that
 * the last run has raised, or else `key`. */
static const char *key_of_run(const struct yk_control *control, json_int_t serial,
                              const json_t *last, const char *key)
{
    double due = json_number_value(json_object_get(last, "due"));
    const char *id = NULL;
    json_t *alert = NULL;

    json_object_foreach (yk_records(control, YK_ALERTS), id, alert) {
        const char *subject = text_or_unknown(yk_text_of(alert, "subject"));

        if (strncmp(subject, SCHEDULE_KEY, strlen(SCHEDULE_KEY)) == 0 &&
            strtoll(subject + strlen(SCHEDULE_KEY), NULL, 10) == serial &&
            json_number_value(json_object_get(alert, "since")) >= due) {
            return subject;
        }
    }
    return key;
}

static struct yk_alert_finding *note_run(struct yk_tracker *tracker, const char *key,
                                         bool is_failing, json_t *summary, json_t *remedy)
{
    struct yk_alert_finding *finding = yk_tracker_note(
        tracker, key, YK_SUBJECT_SCHEDULE, is_failing ? YK_PROBLEM_FAILING : YK_PROBLEM_EXCUSED);

    json_decref(finding->summary);
    json_decref(finding->remedy);
    finding->code = "schedule-failed";
    finding->summary = summary;
    finding->remedy = remedy;
    return finding;
}

static void add_missed_channels(const struct yk_control *control, struct yk_alert_finding *finding,
                                const json_t *missed)
{
    char remedy[YK_REFUSAL_MAX] = "";
    const json_t *item = NULL;
    size_t i = 0;

    json_array_foreach (missed, i, item) {
        yk_append(remedy, sizeof remedy, ", ", "%s%s to channel %s",
                  i == 0 ? "if it is still needed, change " : "",
                  yk_device_name(yk_device_find(control, yk_text_of(item, "source"))),
                  yk_text_of(item, "channel"));
        json_array_extend(finding->screens, json_object_get(item, "screens"));
    }
    if (i > 0) {
        json_decref(finding->remedy);
        finding->remedy = yk_text_value(remedy);
    }
}

/* Each restart would otherwise begin the alert's delay again. */
static bool is_overdue(const struct yk_control *control, double ran_ms, yk_time after)
{
    double age = ((double)yk_control_wall_ms(control) - ran_ms) * YK_MS;

    return age >= (double)after && age > (double)(control->now - control->started_at);
}

/* A schedule's last run, which is still running, has failed, or has left something out. */
struct last_run {
    struct yk_schedule schedule;
    const json_t *progress, *row;
    const char *due, *text, *preset;
    bool is_overdue;
    char key[YK_SURVEY_KEY_SIZE];
};

static void add_screens(const struct yk_control *control, struct yk_alert_finding *finding,
                        json_t *screens)
{
    const char *id = NULL;
    json_t *value = NULL;

    json_object_foreach (screens, id, value) {
        const struct yk_device *device = yk_device_find(control, id);

        if (device != NULL && device->role == YK_ROLE_CONSUMER) {
            json_array_append_new(finding->screens, json_string(id));
        }
    }
}

static void note_failure(const struct yk_control *control, struct yk_tracker *tracker,
                         const struct last_run *run)
{
    const struct yk_tracked *waiting = yk_problem_find(tracker, WAITING_KEY);
    /* The alert of a dead site continues for the runs that it has missed. */
    bool is_known = has_result(run->row, YK_RUN_MISSED) && waiting != NULL &&
                    waiting->is_reported[YK_OUTLET_ALERTS];
    /* Locked or unresponsive screens are reported by themselves. */
    bool is_due_to_screens = json_equal(json_object_get(run->progress, "locked_run"),
                                        json_object_get(run->row, "request"));
    struct yk_alert_finding *finding = note_run(
        tracker,
        key_of_run(control, run->schedule.serial, run->row, is_known ? WAITING_KEY : run->key),
        !has_result(run->row, YK_RUN_RUNNING) && !is_due_to_screens,
        json_sprintf("schedule %s failed at %s: %s", run->schedule.name, run->due, run->text),
        json_sprintf("run the preset %s by hand if it is still needed", run->preset));

    finding->is_urgent = run->is_overdue;
    add_screens(control, finding, json_object_get(run->progress, YK_MISSED_SCREENS));
}

/* A partial run is a failure only if it was incomplete. Otherwise its screens were locked, changed
 * by hand, or have problems of their own. */
static void note_incomplete(struct yk_control *control, struct yk_tracker *tracker,
                            const struct last_run *run, const json_t *missed)
{
    const json_t *incomplete = json_object_get(run->progress, "incomplete");
    bool is_partial = has_result(run->row, YK_RUN_PARTIAL);
    char key[YK_SURVEY_KEY_SIZE] = "";

    yk_append(key, sizeof key, "", "%s %" JSON_INTEGER_FORMAT, run->key,
              incomplete != NULL ? yk_integer_of(incomplete, "since")
                                 : yk_integer_of(run->progress, "channels_run"));

    struct yk_alert_finding *finding = note_run(
        tracker, is_partial ? key_of_run(control, run->schedule.serial, run->row, key) : key,
        is_partial,
        json_sprintf("schedule %s was incomplete at %s: %s", run->schedule.name, run->due,
                     run->text),
        yk_lost_screens_find(control, &run->schedule, NULL) > 0
            ? json_string(YK_LOST_SCREENS_REMEDY)
            : json_sprintf("correct the preset %s, and run it by hand if it is still needed",
                           run->preset));

    finding->is_urgent = incomplete != NULL && run->is_overdue;
    add_missed_channels(control, finding, missed);
    add_screens(control, finding, json_object_get(incomplete, "screens"));
}

static void survey_schedule(struct yk_control *control, struct yk_tracker *tracker,
                            const char *name, json_int_t serial, const json_t *missed,
                            yk_time after)
{
    const json_t *progress = yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(serial));
    const json_t *last = json_object_get(progress, "last");
    bool is_incomplete =
        json_object_get(progress, "incomplete") != NULL || json_array_size(missed) > 0;
    bool lacks_success =
        has_result(last, YK_RUN_RUNNING) || has_result(last, YK_RUN_FAILED) ||
        (has_result(last, YK_RUN_MISSED) && !yk_is_harmless_miss(control, name, last));

    if (!lacks_success && !is_incomplete) {
        return;
    }

    double ran_ms = json_real_value(json_object_get(last, "time")) * 1000;
    struct last_run run = {.schedule = yk_schedule_read(control, name),
                           .progress = progress,
                           .row = last,
                           .due = text_or_unknown(yk_text_of(last, "due_local")),
                           .text = text_or_unknown(yk_text_of(last, "text")),
                           .is_overdue = is_overdue(control, ran_ms, after)};

    if (!run.schedule.is_enabled ||
        (yk_schedule_next(control, &run.schedule) == YK_LOCAL_NEVER &&
         (double)(yk_control_wall_ms(control) - LAST_RUN_MS) > ran_ms)) {
        return;
    }
    run.preset = text_or_unknown(run.schedule.salvo);
    yk_append(run.key, sizeof run.key, "", SCHEDULE_KEY "%" JSON_INTEGER_FORMAT, serial);
    if (lacks_success) {
        note_failure(control, tracker, &run);
    }
    if (is_incomplete) {
        note_incomplete(control, tracker, &run, missed);
    }
}

/* False if another alert covers the screen, or none is wanted. */
static bool is_deaf(const struct yk_control *control, const struct yk_tracker *tracker,
                    const char *id)
{
    const struct yk_device *screen = yk_device_find(control, id);

    if (screen == NULL || !yk_device_is_live(control, screen) ||
        yk_is_device_silenced(control, id)) {
        return false;
    }

    struct yk_node_verdict verdict = yk_device_verdict(control, screen);
    const struct yk_tracked *disk =
        yk_problem_find(tracker, YK_NODE_KEY(id, YK_FAULT_STATE_NOT_SAVED));

    return !yk_verdict_is_problem(&verdict) &&
           (disk == NULL || disk->found.state != YK_PROBLEM_FAILING) &&
           (screen->place.network == YK_OWN_NETWORK ||
            json_object_get(control->notes, "one-way") == NULL);
}

/* The screens that have missed the same run are one problem, until the last has responded. */
static void survey_unanswered(const struct yk_control *control, struct yk_tracker *tracker,
                              const char *name, json_int_t serial)
{
    const json_t *progress = yk_record(control, YK_SCHEDULE_RUNS, YK_KEY_OF(serial));
    const json_t *last = json_object_get(progress, "last");
    const char *id = NULL;
    json_t *run = NULL;

    json_object_foreach (json_object_get(progress, YK_UNANSWERED), id, run) {
        json_int_t request = yk_integer_of(run, "request");
        bool is_last =
            request == yk_integer_of(last, "request") && !has_result(last, YK_RUN_RUNNING);
        bool is_failing =
            !yk_scheduler_is_running(control, serial) && is_deaf(control, tracker, id);
        char key[YK_SURVEY_KEY_SIZE] = "";

        yk_append(key, sizeof key, "", "unanswered %" JSON_INTEGER_FORMAT, request);

        struct yk_alert_finding *finding = note_run(
            tracker, key, is_failing,
            json_sprintf("schedule %s %s at %s: %s", name,
                         is_last && has_result(last, YK_RUN_FAILED) ? "failed" : "was incomplete",
                         text_or_unknown(yk_text_of(run, "due_local")),
                         is_last ? text_or_unknown(yk_text_of(last, "text")) : "no response"),
            json_string(
                "check that the network passes multicast to the screens that do not respond"));

        if (is_failing) {
            json_array_append_new(finding->screens, json_string(id));
        }
    }
}

/* No run starts while no node is heard, so the screens that it would switch on stay off on purpose.
 * The problem lasts until runs can start, even if this one has become too old by then, or until
 * no schedule is left to open the site. */
static void survey_waiting(struct yk_control *control, struct yk_tracker *tracker)
{
    const struct yk_tracked *problem = yk_problem_find(tracker, WAITING_KEY);
    bool is_reported = problem != NULL && (problem->is_reported[YK_OUTLET_LOG] ||
                                           problem->is_reported[YK_OUTLET_ALERTS]);

    if (yk_scheduler_delay(control) == NULL || (is_reported && !yk_has_opening(control))) {
        return;
    }

    struct yk_alert_finding *finding =
        yk_tracker_note(tracker, WAITING_KEY, YK_SUBJECT_SCHEDULE, YK_PROBLEM_EXCUSED);

    if (control->observer.site.peers.live_count > 0 ||
        json_object_get(control->notes, "network") != NULL) {
        return;
    }

    struct yk_waiting_runs waiting = yk_waiting_runs(control);
    struct yk_trouble remedy = {.text = YK_ALL_OFFLINE_REMEDY};

    for (struct yk_device **at = yk_devices_in_order(control); *at != NULL; at++) {
        const char *id = yk_device_id(*at);

        if (yk_integer_of(waiting.powers, id) == YK_POWER_ON &&
            yk_device_verdict(control, *at).off != YK_OFF_NO &&
            !yk_is_device_silenced(control, id)) {
            json_array_append_new(finding->screens, json_string(id));
            yk_clock_explain_refusal(control, &(*at)->entry.id, &remedy);
        }
    }
    if (json_array_size(finding->screens) > 0) {
        note_run(tracker, WAITING_KEY, true,
                 json_sprintf("schedule %s could not run at %s: no device is online",
                              waiting.opening, YK_LOCAL_TEXT(waiting.due)),
                 json_string(remedy.text));
    }
    json_decref(waiting.powers);
}

void yk_survey_schedules(struct yk_control *control, struct yk_tracker *tracker, yk_time after)
{
    struct yk_rights root = yk_rights_of(control, YK_CONTROL_ROOT);
    const char *name = NULL;
    json_t *record = NULL;

    json_object_foreach (yk_records(control, YK_SCHEDULES), name, record) {
        json_t *missed = yk_run_channels_missed(&root, yk_integer_of(record, "serial"));

        survey_schedule(control, tracker, name, yk_integer_of(record, "serial"), missed, after);
        survey_unanswered(control, tracker, name, yk_integer_of(record, "serial"));
        json_decref(missed);
    }
    survey_waiting(control, tracker);
}
