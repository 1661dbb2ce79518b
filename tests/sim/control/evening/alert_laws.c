#include "alert_laws.h"

#include <stdio.h>

#include "clients.h"
#include "control/core/model/state.h"

#define RECOVERY_MAX (11 * MINUTE) /* a problem that came and went is held for up to 10 minutes */

static struct {
    json_t *open;      /* {ID: alert} */
    yk_time posted_at; /* of the message that is not confirmed yet; 0: none */
    struct run_alert {
        json_int_t id; /* 0: none */
        yk_time since, resolved_at;
    } of_run[RUNS_MAX];
    yk_time open_at[SCHEDULES]; /* when each last had an open alert */
} alerts;

/* NULL unless the alert is about a run. */
static const struct run *run_of(const json_t *alert)
{
    const char *summary = yk_text_of(alert, "summary");
    char due[32];

    if (!yk_text_is(yk_text_of(alert, "code"), "schedule-failed")) {
        return NULL;
    }
    EACH_RUN (run) {
        if (strstr(summary, run->schedule->name) == summary + strlen("schedule ") &&
            snprintf(due, sizeof due, DUE_FORMAT, run->minute) > 0 &&
            strstr(summary, due) != NULL) {
            return run;
        }
    }
    return NULL;
}

/* A part that is delayed past the schedule's next run is reported with that one. */
static bool has_delayed_part(const struct run *run)
{
    for (const struct run *earlier = timetable.runs; earlier <= run; earlier++) {
        EACH_PLACE (place, earlier->schedule == run->schedule ? EVERYWHERE : 0) {
            if (earlier->turns[place].at > run_due(run) ||
                earlier->turns[place].released_at > run_due(run)) {
                return true;
            }
        }
    }
    return false;
}

/* After a crash, a message may come again, with the same ID. Only a delayed part may raise a further
 * alert, if the first was resolved before it failed. */
static void check_single(const struct run *run, const json_t *message)
{
    const json_t *alert = json_object_get(message, "alert");
    struct run_alert *known = &alerts.of_run[run - timetable.runs];
    struct run_alert next = {yk_integer_of(alert, "id"),
                             timetable_time(json_object_get(alert, "since")), YK_TIME_NEVER};

    if (known->id != 0 && known->id != next.id &&
        (known->resolved_at > next.since || !has_delayed_part(run))) {
        history_fail("a-run-has-at-most-one-alert", "%s", yk_text_of(alert, "summary"));
    }
    if (yk_text_is(yk_text_of(message, "event"), "resolved")) {
        next.resolved_at = timetable_time(json_object_get(message, "time"));
    }
    *known = next;
}

static void on_post(json_t *message)
{
    const json_t *alert = json_object_get(message, "alert");
    const struct run *run = run_of(alert);
    json_int_t id = yk_integer_of(alert, "id");

    history_trace("  alert %lld: %s", id, yk_text_of(message, "text"));
    alerts.posted_at = bar.now;
    if (run != NULL) {
        check_single(run, message);
    }
    if (yk_text_is(yk_text_of(message, "event"), "resolved")) {
        json_object_del(alerts.open, YK_KEY_OF(id));
        history_count(EVENT_ALERT_RESOLVED, true);
        return;
    }
    json_object_set_new(alerts.open, YK_KEY_OF(id), json_deep_copy(alert));
    history_count(EVENT_DEVICE_ALERT, json_array_size(json_object_get(alert, "nodes")) > 0);
    history_count(EVENT_WALL_ALERT, yk_text_is(yk_text_of(alert, "code"), "wall-incomplete"));
    history_count(EVENT_SCHEDULE_ALERT, run != NULL);
}

void alert_laws_begin(void)
{
    json_decref(alerts.open);
    memset(&alerts, 0, sizeof alerts);
    alerts.open = json_object();
    bar.alert_after = 10 * YK_SECOND;
    bar.on_post = on_post;
}

void alert_laws_check(void)
{
    const char *key = NULL;
    json_t *alert = NULL;

    while (alerts.posted_at > venue.started_at) {
        alerts.posted_at = 0;
        bar_step((struct yk_control_input){.kind = YK_CONTROL_POSTED, .as.posted.problem = ""});
    }
    json_object_foreach (alerts.open, key, alert) {
        const struct run *run = run_of(alert);

        if (run != NULL) {
            alerts.open_at[run->schedule - timetable.schedules] = bar.now;
        }
    }
}

bool alert_laws_was_open(const struct schedule *schedule, yk_time since)
{
    return alerts.open_at[schedule - timetable.schedules] >= since;
}

/* Returns a problem that the webhook, the log or the state still has, or NULL. */
static const json_t *find_problem(void)
{
    const json_t *item = NULL;
    size_t i = 0;

    if (json_object_size(alerts.open) > 0) {
        return alerts.open;
    }
    json_array_foreach (json_object_get(bar.disk, "log"), i, item) {
        if (json_is_null(json_object_get(json_object_get(item, "problem"), "ended"))) {
            return item;
        }
    }

    const json_t *state = MUST("root GET /state");

    json_array_foreach (json_object_get(state, "schedules"), i, item) {
        if (yk_text_of(item, "problem") != NULL) {
            return item;
        }
    }
    json_array_foreach (json_object_get(state, "screens"), i, item) {
        if (!yk_text_is(yk_text_of(item, "look"), "ok")) {
            return item;
        }
    }
    return json_array_get(json_object_get(MUST("root GET /alerts"), "alerts"), 0);
}

bool alert_laws_are_over(yk_time repaired_at)
{
    const json_t *problem = find_problem();

    if (problem != NULL && bar.now > repaired_at + RECOVERY_MAX) {
        history_fail("each-problem-ends-with-its-cause", "%s", json_dumps(problem, 0));
    }
    return problem == NULL;
}
