/* Failures that nobody at the site sees: a deaf screen, the server's link, and its restarts. */
#include "unit/alert_trace.h"

#define NO_CARRIER "interface \"eth0\": has no carrier; check the cable and the switch"

/* ---- a screen that does not respond to a schedule */

/* The Bar's TVs are off. They are switched on at 10:00, and to news at 11:00. */
static void open_closed_site(void)
{
    open_site();
    POWER("room:Bar", "off");
    CALL("root PUT /salvos/On {'lines':[{'screen':'room:Bar','set':{'power':'on'}}]}", "ok");
    CALL("root PUT /salvos/News {'lines':[{'screen':'room:Bar','source':'news'}]}", "ok");
    CALL("root PUT /schedules/open {'salvo':'On','times':['10:00'],'days':['fri']}", "ok");
    CALL("root PUT /schedules/news {'salvo':'News','times':['11:00']," DAILY "}", "ok");
}

static bool is_incomplete(void)
{
    return yk_flag_of(SCHEDULE("open", "last"), "incomplete");
}

START_TEST(deaf_screens_are_one_alert_through_further_runs_until_they_respond)
{
    open_closed_site();
    bar_node("tv-1")->is_deaf = bar_node("tv-2")->is_deaf = true;
    pass_from("2027-01-15T10:00:00Z");
    POSTED("problem schedule-failed  / tv-1 tv-2");
    MENTIONS(last_text(), "schedule open was incomplete at 2027-01-15 10:00");
    MENTIONS(last_text(), "(TV 1, TV 2); check that the network passes multicast");
    ck_assert_str_eq(LAST("open", "result"), "partial");
    ck_assert(is_incomplete());
    pass_from("2027-01-15T11:00:00Z");
    bar_control(true);
    pass(MINUTE);
    bar_node("tv-1")->is_deaf = false;
    pass(2 * MINUTE);
    POSTED("");
    bar_node("tv-2")->is_deaf = false;
    pass(2 * MINUTE);
    POSTED("resolved schedule-failed  / tv-1 tv-2");
    ck_assert(!is_incomplete());
}
END_TEST

START_TEST(a_screen_that_goes_deaf_later_has_its_own_alert)
{
    open_closed_site();
    bar_node("tv-1")->is_deaf = true;
    pass_from("2027-01-15T10:00:00Z");
    POWER("tv-2", "off");
    bar_node("tv-2")->is_deaf = true;
    pass_from("2027-01-15T11:00:00Z");
    POSTED("problem schedule-failed  / tv-1, problem schedule-failed  / tv-2");
    CALL("root PUT /schedules/news {'enabled':false}", "ok");
    pass(MINUTE);
    POSTED("resolved schedule-failed  / tv-2");
}
END_TEST

START_TEST(a_command_that_was_given_up_does_not_end_the_alert)
{
    open_closed_site();
    CALL("root DELETE /schedules/news", "ok");
    bar_node("tv-1")->is_deaf = true;
    pass_from("2027-01-15T10:00:00Z");
    pass_from("2027-01-16T09:55:00Z");
    pass(10 * MINUTE);
    POSTED("problem schedule-failed  / tv-1");
    bar_node("tv-1")->is_deaf = false;
    POWER("tv-1", "on");
    pass(MINUTE);
    POSTED("resolved schedule-failed  / tv-1");
}
END_TEST

START_TEST(runs_that_fail_because_all_screens_are_deaf_have_the_same_alert)
{
    open_closed_site();
    bar_node("tv-1")->is_deaf = bar_node("tv-2")->is_deaf = bar_node("tv-10")->is_deaf = true;
    pass_from("2027-01-15T10:00:00Z");
    pass_from("2027-01-15T11:00:00Z");
    POSTED("problem schedule-failed  / tv-1 tv-2 tv-10");
    MENTIONS(last_text(), "open failed at 2027-01-15 10:00: 0 of 3 screens; 3 no response");
    ck_assert_str_eq(LAST("news", "result"), "failed");
    bar_node("tv-1")->is_deaf = bar_node("tv-2")->is_deaf = bar_node("tv-10")->is_deaf = false;
    pass(2 * MINUTE);
    POSTED("resolved schedule-failed  / tv-1 tv-2 tv-10");
}
END_TEST

START_TEST(a_restart_during_the_run_does_not_lose_a_deaf_screen)
{
    open_closed_site();
    bar_node("tv-1")->is_deaf = true;
    trace_reach("2027-01-15T10:00:00Z");
    ck_assert_str_eq(LAST("open", "result"), "running");
    bar_control(true);
    pass(MINUTE);
    POSTED("problem schedule-failed  / tv-1");
}
END_TEST

START_TEST(a_screen_that_was_offline_is_reported_again_only_if_it_returns_deaf)
{
    for (int days = 0; days <= 2; days += 2) {
        open_closed_site();
        CALL("root DELETE /schedules/news", "ok");
        bar_power("tv-1", false);
        bar_power("tv-2", false);
        pass_from("2027-01-15T10:00:00Z");
        POSTED("problem offline tv-1 tv-2 / tv-1 tv-2");
        ck_assert(!is_incomplete());
        pass_from(days > 0 ? "2027-01-17T10:00:00Z" : "2027-01-15T11:00:00Z");
        bar_node("tv-1")->is_deaf = days == 0;
        bar_power("tv-1", true);
        bar_power("tv-2", true);
        pass(2 * MINUTE);
        ck_assert_uint_eq(json_array_size(trace_get("root GET /alerts", "alerts")), days == 0);
    }
}
END_TEST

START_TEST(a_command_that_expired_while_the_site_was_off_raises_nothing)
{
    open_closed_site();
    CALL("root DELETE /schedules/news", "ok");
    CALL("root PUT /salvos/On {'lines':[{'screen':'room:Bar','source':'news'}]}", "ok");
    bar_power("tv-1", false);
    pass_from("2027-01-15T10:00:00Z");
    bar_control(false);
    bar.now += 48 * YK_HOUR;
    bar_power("tv-1", true);
    bar_control(true);
    pass(2 * MINUTE);
    POSTED("");
}
END_TEST

START_TEST(a_screen_that_cannot_save_is_not_called_deaf)
{
    open_closed_site();
    bar_node("tv-1")->is_disk_full = true;
    pass_from("2027-01-15T10:00:00Z");
    POSTED("problem settings-not-saved tv-1 / ");
}
END_TEST

START_TEST(a_screen_that_responds_late_raises_nothing)
{
    static const char *const runs[] = {"2027-01-15T10:00:00Z", "2027-01-15T11:00:00Z"};

    open_closed_site();
    for (size_t i = 0; i < sizeof runs / sizeof *runs; i++) {
        trace_leap(runs[i]);
        bar_node("tv-1")->is_deaf = true;
        pass(6 * YK_SECOND);
        MENTIONS(i == 0 ? LAST("open", "text") : LAST("news", "text"), "1 no response");
        bar_node("tv-1")->is_deaf = false;
        pass(2 * MINUTE);
        POSTED("");
    }
    ck_assert(!is_incomplete());
}
END_TEST

START_TEST(a_removed_silenced_or_offline_screen_adds_no_alert)
{
    open_closed_site();
    POWER("tv-10", "on");
    bar_power("tv-10", false);
    bar_stop("tv-2");
    receive_event(YK_EVENT_REMOVED, "tv-2", 1);
    CALL("root PUT /silences/tv-1 {'minutes':600}", "ok");
    bar_node("tv-1")->is_deaf = true;
    CALL("root PUT /rooms/Bar {'screens':['tv-*','patio']}", "ok");
    pass(NOTICED);
    POSTED("problem offline tv-10 / tv-10");
    pass_from("2027-01-15T10:00:00Z");
    POSTED("");
    CALL("root DELETE /silences/tv-1", "ok");
    pass(NOTICED);
    POSTED("problem schedule-failed  / tv-1");
}
END_TEST

START_TEST(a_screen_that_dies_just_before_the_run_is_only_offline)
{
    open_closed_site();
    trace_leap("2027-01-15T10:00:00Z");
    bar_power("tv-1", false);
    pass(MINUTE);
    POSTED("problem offline tv-1 / tv-1");
    bar_power("tv-1", true);
    pass(MINUTE);
    POSTED("resolved offline tv-1 / tv-1");
}
END_TEST

/* ---- the server's link */

/* Only the source pc stays in reach, as if it ran on the server's host. */
static void set_link(bool is_up)
{
    power_all(is_up);
    bar_power("pc", true);
    bar_step((struct yk_control_input){.kind = YK_CONTROL_NETWORK,
                                       .as.network_problem = is_up ? "" : NO_CARRIER});
}

START_TEST(a_lost_link_is_one_alert_and_a_screen_that_stays_away_is_another)
{
    open_site();
    set_link(false);
    pass(NOTICED);
    POSTED("problem server-network  / ");
    MENTIONS(last_text(), "control server: cut off from the site's network; " NO_CARRIER);
    bar_control(true);
    set_link(false);
    pass(MINUTE);
    POSTED("");
    set_link(true);
    bar_power("patio", false);
    pass(MINUTE);
    ck_assert_uint_eq(json_array_size(posts), 3);
    MENTIONS(list_posts(), "resolved server-network");
    ck_assert_str_eq(trace_members(trace_get("root GET /alerts", "alerts"), "summary"),
                     "screen Patio: offline");
}
END_TEST

START_TEST(a_lost_link_raises_nothing_if_no_device_would)
{
    open_site();
    CALL("root PUT /site {'wait_for_screen':true}", "ok");
    POWER("room:Bar", "off");
    CALL("root PUT /silences/seat {'minutes':600}", "ok");
    bar_power("patio", false);
    pass(NOTICED);
    POSTED("problem offline patio / patio");
    set_link(false);
    pass(3 * MINUTE);
    POSTED("");
    CALL("root DELETE /silences/seat", "ok");
    pass(NOTICED);
    POSTED("problem server-network  / ");
}
END_TEST

START_TEST(a_link_that_was_lost_at_night_is_reported_when_the_opening_is_due)
{
    open_closed_site();
    CALL("root PUT /site {'wait_for_screen':true}", "ok");
    POWER("patio", "off");
    CALL("root PUT /silences/seat {'minutes':600}", "ok");
    set_link(false);
    pass(3 * MINUTE);
    POSTED("");
    pass_from("2027-01-15T10:00:00Z");
    POSTED("problem server-network  / ");
}
END_TEST

START_TEST(the_drops_of_a_link_add_up_to_one_alert)
{
    open_site();
    bar.alert_after = MINUTE;
    bar_control(true);
    for (int i = 0; i < 20; i++) {
        pass(40 * YK_SECOND);
        set_link(false);
        pass(15 * YK_SECOND);
        set_link(true);
    }
    POSTED("problem server-network  / ");
    MENTIONS(last_text(), "it keeps failing");
}
END_TEST

START_TEST(a_lost_link_explains_appliances_but_not_a_failed_input)
{
    static const enum yk_fault faults[] = {YK_FAULT_DEVICE_OFFLINE, YK_FAULT_SERVER_UNREACHABLE,
                                           YK_FAULT_NO_SIGNAL};

    for (size_t i = 0; i < sizeof faults / sizeof *faults; i++) {
        open_site();
        bar_power("pc", false);
        bar_node("pc")->driver = YK_REPORT_ERROR;
        bar_node("pc")->fault = faults[i];
        set_link(false);
        pass(2 * NOTICED);
        MENTIONS(list_posts(), "problem server-network");
        ck_assert_uint_eq(json_array_size(posts), faults[i] == YK_FAULT_NO_SIGNAL ? 2 : 1);
    }
}
END_TEST

START_TEST(a_small_site_that_is_not_heard_at_all_is_one_alert)
{
    open_site();
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar.nodes[i].host = 1 + i % 2;
    }
    pass(NOTICED);
    bar.loss = 1000;
    pass(NOTICED);
    ck_assert_uint_eq(json_array_size(posts), 1);
    MENTIONS(list_posts(), "problem all-offline ");
}
END_TEST

/* ---- restarts */

static void open_with_default_delay(void)
{
    open_site();
    bar.alert_after = MINUTE;
    bar_control(true);
    pass(SETTLED);
}

static void restart_often(int count)
{
    for (int i = 0; i < count; i++) {
        pass(25 * YK_SECOND);
        bar_control(true);
    }
}

START_TEST(frequent_restarts_hide_neither_a_dead_source_nor_a_failed_schedule)
{
    open_with_default_delay();
    bar_power("sat", false);
    restart_often(8);
    POSTED("problem offline sat / tv-1 tv-2 tv-10");

    open_with_default_delay();
    CALL("root PUT /rooms/Terrace {'screens':['patio']}", "ok");
    CALL("root PUT /salvos/On {'lines':[{'screen':'room:Terrace','source':'news'}]}", "ok");
    CALL("root PUT /schedules/open {'salvo':'On','times':['10:00']," DAILY "}", "ok");
    CALL("root PUT /rooms/Terrace {'screens':[]}", "ok");
    trace_leap("2027-01-15T10:00:00Z");
    restart_often(8);
    POSTED("problem schedule-failed  / ");
}
END_TEST

/* The server outlasts the devices, as on a UPS, and is back before them. */
START_TEST(devices_get_the_whole_delay_to_start_after_each_power_cut)
{
    static const yk_time cuts[] = {YK_SECOND, 20 * MINUTE, 6 * YK_HOUR};

    open_with_default_delay();
    for (size_t i = 0; i < sizeof cuts / sizeof *cuts; i++) {
        power_all(false);
        pass(50 * YK_SECOND);
        bar_control(false);
        bar.now += cuts[i];
        bar_control(true);
        pass(MINUTE);
        power_all(true);
        pass(12 * MINUTE);
        POSTED("");
    }
}
END_TEST

START_TEST(restarts_do_not_shorten_the_delay_of_an_unused_source)
{
    open_with_default_delay();
    CALL("root PUT /site {'wait_for_screen':true}", "ok");
    bar_power("pc", false);
    restart_often(8);
    pass(SETTLED);
    CALL(SWITCH("anna", "tv-1", "pc"), "tv-1>pc saved");
    pass(40 * YK_SECOND);
    POSTED("");
    pass(40 * YK_SECOND);
    POSTED("problem offline pc / tv-1");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        deaf_screens_are_one_alert_through_further_runs_until_they_respond,
        a_screen_that_goes_deaf_later_has_its_own_alert,
        a_command_that_was_given_up_does_not_end_the_alert,
        runs_that_fail_because_all_screens_are_deaf_have_the_same_alert,
        a_restart_during_the_run_does_not_lose_a_deaf_screen,
        a_screen_that_was_offline_is_reported_again_only_if_it_returns_deaf,
        a_command_that_expired_while_the_site_was_off_raises_nothing,
        a_screen_that_cannot_save_is_not_called_deaf,
        a_screen_that_responds_late_raises_nothing,
        a_removed_silenced_or_offline_screen_adds_no_alert,
        a_screen_that_dies_just_before_the_run_is_only_offline,
        a_lost_link_is_one_alert_and_a_screen_that_stays_away_is_another,
        a_lost_link_raises_nothing_if_no_device_would,
        a_link_that_was_lost_at_night_is_reported_when_the_opening_is_due,
        the_drops_of_a_link_add_up_to_one_alert,
        a_lost_link_explains_appliances_but_not_a_failed_input,
        a_small_site_that_is_not_heard_at_all_is_one_alert,
        frequent_restarts_hide_neither_a_dead_source_nor_a_failed_schedule,
        devices_get_the_whole_delay_to_start_after_each_power_cut,
        restarts_do_not_shorten_the_delay_of_an_unused_source,
        NULL};

    return suite_main("control unattended", tests);
}
