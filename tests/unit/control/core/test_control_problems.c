/* The log has each problem once, with its times; all that needs a person raises one alert. */
#include "control/core/calls/log_search.h"
#include "unit/alert_trace.h"

#define LOGGED (YK_PEER_TIMEOUT + 13 * YK_SECOND)
#define ENDED (24 * YK_SECOND)
/* All entries of problems, oldest first: "CODE NODES / SCREENS", then "open" or "ended". */
#define ENTRIES(account, wanted) ck_assert_str_eq(list_entries(account), wanted)
#define ABOUT(member, seconds) ck_assert_double_eq_tol(number(member), seconds, 3)

static const json_t *newest_entry;

static const char *list_entries(const char *account)
{
    static char text[1024];
    const json_t *rows = json_object_get(bar_wait(bar_call("%s GET /log", account)), "rows");

    text[0] = 0;
    for (size_t i = json_array_size(rows); i-- > 0;) {
        const json_t *problem = json_object_get(json_array_get(rows, i), "problem");

        if (problem != NULL) {
            newest_entry = json_array_get(rows, i);
            yk_append(text, sizeof text, ", ", "%s %s", yk_text_of(problem, "code"),
                      trace_members(json_object_get(problem, "nodes"), "id"));
            yk_append(text, sizeof text, " / ", "%s %s",
                      trace_members(json_object_get(problem, "screens"), "id"),
                      json_is_null(json_object_get(problem, "ended")) ? "open" : "ended");
        }
    }
    return text;
}

static double number(const char *member)
{
    return json_number_value(json_object_get(json_object_get(newest_entry, "problem"), member));
}

static void open_without_webhook(void)
{
    open_site();
    bar.alert_after = 0;
    trace_restart();
}

static void restart(const char *id, int times, yk_time down, yk_time up)
{
    for (int i = 0; i < times; i++) {
        bar_stop(id);
        pass(down);
        bar_power(id, true);
        pass(up);
    }
}

/* Cuts the node's power. `down` counts from its timeout. */
static void flap(const char *id, int times, yk_time down, yk_time up)
{
    for (int i = 0; i < times; i++) {
        bar_power(id, false);
        while (yk_device_is_live(bar.control, yk_device_find(bar.control, id))) {
            pass(YK_SECOND);
        }
        pass(down);
        bar_power(id, true);
        pass(up);
    }
}

static void warn(const char *what, const char *text)
{
    bar_step((struct yk_control_input){
        .kind = YK_CONTROL_WARNING, .cause_size = strcspn(text, ";"), .as.warning = {what, text}});
}

/* ---- the log */

START_TEST(an_outage_is_one_entry_with_every_screen_that_it_affected)
{
    open_without_webhook();
    restart("sat", 1, 5 * YK_SECOND, SETTLED);
    bar.now += 700 * YK_SECOND;
    pass(SETTLED);
    ENTRIES("root", "");
    bar_stop("sat");
    pass(30 * YK_SECOND);
    ENTRIES("root", "offline sat / tv-1 tv-2 tv-10 open");
    ck_assert_str_eq(yk_text_of(newest_entry, "summary"), "source Satellite: offline");
    ck_assert_uint_eq(json_array_size(json_object_get(newest_entry, "lines")), 0);
    CALL(SWITCH("marc", "patio", "sat"), "patio>sat saved");
    CALL(SWITCH("marc", "tv-1", "news"), "tv-1>news saved");
    pass(30 * YK_SECOND);
    bar_power("sat", true);
    pass(ENDED);
    ENTRIES("root", "offline sat / tv-1 tv-2 tv-10 patio ended");
    ABOUT("duration", 60);
    ABOUT("down", 60);
    ABOUT("ended", number("began") + 60);
    POSTED("");
}
END_TEST

START_TEST(the_start_of_a_screen_is_not_the_cause_of_its_outage)
{
    open_site();
    flap("tv-1", 1, 8 * YK_SECOND, 0);
    bar_node("tv-1")->is_deaf = true; /* it has yet to hear its source */
    pass(4 * YK_SECOND);
    bar_node("tv-1")->is_deaf = false;
    pass(LOGGED + ENDED);
    ENTRIES("root", "offline tv-1 / tv-1 ended");
    ck_assert_str_eq(yk_text_of(newest_entry, "summary"), "screen TV 1 in Bar: offline");
    POSTED("problem offline tv-1 / tv-1, resolved offline tv-1 / tv-1");
}
END_TEST

START_TEST(an_entry_says_whether_a_picture_remained)
{
    const json_t *problem;

    open_without_webhook();
    bar_power("tv-2", false);
    bar_node("tv-2")->traits.showing = yk_id_from("news");
    bar_power("tv-2", true);
    bar_stop("sat");
    pass(30 * YK_SECOND);
    ENTRIES("root", "offline sat / tv-1 tv-2 tv-10 open");
    problem = json_object_get(newest_entry, "problem");
    ck_assert_str_eq(trace_members(json_object_get(problem, "nodes"), "label"), "Offline");
    ck_assert_str_eq(trace_members(json_object_get(problem, "screens"), "fallback"), "- true -");
    ck_assert(json_is_false(json_object_get(problem, "degraded")));
}
END_TEST

START_TEST(only_operators_and_admins_get_the_address_of_a_host)
{
    open_without_webhook();
    CALL("root PUT /accounts/anna {'role':'operator'}", "ok");
    ck_assert_ptr_nonnull(
        yk_text_of(json_array_get(trace_get("anna GET /state", "screens"), 0), "host"));
    CALL("root PUT /accounts/anna {'role':'staff'}", "ok");
    ck_assert_ptr_null(
        json_object_get(json_array_get(trace_get("anna GET /state", "screens"), 0), "host"));
}
END_TEST

START_TEST(an_entry_continues_across_a_kill_and_ends_if_the_problem_did_meanwhile)
{
    open_without_webhook();
    bar_stop("pc");
    pass(20 * YK_SECOND);
    bar_control(false);
    bar.now += YK_HOUR;
    trace_restart();
    pass(22 * YK_SECOND);
    ENTRIES("root", "offline pc /  open");
    bar_control(false);
    bar_power("pc", true);
    trace_restart();
    pass(ENDED);
    ENTRIES("root", "offline pc /  ended");
    ABOUT("duration", 3652);
    ck_assert(yk_flag_of(json_object_get(newest_entry, "problem"), "end_unseen"));
}
END_TEST

START_TEST(a_clock_step_does_not_change_a_duration)
{
    static const int64_t steps[] = {-86400, 400 * 86400};

    for (size_t i = 0; i < 2 * sizeof steps / sizeof *steps; i++) {
        open_without_webhook();
        warn("backup", "it failed; check the disk");
        pass(20 * YK_SECOND);
        if (i % 2 == 0) {
            bar_step_clock(steps[i / 2]);
            pass(2 * YK_SECOND);
        } else { /* while the server does not run */
            bar.clock_ahead_ns += steps[i / 2] * (int64_t)YK_SECOND;
        }
        bar_control(true);
        pass(YK_LISTEN_TIME + ENDED);
        list_entries("root");
        for (size_t n = 0; n < json_array_size(json_object_get(bar.disk, "log")); n++) {
            const json_t *row = json_array_get(json_object_get(bar.disk, "log"), n);

            if (yk_text_is(yk_text_of(json_object_get(row, "problem"), "code"), "server-backup")) {
                newest_entry = row;
            }
        }
        /* Without a usable clock, the time since the last save is not counted. */
        ck_assert_double_eq_tol(number("duration"), i % 2 == 0 ? 22 : 12, 4);
        ABOUT("ended", number("began") + number("duration"));
    }
}
END_TEST

START_TEST(the_part_of_a_host_that_stays_offline_gets_an_entry_of_its_own)
{
    open_without_webhook();
    bar_power("tv-1", false);
    bar_power("tv-2", false);
    bar_power("tv-10", false);
    pass(LOGGED);
    bar_power("tv-1", true);
    bar_power("tv-2", true);
    pass(ENDED);
    ENTRIES("root",
            "host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10 ended, offline tv-10 / tv-10 open");
}
END_TEST

static bool finds(const char *account, const char *text)
{
    struct yk_rights rights = yk_rights_of(bar.control, account);
    json_t *filter = yk_log_filter_new(&rights, text, false);
    bool is_found = yk_log_filter_matches(filter, newest_entry);

    json_decref(filter);
    return is_found;
}

START_TEST(an_account_with_rooms_sees_only_its_part_of_a_problem)
{
    open_without_webhook();
    CALL(SWITCH("marc", "patio", "sat"), "patio>sat saved");
    CALL("root PUT /rooms/Terrace {'screens':['patio'],'sources':['sat','pc']}", "ok");
    bar_stop("pc");
    warn("backup", "it failed; check the disk");
    pass(LOGGED);
    ENTRIES("anna", "");
    bar_stop("news");
    pass(LOGGED);
    ENTRIES("anna", "offline news /  open");
    ck_assert_str_eq(yk_text_of(newest_entry, "summary"), "source News: offline");
    bar_stop("sat");
    pass(LOGGED);
    ENTRIES("anna", "offline news /  open, offline  / tv-1 tv-2 tv-10 open");

    char *text = json_dumps(newest_entry, 0);

    ck_assert_msg(!strstr(text, "sat\"") && !strstr(text, "Satellite") && !strstr(text, "10.0.") &&
                      !strstr(text, "patio"),
                  "%s", text);
    free(text);
    list_entries("marc");
    ck_assert(finds("marc", "satellite patio") && finds("anna", "tv 2 offline problem"));
    ck_assert(!finds("anna", "satellite") && !finds("anna", "patio") && !finds("marc", "news"));
}
END_TEST

START_TEST(problems_give_way_to_switches_while_nothing_can_be_saved)
{
    open_without_webhook();
    bar.disk_problem = "it is full; free some space";
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    pass(YK_SECOND);

    json_int_t request = bar.control->last_request;

    for (int i = 1; i <= 1100; i++) {
        json_t *row = json_pack("{s:I, s:{}}", "request", request + i, "problem");

        yk_control_log(bar.control, row);
        json_decref(row);
    }
    ck_assert_uint_eq(json_object_size(bar.control->rows), 1000);
    ck_assert_ptr_nonnull(json_object_get(bar.control->rows, YK_KEY_OF(request)));
}
END_TEST

/* ---- flapping */

START_TEST(brief_failures_add_up_to_one_alert_and_one_entry)
{
    open_site();
    flap("sat", 2, 4 * YK_SECOND, 25 * YK_SECOND - YK_PEER_TIMEOUT);
    POSTED("");
    flap("sat", 6, 4 * YK_SECOND, 25 * YK_SECOND - YK_PEER_TIMEOUT);
    POSTED("problem offline sat / tv-1 tv-2 tv-10");
    MENTIONS(last_text(), "source Satellite: offline; it keeps failing (3 times); affects 3");
    ENTRIES("root", "offline sat / tv-1 tv-2 tv-10 open");
    pass(YK_PEER_TIMEOUT + 30 * YK_SECOND);
    POSTED("resolved offline sat / tv-1 tv-2 tv-10");
    ENTRIES("root", "offline sat / tv-1 tv-2 tv-10 ended");
    ABOUT("duration", 7 * 29 + 4);
    ck_assert_double_eq(number("failures"), 8);
    ck_assert_double_eq_tol(number("down"), 32, 8);
}
END_TEST

/* For a moment after its source returns, a screen still announces that it does not hear it. */
START_TEST(a_returning_source_is_no_failure_of_its_screens)
{
    open_site();
    flap("sat", 40, 2 * YK_SECOND, 2 * YK_SECOND);
    POSTED("problem offline sat / tv-1 tv-2 tv-10");
    ENTRIES("root", "offline sat / tv-1 tv-2 tv-10 open");
}
END_TEST

START_TEST(a_deliberate_restart_is_no_part_of_a_later_outage)
{
    open_site();
    restart("tv-1", 2, 2 * YK_SECOND, MINUTE);
    power_tvs(false);
    pass(LOGGED);
    ENTRIES("root", "host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10 open");
    ck_assert_double_eq(number("failures"), 1);
    ck_assert_double_ge(number("began"), (double)yk_control_wall_ms(bar.control) / 1000 - 30);
    POSTED("problem host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10");
    ck_assert_ptr_null(strstr(last_text(), "keeps failing"));
}
END_TEST

START_TEST(normal_actions_raise_and_log_nothing)
{
    open_site();
    bar_node("tv-2")->driver = YK_REPORT_PENDING; /* a slow player */
    for (int i = 0; i < 5; i++) {
        CALL(SWITCH("anna", "tv-2", "news"), "tv-2>news saved");
        pass(4 * YK_SECOND);
        CALL("anna POST /switch {'screens':['tv-2'],'source':null}", "tv-2> saved");
        pass(2 * YK_SECOND);
    }
    bar_wait(bar_call("anna POST /switch {'screens':['tv-1'],'set':{'power':'off'}}"));
    bar_power("tv-1", false);
    bar_stop("tv-10");
    receive_event(YK_EVENT_REMOVED, "tv-10", 1);
    pass(NOTICED);
    POSTED("");
    ENTRIES("root", "");
    CALL(SWITCH("anna", "tv-2", "news"), "tv-2>news saved");
    pass(AFTER + 2 * YK_SECOND);
    POSTED("problem no-picture tv-2 / tv-2");
}
END_TEST

/* ---- a problem that gets worse */

/* Restarts the node with this fault; YK_FAULT_NONE: healthy. */
static void start_with(const char *id, enum yk_fault fault)
{
    bar_power(id, false);
    bar_node(id)->driver = fault != YK_FAULT_NONE ? YK_REPORT_ERROR : 0;
    bar_node(id)->fault = fault;
    bar_node(id)->evidence = "it is broken";
    bar_power(id, true);
}

static void open_with_minor_alert(void)
{
    open_site();
    start_with("tv-1", YK_FAULT_PACKET_LOSS);
    pass(NOTICED);
    POSTED("problem packet-loss tv-1 / tv-1");
}

static void silence_first_alert(void)
{
    json_int_t id = yk_integer_of(json_array_get(trace_get("root GET /alerts", "alerts"), 0), "id");

    ANSWER(bar_call("root PUT /silences/%lld", (long long)id), "ok");
}

START_TEST(a_silenced_minor_fault_hides_no_outage_also_across_a_restart)
{
    open_with_minor_alert();
    silence_first_alert();
    trace_restart();
    for (int outages = 0; outages < 2; outages++) {
        bar_stop("tv-1");
        pass(NOTICED);
        POSTED("problem offline tv-1 / tv-1");
        trace_restart();
        pass(NOTICED);
        POSTED("");
        bar_power("tv-1", true);
        pass(ENDED);
        POSTED("resolved offline tv-1 / tv-1");
    }
    ENTRIES("root", "packet-loss tv-1 / tv-1 open, offline tv-1 / tv-1 ended, "
                    "offline tv-1 / tv-1 ended");
    start_with("tv-1", YK_FAULT_NONE);
    pass(NOTICED);
    POSTED("resolved packet-loss tv-1 / tv-1");
}
END_TEST

START_TEST(a_minor_fault_joins_the_one_alert_of_its_dead_host)
{
    open_with_minor_alert();
    power_tvs(false);
    pass(NOTICED);
    POSTED("problem host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10");
}
END_TEST

START_TEST(a_fault_that_flaps_between_minor_and_major_alerts_once)
{
    open_with_minor_alert();
    restart("tv-1", 6, 15 * YK_SECOND, 5 * YK_SECOND);
    POSTED("problem offline tv-1 / tv-1");
    open_site();
    bar_stop("tv-1");
    pass(NOTICED);
    for (int i = 0; i < 6; i++) {
        start_with("tv-1", YK_FAULT_PACKET_LOSS);
        pass(5 * YK_SECOND);
        start_with("tv-1", YK_FAULT_PLAYER_FAILED);
        pass(5 * YK_SECOND);
    }
    POSTED("problem offline tv-1 / tv-1");
}
END_TEST

START_TEST(a_silenced_device_has_neither_kind_of_alert)
{
    open_site();
    CALL("root PUT /silences/tv-1", "ok");
    start_with("tv-1", YK_FAULT_PACKET_LOSS);
    pass(NOTICED);
    bar_stop("tv-1");
    pass(NOTICED);
    POSTED("");
}
END_TEST

/* ---- blame that moves */

/* The three screens of sat get hosts of their own. */
static void open_with_three_hosts(void)
{
    open_site();
    bar_node("tv-1")->host = bar_node("tv-2")->host = bar_node("tv-10")->host = 0;
    bar_stop("tv-1");
    bar_stop("tv-2");
    bar_stop("tv-10");
    pass(YK_SECOND);
    power_tvs(true);
    pass(2 * MINUTE);
    POSTED("");
}

/* For this long, so many of them report loss. */
static void lose(size_t screens, yk_time time)
{
    const char *const ids[] = {"tv-1", "tv-2", "tv-10"};

    for (size_t i = 0; i < 3; i++) {
        bar_node(ids[i])->fault = i < screens ? YK_FAULT_PACKET_LOSS : YK_FAULT_NONE;
    }
    pass(time);
}

#define LOSS_OF_SAT "packet-loss sat / tv-1 tv-2 tv-10"

START_TEST(loss_that_screens_report_one_after_another_is_one_alert)
{
    open_with_three_hosts();
    lose(1, 4 * YK_SECOND);
    lose(2, 4 * YK_SECOND);
    lose(3, NOTICED);
    POSTED("problem " LOSS_OF_SAT);
    ck_assert_ptr_nonnull(strstr(last_text(), "the source's switch port"));
    lose(2, 15 * YK_SECOND);
    lose(1, 15 * YK_SECOND);
    POSTED("");
    lose(0, ENDED);
    POSTED("resolved " LOSS_OF_SAT);
    ENTRIES("root", LOSS_OF_SAT " ended");
}
END_TEST

START_TEST(blame_that_moves_back_and_forth_repeats_and_ends_no_alert)
{
    open_with_three_hosts();
    lose(1, NOTICED);
    POSTED("problem packet-loss tv-1 / tv-1");
    lose(3, MINUTE);
    POSTED("problem " LOSS_OF_SAT);
    for (int i = 0; i < 8; i++) {
        lose(1 + i % 2, MINUTE);
        lose(3, MINUTE);
    }
    trace_restart();
    pass(MINUTE);
    POSTED("");
    lose(0, ENDED);
    POSTED("resolved packet-loss tv-1 / tv-1, resolved " LOSS_OF_SAT);
    ENTRIES("root", "packet-loss tv-1 / tv-1 ended, " LOSS_OF_SAT " ended");
}
END_TEST

START_TEST(loss_that_stays_at_one_screen_becomes_that_screens_alert)
{
    open_with_three_hosts();
    lose(3, NOTICED);
    POSTED("problem " LOSS_OF_SAT);
    lose(1, 9 * MINUTE);
    POSTED("");
    pass(2 * MINUTE);
    POSTED("problem packet-loss tv-1 / tv-1, resolved " LOSS_OF_SAT);
}
END_TEST

START_TEST(a_sources_log_entry_delays_no_alert_of_a_screen)
{
    open_with_three_hosts();
    bar.alert_after = MINUTE;
    trace_restart();
    lose(3, NOTICED);
    lose(1, MINUTE + 5 * YK_SECOND);
    POSTED("problem packet-loss tv-1 / tv-1");
    ENTRIES("root", LOSS_OF_SAT " open");
}
END_TEST

START_TEST(a_source_that_only_the_server_does_not_hear_is_one_alert_without_screens)
{
    open_site();
    bar_node("sat")->is_unheard = true;
    pass(NOTICED);
    POSTED("problem unheard sat / ");
    ck_assert_ptr_null(strstr(last_text(), "offline"));
    for (int i = 0; i < 3; i++) { /* without a screen, nothing shows that it runs */
        bar_wait(bar_call(SWITCH("anna", "tv-*", "news")));
        pass(MINUTE);
        bar_wait(bar_call(SWITCH("anna", "tv-*", "sat")));
        pass(MINUTE);
    }
    POSTED("");
    bar_node("sat")->is_unheard = false;
    pass(ENDED);
    POSTED("resolved unheard sat / ");
}
END_TEST

START_TEST(a_source_that_dies_is_reported_without_a_further_delay)
{
    open_site();
    bar_power("sat", false);
    pass(YK_PEER_TIMEOUT + AFTER + YK_SECOND);
    POSTED("problem offline sat / tv-1 tv-2 tv-10");
}
END_TEST

START_TEST(an_empty_source_is_no_problem_until_a_screen_shows_it)
{
    open_site();
    start_with("news", YK_FAULT_FOLDER_EMPTY);
    pass(2 * NOTICED);
    POSTED("");
    ENTRIES("root", "");
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    pass(AFTER / 2);
    POSTED("");
    pass(NOTICED);
    POSTED("problem folder-empty news / tv-1");
    ENTRIES("root", "folder-empty news / tv-1 open");
}
END_TEST

/* ---- what else needs a person */

START_TEST(a_failed_schedule_is_an_alert_until_it_runs_or_is_disabled)
{
    open_site();
    CALL("root PUT /salvos/Open {'lines':[{'screen':'room:Bar','source':'news'}]}", "ok");
    CALL("marc PUT /schedules/open {'salvo':'Open','times':['10:00','11:00','12:00','13:00']," DAILY
         "}",
         "ok");
    CALL("root DELETE /accounts/marc", "ok");
    trace_reach("2027-01-15T10:00:00Z");
    pass(NOTICED);
    POSTED("problem schedule-failed  / ");
    MENTIONS(last_text(), "schedule open failed at 2027-01-15 10:00: ");
    trace_restart();
    trace_reach("2027-01-15T11:00:00Z");
    pass(NOTICED);
    POSTED("");
    CALL("root PUT /accounts/marc {'role':'operator'}", "ok");
    CALL("marc PUT /schedules/open {}", "ok");
    trace_reach("2027-01-15T12:00:00Z");
    pass(NOTICED);
    POSTED("resolved schedule-failed  / ");
    CALL("root DELETE /accounts/marc", "ok");
    trace_reach("2027-01-15T13:00:00Z");
    pass(NOTICED);
    CALL("root PUT /schedules/open {'enabled':false}", "ok");
    pass(NOTICED);
    POSTED("problem schedule-failed  / , resolved schedule-failed  / ");
}
END_TEST

START_TEST(a_database_that_fails_is_one_alert_also_if_it_never_opened)
{
    open_site();
    bar_stop("pc");
    pass(NOTICED);
    POSTED("problem offline pc / ");
    for (int restarts = 0; restarts < 2; restarts++) {
        bar.disk_problem = "database x: disk is full; check disk space";
        if (restarts > 0) {
            bar_control(true);
        }
        yk_save_soon(bar.control);
        pass(YK_SECOND);
        warn("backup", "no space; check the disk");
        pass(NOTICED);
        POSTED("problem server-database  / ");
        ck_assert_str_eq(last_text(),
                         "yoke: control server: database x: disk is full; check disk space");
        warn("backup", "");
        bar.disk_problem = "";
        pass(ENDED);
        POSTED("resolved server-database  / ");
    }
    ENTRIES("root", "offline pc /  open, server-database  /  ended, server-database  /  ended");
}
END_TEST

START_TEST(a_problem_that_is_found_again_before_the_database_opens_is_not_open_twice)
{
    open_site();
    bar_stop("sat");
    pass(NOTICED);
    bar.disk_problem = "database x: locked; stop that process";
    bar_control(true);
    pass(NOTICED);
    bar.disk_problem = "";
    pass(ENDED);
    ck_assert_uint_eq(json_array_size(trace_get("root GET /alerts", "alerts")), 1);
    MENTIONS(list_entries("root"),
             "offline sat / tv-1 tv-2 tv-10 ended, source-offline sat / tv-1 tv-2 tv-10 open");
}
END_TEST

START_TEST(the_notes_that_need_a_person_are_alerts)
{
    json_t *surface = json_pack("{s:s, s:s}", "name", "videohub", "why", "port in use; stop it");

    open_site();
    warn("plain", "not encrypted; make a certificate");
    warn("certificate", "it expires");
    bar_step((struct yk_control_input){.kind = YK_CONTROL_SURFACE, .as.surface = surface});
    pass(NOTICED);
    POSTED("problem server-certificate  / , problem server-port  / ");
    bar_step_clock(600);
    pass(NOTICED);
    POSTED("problem server-clock  / ");
    json_decref(surface);
}
END_TEST

START_TEST(a_node_that_cannot_save_is_an_alert_even_if_it_is_new_or_switched_off)
{
    open_site();
    receive_event(YK_EVENT_CANNOT_SAVE, "new", 77);
    pass(NOTICED);
    POSTED("problem state-not-saved new / new");
    MENTIONS(last_text(), "(new on 10.0.0.77)");
    STATE("root", "screens", "id", "patio seat tv-1 tv-2 tv-10 new");
    bar_wait(bar_call("anna POST /switch {'screens':['tv-1'],'set':{'power':'off'}}"));
    bar_stop("tv-1");
    bar_pass(100 * YK_MS);
    receive_event(YK_EVENT_CANNOT_SAVE, "tv-1", 1);
    pass(NOTICED);
    POSTED("problem state-not-saved tv-1 / ");
    bar_node("patio")->is_disk_full = true;
    bar_set("patio", YK_SETTING_VOLUME, "10");
    pass(NOTICED);
    POSTED("problem settings-not-saved patio / ");
}
END_TEST

START_TEST(a_wall_that_lacks_a_tile_is_an_alert)
{
    open_site();
    bar_wait(
        bar_call("anna POST /switch {'screens':['tv-1','tv-2'],'source':'news','wall':'1x2'}"));
    pass(NOTICED);
    bar_wait(bar_call("anna POST /switch {'screens':['tv-2'],'set':{'power':'off'}}"));
    pass(NOTICED);
    POSTED("");
    CALL(SWITCH("anna", "tv-2", "sat"), "tv-2>sat saved");
    pass(NOTICED);
    POSTED("problem wall-incomplete  / tv-1");
    MENTIONS(last_text(), "the 1x2 video wall of News lacks 1 tile; affects 1 screen (TV 1); ");
    ENTRIES("anna", "wall-incomplete  / tv-1 open");
    ck_assert_str_eq(yk_text_of(newest_entry, "summary"), "a video wall is incomplete");
    trace_restart();
    pass(NOTICED);
    POSTED("");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    pass(NOTICED);
    POSTED("resolved wall-incomplete  / tv-1");
}
END_TEST

START_TEST(an_offline_source_can_wait_for_a_screen_that_is_on)
{
    open_site();
    bar.waits_for_screen = true;
    trace_restart();
    bar_wait(bar_call("anna POST /switch {'screens':['tv-*'],'set':{'power':'off'}}"));
    bar_stop("sat");
    pass(2 * NOTICED);
    POSTED("");
    ENTRIES("root", "offline sat /  open");
    bar_wait(bar_call("anna POST /switch {'screens':['tv-2'],'set':{'power':'on'}}"));
    pass(AFTER / 2);
    POSTED("");
    pass(AFTER);
    POSTED("problem offline sat / tv-2");
}
END_TEST

/* ---- silences */

START_TEST(a_silenced_device_alerts_only_if_it_outlasts_the_silence)
{
    open_site();
    CALL("marc PUT /silences/sat", "403 forbidden");
    CALL("root PUT /silences/nothing", "404 unknown");
    CALL("root PUT /silences/sat {'minutes':0}", "400 syntax");
    CALL("root PUT /silences/sat {'reason':'a\\nb'}", "400 syntax");
    CALL("root DELETE /silences/sat", "404 unknown");
    CALL("root PUT /silences/satellite {'minutes':2,'reason':'new dish'}", "ok");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"),
                     "silenced for 2 min: source Satellite (new dish)");
    restart("sat", 1, 20 * YK_SECOND, 20 * YK_SECOND);
    trace_restart();
    bar_stop("sat");
    bar_stop("pc");
    pass(65 * YK_SECOND);
    POSTED("problem offline pc / ");
    ck_assert_str_eq(trace_members(trace_get("root GET /alerts", "silences"), "id"), "sat");
    pass(10 * YK_SECOND);
    POSTED("problem offline sat / tv-1 tv-2 tv-10");
    ck_assert_uint_eq(json_array_size(trace_get("root GET /alerts", "silences")), 0);
}
END_TEST

START_TEST(a_silenced_alert_is_sent_again_when_its_silence_is_ended)
{
    open_site();
    warn("backup", "it failed; check the disk");
    pass(NOTICED);
    POSTED("problem server-backup  / ");

    json_int_t id = yk_integer_of(json_array_get(trace_get("root GET /alerts", "alerts"), 0), "id");

    ANSWER(bar_call("root PUT /silences/%lld", (long long)id), "ok");
    pass(NOTICED);
    bar_control(true);
    warn("backup", "it failed; check the disk");
    pass(NOTICED);
    POSTED("");
    ANSWER(bar_call("root DELETE /silences/%lld", (long long)id), "ok");
    MENTIONS(yk_text_of(NEWEST_ROW("root"), "summary"), "ended the silence: control server: it");
    pass(NOTICED);
    POSTED("problem server-backup  / ");
    MENTIONS(last_text(), "still not resolved: control server: it failed; check the disk");
    ANSWER(bar_call("root PUT /silences/%lld", (long long)id), "ok");
    warn("backup", "");
    pass(NOTICED);
    warn("backup", "it failed again; check the disk");
    pass(NOTICED);
    POSTED("resolved server-backup  / ");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_outage_is_one_entry_with_every_screen_that_it_affected,
        the_start_of_a_screen_is_not_the_cause_of_its_outage,
        an_entry_says_whether_a_picture_remained,
        only_operators_and_admins_get_the_address_of_a_host,
        an_entry_continues_across_a_kill_and_ends_if_the_problem_did_meanwhile,
        a_clock_step_does_not_change_a_duration,
        the_part_of_a_host_that_stays_offline_gets_an_entry_of_its_own,
        an_account_with_rooms_sees_only_its_part_of_a_problem,
        problems_give_way_to_switches_while_nothing_can_be_saved,
        brief_failures_add_up_to_one_alert_and_one_entry,
        a_returning_source_is_no_failure_of_its_screens,
        a_deliberate_restart_is_no_part_of_a_later_outage,
        normal_actions_raise_and_log_nothing,
        a_silenced_minor_fault_hides_no_outage_also_across_a_restart,
        a_minor_fault_joins_the_one_alert_of_its_dead_host,
        a_fault_that_flaps_between_minor_and_major_alerts_once,
        a_silenced_device_has_neither_kind_of_alert,
        loss_that_screens_report_one_after_another_is_one_alert,
        blame_that_moves_back_and_forth_repeats_and_ends_no_alert,
        loss_that_stays_at_one_screen_becomes_that_screens_alert,
        a_sources_log_entry_delays_no_alert_of_a_screen,
        a_source_that_only_the_server_does_not_hear_is_one_alert_without_screens,
        a_source_that_dies_is_reported_without_a_further_delay,
        an_empty_source_is_no_problem_until_a_screen_shows_it,
        a_failed_schedule_is_an_alert_until_it_runs_or_is_disabled,
        a_database_that_fails_is_one_alert_also_if_it_never_opened,
        a_problem_that_is_found_again_before_the_database_opens_is_not_open_twice,
        the_notes_that_need_a_person_are_alerts,
        a_node_that_cannot_save_is_an_alert_even_if_it_is_new_or_switched_off,
        a_wall_that_lacks_a_tile_is_an_alert,
        an_offline_source_can_wait_for_a_screen_that_is_on,
        a_silenced_device_alerts_only_if_it_outlasts_the_silence,
        a_silenced_alert_is_sent_again_when_its_silence_is_ended,
        NULL};

    return suite_main("control problems", tests);
}
