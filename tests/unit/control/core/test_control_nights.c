/* A closed site raises no alert, and one that fails to open does. */
#include "unit/alert_trace.h"

#define OPENING "2027-01-15T10:00:00Z"
#define CLOSING "2027-01-16T01:00:00Z"
#define DEAD_OPENING "problem schedule-failed  / tv-1 tv-2 tv-10"

/* Only the Bar is in use. Its TVs are on. */
static void open_bar(void)
{
    open_site();
    CALL("root PUT /site {'wait_for_screen':true}", "ok");
    CALL("root PUT /silences/seat {'minutes':6000}", "ok");
    POWER("patio", "off");
    POWER("room:Bar", "on");
    CALL("root PUT /salvos/Open "
         "{'lines':[{'screen':'room:Bar','source':'sat','set':{'power':'on'}}]}",
         "ok");
    CALL("root PUT /salvos/Close {'lines':[{'screen':'room:Bar','set':{'power':'off'}}]}", "ok");
}

static void close_and_cut_power(void)
{
    POWER("room:Bar", "off");
    power_all(false);
    pass(MINUTE);
}

static void describe(const char *id, enum yk_display display, yk_faults faults)
{
    bar_node(id)->traits.display = display;
    bar_node(id)->trait_faults = faults;
    bar_describe(id);
    pass(YK_SECOND);
}

static void set_input(const char *id, enum yk_fault fault)
{
    describe(id, YK_DISPLAY_NONE, YK_FAULTS(fault));
}

/* ---- inputs without a signal */

START_TEST(a_dark_input_counts_only_while_a_tv_that_is_on_shows_it)
{
    static const enum yk_fault faults[] = {YK_FAULT_NO_SIGNAL, YK_FAULT_ENCODER_SILENT,
                                           YK_FAULT_NO_VIDEO};

    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        open_bar();
        set_input("pc", faults[i]);
        pass(5 * MINUTE);
        POSTED("");
        MENTIONS(yk_text_of(NEWEST_ROW("root"), "summary"), "PC");
        for (int evening = 0; evening < 2; evening++) {
            bar_wait(bar_call(SWITCH("anna", "tv-1", "pc")));
            pass(AFTER / 2);
            POSTED("");
            pass(2 * AFTER);
            MENTIONS(list_posts(), " pc / tv-1");
            trace_restart();
            pass(MINUTE);
            POSTED("");
            bar_wait(bar_call(SWITCH("anna", "tv-1", "sat")));
            pass(2 * AFTER);
            MENTIONS(list_posts(), "resolved ");
            MENTIONS(last_text(), ": resolved: source PC");
            MENTIONS(last_text(), "; no TV shows it any more");
        }
    }
}
END_TEST

START_TEST(the_alert_of_a_dark_input_neither_outlasts_the_evening_nor_hides_a_dead_source)
{
    open_bar();
    set_input("sat", YK_FAULT_NO_SIGNAL);
    pass(NOTICED);
    POSTED("problem no-signal sat / tv-1 tv-2 tv-10");
    POWER("room:Bar", "off");
    pass(MINUTE);
    POSTED("resolved no-signal sat / tv-1 tv-2 tv-10");
    bar_power("sat", false);
    pass(MINUTE);
    POSTED("");
    POWER("tv-1", "on");
    pass(NOTICED);
    POSTED("problem offline sat / tv-1");
    POWER("tv-1", "off");
    pass(MINUTE);
    POSTED("");
}
END_TEST

START_TEST(a_dark_input_hides_no_full_disk_and_counts_without_the_setting)
{
    yk_faults both = YK_FAULTS(YK_FAULT_NO_SIGNAL);

    yk_faults_add(&both, YK_FAULT_SETTINGS_NOT_SAVED);
    open_bar();
    describe("pc", YK_DISPLAY_NONE, both);
    pass(NOTICED);
    POSTED("problem settings-not-saved pc / ");
    CALL("root PUT /site {'wait_for_screen':false}", "ok");
    pass(NOTICED);
    POSTED("problem no-signal pc / ");
}
END_TEST

/* ---- remote controls */

START_TEST(only_a_tv_that_was_last_seen_on_counts_against_its_setting)
{
    for (enum yk_display display = YK_DISPLAY_NONE; display <= YK_DISPLAY_UNKNOWN; display++) {
        open_bar();
        POWER("room:Bar", "off");
        describe("tv-1", display, YK_NO_FAULTS);
        bar_power("tv-1", false);
        pass(NOTICED);
        POSTED(display == YK_DISPLAY_ON ? "problem offline tv-1 / tv-1" : "");
    }
}
END_TEST

START_TEST(a_close_after_the_failure_still_excuses_it)
{
    open_bar();
    POWER("room:Bar", "off");
    describe("tv-1", YK_DISPLAY_ON, YK_NO_FAULTS);
    bar_power("tv-1", false);
    bar_call("root POST /salvos/Close/run {'partial':true}");
    pass(5 * MINUTE);
    POSTED("");
}
END_TEST

/* ---- an opening without any device */

START_TEST(a_dead_opening_is_one_alert_until_the_power_returns)
{
    open_bar();
    trace_add_schedules();
    CALL("marc PUT /schedules/again {'salvo':'Open','times':['10:00']," DAILY "}", "ok");
    close_and_cut_power();
    POSTED("");
    pass_from(OPENING);
    POSTED(DEAD_OPENING);
    MENTIONS(last_text(), "schedule open could not run at 2027-01-15 10:00: no device is online; "
                          "affects 3 screens (TV 1, TV 2, TV 10); check the devices' power");
    trace_restart();
    pass_from("2027-01-15T23:00:00Z"); /* too late to catch up */
    pass_from(CLOSING);
    pass_from("2027-01-16T10:00:00Z");
    POSTED("");
    power_all(true);
    pass(3 * MINUTE);
    POSTED("resolved schedule-failed  / tv-1 tv-2 tv-10");
    ck_assert_str_eq(LAST("open", "result"), "ok");
    ck_assert_uint_eq(json_array_size(trace_get("root GET /alerts", "alerts")), 0);
}
END_TEST

START_TEST(a_dead_opening_ends_when_no_enabled_schedule_switches_a_tv_on)
{
    static const char *const edits[] = {
        "root DELETE /schedules/again", "marc PUT /schedules/again {'enabled':false}",
        "root PUT /salvos/Open {'lines':[{'screen':'room:Bar','source':'sat'}]}"};

    for (size_t i = 0; i < sizeof edits / sizeof *edits; i++) {
        open_bar();
        trace_add_schedules();
        CALL("marc PUT /schedules/again {'salvo':'Open','times':['10:00']," DAILY "}", "ok");
        close_and_cut_power();
        pass_from(OPENING);
        POSTED(DEAD_OPENING);
        CALL("root DELETE /schedules/open", "ok");
        pass_from("2027-01-15T23:00:00Z");
        POSTED("");
        CALL(edits[i], "ok");
        pass(3 * MINUTE);
        POSTED("resolved schedule-failed  / tv-1 tv-2 tv-10");
        pass_from("2027-01-16T10:00:00Z");
        POSTED("");
    }
}
END_TEST

START_TEST(an_opening_that_a_dead_site_has_missed_raises_no_second_alert)
{
    open_bar();
    trace_add_schedules();
    close_and_cut_power();
    pass_from(OPENING);
    POSTED(DEAD_OPENING);
    pass_from("2027-01-16T08:00:00Z");
    power_all(true);
    pass(3 * MINUTE);
    ck_assert_str_eq(LAST("open", "result"), "missed");
    trace_restart();
    pass(MINUTE);
    POSTED("");
    pass_from("2027-01-16T10:00:00Z");
    POSTED("resolved schedule-failed  / tv-1 tv-2 tv-10");
}
END_TEST

START_TEST(a_source_opens_a_tv_with_automatic_power_and_no_other)
{
    for (int is_auto = 0; is_auto < 2; is_auto++) {
        open_bar();
        CALL("root PUT /salvos/Open {'lines':[{'screen':'room:Bar','source':'sat'}]}", "ok");
        trace_add_schedules();
        if (is_auto) {
            POWER("room:Bar", "auto");
            bar_wait(bar_call("root POST /switch {'screens':['room:Bar'],'source':null}"));
            describe("tv-1", YK_DISPLAY_OFF, YK_NO_FAULTS);
            describe("tv-2", YK_DISPLAY_OFF, YK_NO_FAULTS);
            describe("tv-10", YK_DISPLAY_OFF, YK_NO_FAULTS);
        } else {
            POWER("room:Bar", "off");
        }
        power_all(false);
        pass(MINUTE);
        pass_from(OPENING);
        POSTED(is_auto ? DEAD_OPENING : "");
        trace_restart();
        pass(3 * MINUTE);
        ck_assert_ptr_null(strstr(list_posts(), "schedule-failed"));
    }
}
END_TEST

START_TEST(an_opening_that_nobody_expects_raises_nothing)
{
    static const char *const calls[][2] = {
        {"marc POST /schedules/open/skip {}"},
        {"marc POST /schedules/open/delay {'minutes':120}"},
        {"marc PUT /schedules/open {'enabled':false}"},
        {"marc PUT /schedules/open {'salvo':'Open','times':['10:00'],'days':['sat']}"},
        {"marc PUT /schedules/close {'salvo':'Close','times':['09:30']," DAILY "}",
         "marc PUT /schedules/open {'salvo':'Open','times':['09:00']," DAILY "}"},
        {"root PUT /silences/tv-1 {'minutes':600}",
         "root PUT /salvos/Open {'lines':[{'screen':'tv-1','set':{'power':'on'}}]}"}};

    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        open_bar();
        trace_add_schedules();
        for (size_t n = 0; n < 2 && calls[i][n] != NULL; n++) {
            ck_assert_ptr_null(yk_text_of(bar_wait(bar_call("%s", calls[i][n])), "error"));
        }
        close_and_cut_power();
        pass_from(OPENING);
        POSTED("");
        pass_from("2027-01-15T12:00:00Z");
        POSTED(i == 1 ? DEAD_OPENING : "");
        ck_assert(i != 1 || strstr(last_text(), "at 2027-01-15 12:00") != NULL);
    }
}
END_TEST

START_TEST(devices_get_the_usual_delay_after_a_restart_and_a_missing_one_is_reported_alone)
{
    open_bar();
    trace_add_schedules();
    close_and_cut_power();
    bar_control(false);
    trace_leap("2027-01-15T10:30:00Z");
    bar_control(true);
    pass(AFTER);
    power_all(true);
    bar_power("tv-2", false);
    pass(5 * MINUTE);
    POSTED("problem offline tv-2 / tv-2");
}
END_TEST

/* ---- runs that only switch off */

START_TEST(a_missed_close_is_an_alert_only_while_it_has_left_a_tv_on)
{
    enum { STAYED_ON, CLOSED_BY_HAND, HAD_NO_POWER, OPENED_SINCE, NIGHTS };

    for (int night = 0; night < NIGHTS; night++) {
        open_bar();
        CALL("marc PUT /schedules/close {'salvo':'Close','times':['01:00']," DAILY "}", "ok");
        if (night == CLOSED_BY_HAND) {
            POWER("room:Bar", "off");
        } else if (night == OPENED_SINCE) {
            CALL("marc PUT /schedules/open {'salvo':'Open','times':['14:00'],'days':['sat']}",
                 "ok");
        }
        pass(YK_SECOND);
        bar_control(false);
        trace_leap("2027-01-16T15:00:00Z");
        if (night == HAD_NO_POWER) {
            power_all(true); /* restarts them */
        }
        bar_control(true);
        pass(MINUTE);
        ck_assert_str_eq(LAST("close", "result"), "missed");
        POSTED(night == STAYED_ON ? "problem schedule-failed  / " : "");
        CALL("root POST /salvos/Close/run {}",
             "tv-1 power=off saved, tv-2 power=off saved, tv-10 power=off saved");
        pass(MINUTE);
        POSTED(night == STAYED_ON ? "resolved schedule-failed  / " : "");
    }
}
END_TEST

START_TEST(a_missed_opening_is_still_an_alert)
{
    open_bar();
    CALL("marc PUT /schedules/open {'salvo':'Open','times':['10:00']," DAILY "}", "ok");
    close_and_cut_power();
    bar_control(false);
    trace_leap("2027-01-15T23:00:00Z");
    power_all(true);
    bar_control(true);
    pass(MINUTE);
    POSTED("problem schedule-failed  / ");
}
END_TEST

START_TEST(a_lost_link_is_needed_for_the_opening_but_not_for_the_close)
{
    open_bar();
    pass_from("2027-01-15T23:00:00Z");
    trace_add_schedules();
    close_and_cut_power();
    bar_step(
        (struct yk_control_input){.kind = YK_CONTROL_NETWORK, .as.network_problem = "no carrier"});
    pass_from(CLOSING);
    POSTED("");
    pass_from("2027-01-16T10:00:00Z");
    POSTED("problem server-network  / ");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_dark_input_counts_only_while_a_tv_that_is_on_shows_it,
        the_alert_of_a_dark_input_neither_outlasts_the_evening_nor_hides_a_dead_source,
        a_dark_input_hides_no_full_disk_and_counts_without_the_setting,
        only_a_tv_that_was_last_seen_on_counts_against_its_setting,
        a_close_after_the_failure_still_excuses_it,
        a_dead_opening_is_one_alert_until_the_power_returns,
        a_dead_opening_ends_when_no_enabled_schedule_switches_a_tv_on,
        an_opening_that_a_dead_site_has_missed_raises_no_second_alert,
        a_source_opens_a_tv_with_automatic_power_and_no_other,
        an_opening_that_nobody_expects_raises_nothing,
        devices_get_the_usual_delay_after_a_restart_and_a_missing_one_is_reported_alone,
        a_missed_close_is_an_alert_only_while_it_has_left_a_tv_on,
        a_missed_opening_is_still_an_alert,
        a_lost_link_is_needed_for_the_opening_but_not_for_the_close,
        NULL};

    return suite_main("control nights", tests);
}
