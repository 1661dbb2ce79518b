#include "control/core/alerts/alerts.h"

#include <stdlib.h>

#include "control/core/access/sessions.h"
#include "control/core/alerts/alert_queue.h"
#include "control/core/alerts/alert_test.h"
#include "control/core/alerts/alert_text.h"
#include "control/core/alerts/destinations.h"
#include "control/core/alerts/heartbeat.h"
#include "control/core/alerts/problem_log.h"
#include "control/core/alerts/silences.h"
#include "control/core/alerts/survey.h"
#include "control/core/calls/views.h"

#define BUSY_INTERVAL YK_SECOND /* between surveys, while something changes or a timer runs */
#define IDLE_INTERVAL (30 * YK_SECOND)
#define RECOVERY_MAX (30 * YK_SECOND) /* a problem must be gone this long, or `after` if shorter */
#define NOT_CONFIGURED                                                                    \
    "alerts are off; add a webhook or mail in the web UI under Settings > Alerts, or in " \
    "/etc/yoke/control.json"

struct yk_alerts {
    uint64_t revision; /* of the core at the last survey */
    json_int_t rescue; /* last_rescue() at the last survey */
    bool is_timing;    /* something will be due without a further change */
    bool is_restored;  /* from the database */
    struct yk_tracker tracker;
    struct yk_reports entries, open;
    struct yk_alert_queue queue;
    struct yk_heartbeat heartbeat;
};

/* ---- alerts as reports */

/* Returns a new copy of a saved alert, without what only the server needs. */
static json_t *view_alert(json_t *record)
{
    json_t *alert = json_copy(record);

    json_object_del(alert, "silenced");
    return alert;
}

static void publish(struct yk_control *control, const char *event, const char *text, json_t *alert)
{
    json_t *line = yk_text_value(text);

    yk_control_emit(control, YK_CONTROL_NOTE, json_sprintf("alert: %s", json_string_value(line)));
    json_decref(line);
    yk_alert_queue_add(control, &control->alerts->queue, event, text, alert);
}

static void open_alert(struct yk_control *control, struct yk_problem_report *report)
{
    struct yk_alert_tally tally = yk_report_tally(report, YK_OUTLET_ALERTS);
    json_int_t since_ms =
        yk_control_wall_ms(control) - (json_int_t)((control->now - tally.since) / YK_MS);
    json_t *alert = json_pack("{s:I, s:f}", "id", report->id, "since", (double)since_ms / 1000);
    char text[YK_REFUSAL_MAX];

    json_object_update_new(alert, yk_alert_describe(control, report));
    if (tally.failures >= YK_FLAPPING_FAILURES) {
        json_object_set_new(alert, "failures", json_integer(tally.failures));
    }
    json_object_set_new(yk_records(control, YK_ALERTS), YK_KEY_OF(report->id), alert);
    yk_record_save(control, YK_ALERTS, YK_KEY_OF(report->id));
    yk_alert_start_text(text, alert);
    publish(control, "problem", text, view_alert(alert));
}

/* An alert that outlasts its silence is sent again. */
static void continue_alert(struct yk_control *control, struct yk_problem_report *report)
{
    const char *key = YK_KEY_OF(report->id);
    json_t *alert = yk_record(control, YK_ALERTS, key);
    bool is_silenced = true, is_failing = false;
    char text[YK_REFUSAL_MAX], reminder[YK_REFUSAL_MAX] = "";

    for (size_t i = 0; i < report->count; i++) {
        const struct yk_tracked *problem = report->members[i];

        is_silenced = is_silenced && problem->is_silenced;
        is_failing = is_failing || (problem->state == YK_PROBLEM_FAILING && !problem->is_silenced &&
                                    !problem->found.is_unneeded);
    }
    if (is_silenced && !yk_flag_of(alert, "silenced")) {
        json_object_set(alert, "silenced", json_true());
        yk_record_save(control, YK_ALERTS, key);
    } else if (is_failing && yk_flag_of(alert, "silenced")) {
        json_object_del(alert, "silenced");
        yk_record_save(control, YK_ALERTS, key);
        yk_alert_start_text(text, alert);
        yk_append(reminder, sizeof reminder, "", "still not resolved: %s", text);
        publish(control, "problem", reminder, view_alert(alert));
    }
}

static void close_alert(struct yk_control *control, struct yk_problem_report *report)
{
    json_t *alert = view_alert(yk_record(control, YK_ALERTS, YK_KEY_OF(report->id)));
    json_t *remaining = yk_report_remaining(report, YK_OUTLET_ALERTS);
    char text[YK_REFUSAL_MAX];

    yk_alert_end_text(text, control, alert, remaining);
    if (report->members[0]->found.is_idle) {
        yk_append(text, sizeof text, "; ", "no TV shows it any more");
    }
    json_object_set_new(alert, "remaining", remaining);
    publish(control, "resolved", text, alert);
    yk_record_drop(control, YK_ALERTS, YK_KEY_OF(report->id));
}

/* Alerts may have been opened while the database was unavailable. */
static void restore_alerts(struct yk_control *control)
{
    struct yk_alerts *alerts = control->alerts;
    json_t *known = yk_reports_keys(&alerts->open), *alert = NULL;
    const char *key = NULL;
    void *next = NULL;

    json_object_foreach_safe (yk_records(control, YK_ALERTS), next, key, alert) {
        json_int_t id = yk_integer_of(alert, "id");

        if (json_object_get(known, key) == NULL &&
            (!yk_text_is(key, YK_KEY_OF(id)) ||
             yk_reports_restore(&alerts->open, &alerts->tracker, id, alert) == NULL)) {
            yk_record_drop(control, YK_ALERTS, key);
        }
    }
    json_decref(known);
}

/* ---- the whole */

struct yk_alerts *yk_alerts_new(const struct yk_control_options *options)
{
    struct yk_alerts *alerts = yk_allocate(sizeof *alerts);
    yk_time after =
        options->alert_after != 0 ? options->alert_after : YK_ALERT_AFTER_DEFAULT_S * YK_SECOND;

    alerts->is_timing = true;
    alerts->entries = yk_problem_log_reports(after);
    alerts->open = (struct yk_reports){.outlet = YK_OUTLET_ALERTS,
                                       .after = after,
                                       .recovery = after < RECOVERY_MAX ? after : RECOVERY_MAX,
                                       .burst = SIZE_MAX,
                                       .opened = open_alert,
                                       .continued = continue_alert,
                                       .closed = close_alert};
    yk_tracker_init(&alerts->tracker, alerts->entries.after);
    return alerts;
}

void yk_alerts_free(struct yk_alerts *alerts)
{
    yk_reports_free(&alerts->entries);
    yk_reports_free(&alerts->open);
    yk_tracker_free(&alerts->tracker);
    json_decref(alerts->queue.tester);
    free(alerts);
}

/* What was left when alerts were turned off must not be sent months later. */
static void drop_all(struct yk_control *control, const char *table)
{
    json_t *records = yk_records(control, table);

    while (json_object_size(records) > 0) {
        yk_record_drop(control, table, json_object_iter_key(json_object_iter(records)));
    }
}

static bool is_on(const struct yk_control *control)
{
    return control->has_channel[YK_CHANNEL_WEBHOOK] || control->has_channel[YK_CHANNEL_MAIL];
}

static void follow_destinations(struct yk_control *control)
{
    struct yk_alerts *alerts = control->alerts;
    bool was_on = is_on(control);

    for (enum yk_channel channel = 0; channel < YK_CHANNELS; channel++) {
        if (yk_destination_review(control, channel)) {
            yk_alert_queue_redirect(control, &alerts->queue, channel);
            alerts->is_timing = true;
        }
    }
    if (was_on && !is_on(control)) {
        yk_reports_abandon(&alerts->open);
        drop_all(control, YK_ALERTS);
    }
}

static json_int_t last_rescue(const struct yk_control *control)
{
    return yk_integer_of(yk_record(control, YK_RESCUES, YK_RESCUE_RECORD), "request");
}

bool yk_alerts_is_rescue_pending(const struct yk_control *control)
{
    return is_on(control) && last_rescue(control) > control->alerts->rescue;
}

static void survey(struct yk_control *control)
{
    struct yk_alerts *alerts = control->alerts;
    struct yk_tracker *tracker = &alerts->tracker;

    yk_tracker_begin(tracker);
    yk_survey_nodes(control, tracker, yk_waits_for_screen(control));
    yk_survey_walls(control, tracker);
    yk_survey_server(control, tracker);
    yk_survey_schedules(control, tracker, alerts->open.after);
    yk_tracker_end(tracker, control->now);
    alerts->is_timing = yk_reports_review(control, &alerts->entries, tracker);
    yk_problem_log_save_clock(control);
    if (is_on(control)) {
        yk_silences_apply(control, tracker);
        alerts->is_timing |= yk_reports_review(control, &alerts->open, tracker);
    }
    alerts->revision = control->revision;
    alerts->rescue = last_rescue(control);
}

void yk_alerts_advance(struct yk_control *control)
{
    struct yk_alerts *alerts = control->alerts;
    bool must_restore = control->is_loaded && !alerts->is_restored;

    follow_destinations(control);

    bool is_busy = alerts->is_timing || alerts->revision != control->revision;

    if (control->is_stopping || control->open_at == YK_TIME_NEVER) {
        return;
    }
    if (must_restore && !is_on(control)) {
        drop_all(control, YK_ALERTS);
    }
    if (!yk_control_is_due(control, control->heard_at)) {
        return;
    }
    if (must_restore) {
        alerts->is_restored = true;
        yk_problem_log_restore(control, &alerts->entries, &alerts->tracker);
        restore_alerts(control);
    }
    if (must_restore || yk_alerts_is_rescue_pending(control) ||
        yk_control_is_due(control, alerts->tracker.surveyed_at +
                                       (is_busy ? BUSY_INTERVAL : IDLE_INTERVAL))) {
        survey(control);
        yk_control_wake_at(control, control->now + BUSY_INTERVAL);
    }
}

void yk_alerts_post(struct yk_control *control)
{
    yk_heartbeat_advance(control, &control->alerts->heartbeat, &control->alerts->queue);
    yk_alert_queue_advance(control, &control->alerts->queue);
}

void yk_alerts_posted(struct yk_control *control, const struct yk_post_result *result)
{
    if (result->channel == YK_CHANNEL_HEARTBEAT) {
        yk_heartbeat_posted(&control->alerts->queue, result);
    } else {
        yk_alert_queue_posted(control, &control->alerts->queue, result);
    }
}

void yk_get_alerts(struct yk_call *call)
{
    struct yk_control *control = call->control;
    json_t *list = json_array();
    json_t *alert = NULL;
    const char *key = NULL;

    json_object_foreach (yk_records(control, YK_ALERTS), key, alert) {
        json_array_append_new(list, view_alert(alert));
    }
    yk_call_answer(
        call, "alerts",
        json_pack("{s:b, s:o, s:o, s:o, s:I, s:s?}", "configured", is_on(control), "destinations",
                  yk_destinations_view(control), "alerts", list, "silences",
                  yk_silences_view(control), "queued", (json_int_t)yk_alert_queue_size(control),
                  "problem",
                  is_on(control) ? yk_text_of(control->notes, YK_NOTE_ALERTS) : NOT_CONFIGURED));
}

void yk_post_alert_test(struct yk_call *call)
{
    const char *name = yk_text_of(call->body, "channel");
    enum yk_channel only = yk_channel_find(name);

    if (name != NULL && (only == YK_CHANNELS || !call->control->has_channel[only])) {
        yk_call_refuse_field(call, YK_ERROR_UNKNOWN, "channel",
                             "\"%s\" is not set up; use \"webhook\", \"mail\" or "
                             "\"heartbeat\" after adding it",
                             name);
    } else if (name == NULL && !is_on(call->control)) {
        yk_call_answer(call, "alert-test",
                       json_pack("{s:b, s:s}", "delivered", false, "text", NOT_CONFIGURED));
    } else {
        yk_alert_test_start(call, &call->control->alerts->queue, only);
    }
}
