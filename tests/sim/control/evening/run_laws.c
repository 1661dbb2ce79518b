#include "run_laws.h"

#include <stdio.h>

#include "alert_laws.h"
#include "control/core/model/state.h"
#include "orders.h"

#define SETTLE_TIME (20 * YK_SECOND)   /* longer than a slow tuner takes */
#define REMOTE_UNSEEN (10 * YK_SECOND) /* until the server knows what a remote control did */
#define ALERT_WAIT (35 * YK_SECOND)
#define DEFERRAL_CAUSE "(the channel was delayed or skipped)"

static struct report {
    char result[16];
    yk_time started_at; /* of its latest part */
    yk_time shown_at;
    yk_time check_at; /* 0: nothing to check */
    yk_time switched_at[BAR_SCREENS];
    yk_time held_at[BAR_NODES]; /* when a deferred screen may last have shown that source */
    bool blames_deferral;       /* for a missed channel */
} reports[RUNS_MAX];

static struct report *report_of(const struct run *run)
{
    return &reports[run - timetable.runs];
}

void run_laws_begin(void)
{
    memset(reports, 0, sizeof reports);
}

void run_laws_shown(const json_t *view)
{
    const json_t *last = json_object_get(view, "last");
    const char *result = yk_text_of(last, "result"), *text = yk_text_of(last, "text");

    if (result == NULL) {
        return;
    }

    const struct run *run = timetable_find(yk_text_of(view, "name"), json_object_get(last, "due"));
    struct report *report = report_of(run);
    yk_time started_at = timetable_time(json_object_get(last, "time"));

    report->shown_at = bar.now;
    report->blames_deferral = text != NULL && strstr(text, DEFERRAL_CAUSE) != NULL;
    if (!yk_text_is(result, report->result) || started_at != report->started_at) {
        history_trace("  %s of minute %d is %s: %s", run->schedule->name, run->minute, result,
                      text);
        snprintf(report->result, sizeof report->result, "%s", result);
        report->started_at = started_at;
        report->check_at = yk_text_is(result, "ok") ? bar.now + SETTLE_TIME : 0;
    }
}

void run_laws_switched(const struct run *run, int screen)
{
    EACH_RUN (any) {
        report_of(any)->switched_at[screen] = any == run ? bar.now : 0;
    }
}

/* The earliest time at which the run may reach the screen. */
static yk_time time_of(const struct run *run, int screen)
{
    return run->turns[screen].is_lost ? run_due(run) : run->turns[screen].at;
}

/* Whether the order has the last word over what the run gives the screen. */
static bool overrules(const struct order *order, const struct run *run, int screen)
{
    int wanted = run->schedule->values[order->place][order->aspect];

    /* Every switch orders a tile, but only another tile keeps the run away. */
    if (order->run == run || (order->aspect == TILE && order->value == wanted)) {
        return false;
    }
    if (order->run != NULL && order->run > run && order->value != wanted &&
        is_in(order->run->schedule->places, screen)) {
        return true; /* the screen is left to that run, which has its own result */
    }
    return order_allows(order, venue_read(order->place, order->aspect)) &&
           order->given_at + (order->who == NULL ? REMOTE_UNSEEN : 0) >= time_of(run, screen);
}

static bool has_value(const struct run *run, int place, enum aspect aspect)
{
    return venue_read(place, aspect) == run->schedule->values[place][aspect];
}

static bool is_overruled(const struct run *run, int screen, int place, enum aspect aspect)
{
    EACH_ORDER (order, place, aspect) {
        if (overrules(order, run, screen)) {
            return true;
        }
    }
    return venue.places[place].installed_at > run_due(run);
}

static bool lacks_channel(const struct run *run, int screen)
{
    int source = run->schedule->values[screen][SOURCE];

    return is_in(TUNERS, source) && has_value(run, screen, SOURCE) &&
           !has_value(run, source, CHANNEL) && !is_overruled(run, screen, source, CHANNEL);
}

static _Noreturn void fail(const char *law, const struct run *run, int screen, enum aspect aspect)
{
    int place = aspect == CHANNEL ? run->schedule->values[screen][SOURCE] : screen;

    history_fail(law, "%s of minute %d left %s with %s %d instead of %d", run->schedule->name,
                 run->minute, id_of(screen), venue_aspect_name(aspect), venue_read(place, aspect),
                 run->schedule->values[place][aspect]);
}

static void check_ok(const struct run *run, int screen)
{
    const struct turn *turn = &run->turns[screen];
    const int *values = run->schedule->values[screen];

    /* After an outage, the server may wait for screens between a run and its overdue delayed part.
     * That part is checked when it has started. */
    if (turn->at > run_due(run) && (bar.control == nullptr || !bar.control->is_caught_up)) {
        return;
    }
    /* A run that leaves the tile to another does not switch the screen, and owes it no channel. */
    if (turn->is_skipped || turn->is_lost || turn->at > report_of(run)->started_at ||
        is_overruled(run, screen, screen, SOURCE) || is_overruled(run, screen, screen, TILE)) {
        return;
    }
    for (enum aspect aspect = SOURCE; aspect <= TILE; aspect++) {
        if (!has_value(run, screen, aspect)) {
            fail("an-ok-run-is-on-the-screens", run, screen, aspect);
        }
    }
    if (lacks_channel(run, screen)) {
        fail("an-ok-run-is-on-the-screens", run, screen, CHANNEL);
    }
    history_count(EVENT_SOURCE_CHECKED, true);
    history_count(EVENT_TILE_CHECKED, values[TILE] != NOTHING);
    history_count(EVENT_CHANNEL_CHECKED, is_in(TUNERS, values[SOURCE]));
}

/* A run that has waited leaves the picture of a screen, and of its wall, if a person has chosen one. */
static bool may_be_spared(const struct run *run, int screen)
{
    EACH_PLACE (place, timetable_unit(run, screen)) {
        for (enum aspect aspect = SOURCE; aspect <= TILE; aspect++) {
            EACH_ORDER (order, place, aspect) {
                if (order->run == NULL && order->given_at >= time_of(run, screen)) {
                    return true;
                }
            }
        }
    }
    return false;
}

static void check_waited(struct run *run, int screen)
{
    struct turn *turn = &run->turns[screen];

    if (!turn->has_met_lock || turn->waits || order_is_open(turn->order)) {
        return;
    }
    turn->has_met_lock = false;
    if (turn->is_skipped || turn->is_lost || !timetable_can_reach(run, screen) ||
        may_be_spared(run, screen) || is_overruled(run, screen, screen, SOURCE) ||
        is_overruled(run, screen, screen, TILE)) {
        return;
    }
    for (enum aspect aspect = SOURCE; aspect <= TILE; aspect++) {
        if (!has_value(run, screen, aspect)) {
            fail("a-lock-only-delays-a-run", run, screen, aspect);
        }
    }
    history_count(EVENT_WAIT_CHECKED, true);
}

/* A missed channel is a problem only until the schedule's next run. */
static bool has_run_again(const struct run *run, yk_time since)
{
    EACH_RUN (next) {
        if (next > run && next->schedule == run->schedule && report_of(next)->started_at >= since) {
            return true;
        }
    }
    return false;
}

/* A run that a crash has erased is caught up first. */
static bool is_alert_overdue(const struct run *run, yk_time switched_at)
{
    const struct report *report = report_of(run);
    bool is_reported =
        venue.started_at < switched_at ||
        (report->shown_at > venue.started_at && report->started_at + YK_SECOND > switched_at);

    return venue_uptime(report->started_at > switched_at ? report->started_at : switched_at) >
           ALERT_WAIT + (is_reported ? 0 : CATCH_UP_WAIT);
}

/* The server may know of a switch before or after the screen makes it. */
static void note_holds(const struct run *run)
{
    EACH_PLACE (screen, run->deferred) {
        report_of(run)->held_at[venue_read(screen, SOURCE)] = bar.now;
        EACH_ORDER (order, screen, SOURCE) {
            EACH_PLACE (tuner, order_is_open(order) ? TUNERS : 0) {
                if (order->run != run && order_allows(order, tuner)) {
                    report_of(run)->held_at[tuner] = bar.now;
                }
            }
        }
    }
}

static bool was_held(const struct run *run, int screen)
{
    return report_of(run)->held_at[run->schedule->values[screen][SOURCE]] + 2 * YK_SECOND >=
           time_of(run, screen);
}

/* The text names one cause, so the preset must have one tuner. */
static void check_held(const struct run *run, int screen)
{
    int source = run->schedule->values[screen][SOURCE];

    if ((run->schedule->places & TUNERS) != ONLY(source)) {
        return;
    }
    if (!lacks_channel(run, screen)) {
        history_count(EVENT_CHANNEL_RELEASED,
                      run->turns[source].is_skipped && has_value(run, source, CHANNEL));
    } else if (report_of(run)->blames_deferral && !was_held(run, screen)) {
        fail("only-a-watching-screen-holds-a-channel", run, screen, CHANNEL);
    } else {
        history_count(EVENT_CHANNEL_HELD, report_of(run)->blames_deferral);
    }
}

static void check_alerted(const struct run *run, int screen)
{
    yk_time *switched_at = &report_of(run)->switched_at[screen];

    if (*switched_at == 0 || bar.now < *switched_at + SETTLE_TIME) {
        return;
    }
    check_held(run, screen);
    if (!lacks_channel(run, screen) || has_run_again(run, time_of(run, screen))) {
        *switched_at = 0;
    } else if (alert_laws_was_open(run->schedule, time_of(run, screen))) {
        history_count(EVENT_RUN_WITHOUT_CHANNEL, true);
        *switched_at = 0;
    } else if (is_alert_overdue(run, *switched_at)) {
        fail("a-missing-channel-alerts", run, screen, CHANNEL);
    }
}

void run_laws_check(void)
{
    EACH_RUN (run) {
        struct report *report = report_of(run);
        bool is_settled = report->check_at != 0 && bar.now >= report->check_at;

        note_holds(run);
        EACH_PLACE (screen, run->schedule->places & SCREENS) {
            if (is_settled) {
                check_ok(run, screen);
            }
            check_alerted(run, screen);
            check_waited(run, screen);
        }
        report->check_at = is_settled ? 0 : report->check_at;
    }
}

/* Each delayed part has a further entry, which does not count. */
static int count_log_entries(const struct run *run)
{
    const json_t *row = NULL;
    size_t i = 0;
    int count = 0;

    json_array_foreach (json_object_get(bar.disk, "log"), i, row) {
        if (yk_text_is(yk_text_of(row, "surface"), "schedule") &&
            timetable_find(yk_text_of(row, "schedule"), json_object_get(row, "due")) == run) {
            count += !yk_flag_of(row, "delayed");
            history_count(EVENT_RUN_DELAYED, yk_flag_of(row, "delayed"));
            history_count(EVENT_RUN_LATE, yk_flag_of(row, "late"));
        }
    }
    return count;
}

void run_laws_end(void)
{
    EACH_RUN (run) {
        const char *result = report_of(run)->result;
        int entries = count_log_entries(run);

        if (entries != 1 || result[0] == 0 || yk_text_is(result, "running")) {
            history_fail("each-run-has-one-result",
                         "%s of minute %d is \"%s\", with %d log entries", run->schedule->name,
                         run->minute, result, entries);
        }
        history_count(EVENT_RUN_OK, yk_text_is(result, "ok"));
        history_count(EVENT_RUN_PARTIAL, yk_text_is(result, "partial"));
        history_count(EVENT_RUN_SKIPPED, yk_text_is(result, "skipped"));
        history_count(EVENT_RUN_FAILED, yk_text_is(result, "failed"));
    }
}
