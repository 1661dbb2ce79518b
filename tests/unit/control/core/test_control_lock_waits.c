/* A lock delays a scheduled run for its screen, and does not cancel it. */
#include "control/core/schedules/history.h"
#include "unit/alert_trace.h"

#define LOCK(screen, minutes) \
    CALL("anna PUT /locks {'screens':['" screen "'],'minutes':" #minutes "}", "ok")
#define SCHEDULE_AT(name, preset, time)                                                        \
    CALL("marc PUT /schedules/" name " {'salvo':'" preset "','times':['" time "']," DAILY "}", \
         "o"                                                                                   \
         "k")
/* "SCHEDULE HH:MM STATUS SCREENS / LOCKED SCREENS" of each upcoming run that is due that night. */
#define TONIGHT(wanted) ck_assert_str_eq(list_tonight(), wanted)
#define RESULT(wanted) ck_assert_str_eq(describe_result(), wanted)

static const char *describe_result(void)
{
    static char text[sizeof trace];

    snprintf(text, sizeof text, "%s: %s", LAST("close", "result"), LAST("close", "text"));
    return text;
}

static const char *list_tonight(void)
{
    static char text[sizeof trace];
    const json_t *runs = trace_get("root GET /upcoming", "runs");

    text[0] = 0;
    for (size_t i = 0; i < json_array_size(runs); i++) {
        const json_t *run = json_array_get(runs, i);

        if (strstr(yk_text_of(run, "due_local"), "01-16") != nullptr) {
            yk_append(text, sizeof text, ", ", "%s %s %s %s /", yk_text_of(run, "schedule"),
                      yk_text_of(run, "time_local") + strlen("2027-01-16 "),
                      yk_text_of(run, "status"),
                      trace_members(json_object_get(run, "screens"), nullptr));
            yk_append(text, sizeof text, " ", "%s",
                      trace_members(json_object_get(run, "locked"), nullptr));
        }
    }
    return text;
}

/* It is 00:30, and the Bar's TVs are on and show sat. At 01:00, they go off and to news. */
static void open_bar(void)
{
    open_site();
    POWER("room:Bar", "on");
    CALL("root PUT /salvos/Close "
         "{'lines':[{'screen':'room:Bar','source':'news','set':{'power':'off'}}]}",
         "ok");
    SCHEDULE_AT("close", "Close", "01:00");
    trace_reach("2027-01-16T00:30Z");
    trace_sent();
}

static void run_close(void)
{
    trace_reach("2027-01-16T01:00Z");
    trace_sent();
}

static bool is_on(const char *screen)
{
    return bar_node(screen)->settings.power == YK_POWER_ON;
}

static void check_waits_until(const char *before, const char *after)
{
    trace_leap(before);
    SENT("");
    ck_assert(is_on("tv-1"));
    trace_reach(after);
    SENT("tv-1>news");
    ck_assert(!is_on("tv-1"));
}

START_TEST(a_run_follows_when_the_lock_ends)
{
    open_bar();
    LOCK("tv-1", 60);
    TONIGHT("close 01:00 on-time tv-1 tv-2 tv-10 / tv-1");
    trace_reach("2027-01-16T01:00Z");
    SENT("tv-2>news tv-10>news");
    ck_assert_str_eq(LAST("close", "text"), "2 of 3 screens; 1 locked");
    TONIGHT("close 01:30 delayed tv-1 / tv-1");
    ck_assert_str_eq(trace_members(SCHEDULE("close", "deferred"), "status"), "delayed");
    trace_restart();
    check_waits_until("2027-01-16T01:30Z", "2027-01-16T01:31Z");
    ck_assert(yk_flag_of(NEWEST_ROW("root"), "delayed") && yk_flag_of(NEWEST_ROW("root"), "late"));
    TONIGHT("");
    trace_restart();
    pass(NOTICED);
    SENT("");
    POSTED("");
}
END_TEST

START_TEST(it_follows_a_lock_that_has_ended_in_an_outage)
{
    open_bar();
    LOCK("tv-1", 60);
    run_close();
    bar_control(false);
    trace_leap("2027-01-16T05:00Z");
    trace_restart();
    SENT("tv-1>news");
}
END_TEST

START_TEST(it_waits_for_a_lock_that_is_extended_or_shortened)
{
    open_bar();
    LOCK("tv-1", 60);
    run_close();
    LOCK("tv-1", 240);
    TONIGHT("close 05:00 delayed tv-1 / tv-1");
    trace_reach("2027-01-16T02:00Z");
    LOCK("tv-1", 30);
    check_waits_until("2027-01-16T02:30Z", "2027-01-16T02:31Z");
    RAN("close@01:00 close@02:30");
}
END_TEST

START_TEST(it_follows_at_once_when_the_lock_is_removed)
{
    open_bar();
    LOCK("tv-1", 60);
    run_close();
    CALL("anna DELETE /locks/tv-1", "ok");
    pass(YK_SECOND);
    SENT("tv-1>news");
}
END_TEST

START_TEST(a_skip_cancels_it_and_can_be_taken_back)
{
    open_bar();
    LOCK("room:Bar", 60);
    CALL("anna POST /schedules/close/skip {'screens':['tv-10']}", "tv-10> skipped");
    run_close();
    CALL("anna POST /schedules/close/skip {}", "tv-1> skipped, tv-2> skipped");
    for (int i = 0; i < 2; i++) { /* the second does not pass the lock */
        CALL("anna POST /schedules/close/restore {'screens':['tv-1']}", "tv-1> restored");
        TONIGHT("close 01:30 delayed tv-1 / tv-1, close 01:30 skipped tv-2 / ");
    }
    check_waits_until("2027-01-16T01:30Z", "2027-01-16T01:31Z");
    ck_assert(is_on("tv-2") && is_on("tv-10"));
}
END_TEST

START_TEST(a_delay_outlasts_the_lock)
{
    open_bar();
    LOCK("tv-1", 60);
    run_close();
    CALL("anna POST /schedules/close/delay {'minutes':90}", "tv-1> delayed");
    CALL("anna DELETE /locks/tv-1", "ok");
    check_waits_until("2027-01-16T02:30Z", "2027-01-16T02:31Z");
}
END_TEST

START_TEST(it_spares_what_a_person_has_changed_since_its_time)
{
    open_bar();
    LOCK("room:Bar", 60);
    CALL(SWITCH("anna", "tv-1", "pc"), "tv-1>pc saved");
    trace_leap("2027-01-16T01:00Z"); /* a millisecond before */
    bar_wait(bar_call("anna POST /switch {'screens':['tv-1'],'set':{'volume':40}}"));
    pass(YK_SECOND);
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
    bar_set("tv-10", YK_SETTING_POWER, "on");
    pass(SETTLED);
    trace_restart();
    trace_sent();
    trace_leap("2027-01-16T01:30Z");
    SENT("");
    ck_assert(is_on("tv-1"));
    trace_reach("2027-01-16T01:31Z");
    SENT("tv-1>news tv-10>news");
    ck_assert(!is_on("tv-1") && !is_on("tv-2") && is_on("tv-10"));
}
END_TEST

START_TEST(a_new_volume_stays_and_does_not_keep_the_tv_on)
{
    open_bar();
    CALL("root PUT /salvos/Close "
         "{'lines':[{'screen':'room:Bar','set':{'power':'off','volume':10}}]}",
         "ok");
    LOCK("room:Bar", 60);
    run_close();
    ck_assert_str_eq(LAST("close", "result"), "failed");
    pass(YK_SECOND);
    bar_wait(bar_call("anna POST /switch {'screens':['tv-1'],'set':{'volume':40}}"));
    trace_reach("2027-01-16T01:31Z");
    ck_assert(!is_on("tv-1") && !is_on("tv-2"));
    ck_assert_int_eq(bar_node("tv-1")->settings.volume, 40);
    ck_assert_int_eq(bar_node("tv-2")->settings.volume, 10);
    ck_assert_str_eq(LAST("close", "result"), "partial");
    pass(NOTICED);
    POSTED("");
}
END_TEST

START_TEST(after_a_delay_it_counts_from_the_delayed_time)
{
    open_bar();
    LOCK("tv-1", 120);
    CALL("anna POST /schedules/close/delay {'screens':['tv-1']}", "tv-1> delayed");
    run_close();
    CALL(SWITCH("anna", "tv-1", "pc"), "tv-1>pc saved");
    trace_reach("2027-01-16T01:30Z");
    trace_sent();
    check_waits_until("2027-01-16T02:30Z", "2027-01-16T02:31Z");
}
END_TEST

/* A delay by staff, up to the longest, does not extend the 12 hours. */
START_TEST(it_is_missed_after_12_hours)
{
    for (int minutes = 0; minutes <= 720; minutes += 360) {
        open_bar();
        LOCK("tv-1", 800);
        if (minutes > 0) {
            ANSWER(bar_call("anna POST /schedules/close/delay {'screens':['tv-1'],'minutes':%d}",
                            minutes),
                   "tv-1> delayed");
        }
        run_close();
        CALL(SWITCH("anna", "tv-1", "pc"), "tv-1>pc saved");
        trace_reach("2027-01-16T07:00Z");
        trace_sent();
        pass_from("2027-01-16T12:58Z");
        POSTED("");
        pass_from("2027-01-16T13:00Z");
        ck_assert_str_eq(LAST("close", "result"), "missed");
        POSTED("problem schedule-failed  / tv-1");
        MENTIONS(last_text(), "a screen was still locked after 12 h; affects 1 screen (TV 1)");
        trace_reach("2027-01-16T14:00Z");
        SENT("");
        ck_assert(is_on("tv-1"));
    }
}
END_TEST

START_TEST(an_outage_does_not_extend_the_12_hours)
{
    open_bar();
    LOCK("tv-1", 600);
    run_close();
    bar_control(false);
    trace_leap("2027-01-16T13:10Z");
    trace_restart();
    SENT("");
    ck_assert_str_eq(LAST("close", "result"), "missed");
}
END_TEST

static void check_still_on(void)
{
    if (!is_on("tv-1")) {
        ck_abort_msg("tv-1 was switched off on the way");
    }
}

/* The names sort against the times. */
START_TEST(several_runs_end_as_the_last_leaves_the_screen)
{
    for (int is_removed = 0; is_removed < 2; is_removed++) {
        open_bar();
        CALL("root PUT /salvos/Quiet {'lines':[{'screen':'room:Bar','set':{'volume':5}}]}", "ok");
        CALL("root PUT /salvos/Open "
             "{'lines':[{'screen':'room:Bar','source':'pc','set':{'power':'on'}}]}",
             "ok");
        SCHEDULE_AT("b", "Quiet", "02:00");
        SCHEDULE_AT("a", "Open", "03:00");
        LOCK("tv-1", 180);
        run_close();
        trace_reach("2027-01-16T02:00Z");
        LOCK("tv-1", 120);
        trace_reach("2027-01-16T03:00Z");
        trace_sent();

        uint64_t stamp = bar_node("tv-1")->settings.stamps[YK_SETTING_POWER];

        bar.on_turn = check_still_on;
        if (is_removed) {
            CALL("anna DELETE /locks/tv-1", "ok");
        } else {
            trace_leap("2027-01-16T04:00Z");
        }
        pass(MINUTE);
        SENT("tv-1>pc");
        ck_assert_uint_gt(bar_node("tv-1")->settings.stamps[YK_SETTING_POWER], stamp);
        ck_assert_int_eq(bar_node("tv-1")->settings.volume, 5);
    }
}
END_TEST

START_TEST(a_waiting_run_that_goes_back_returns_to_the_same_source_as_the_others)
{
    open_bar();
    CALL(SWITCH("anna", "tv-*", "pc"), "tv-1>pc saved, tv-2>pc saved, tv-10>pc saved");
    CALL("root PUT /salvos/Back {'lines':[{'screen':'room:Bar','previous':true}]}", "ok");
    SCHEDULE_AT("back", "Back", "01:10");
    LOCK("tv-1", 60);
    run_close();
    trace_reach("2027-01-16T01:10Z");
    trace_reach("2027-01-16T01:31Z");
    SHOWS("tv-2", "pc");
    SHOWS("tv-1", "pc");
}
END_TEST

static void make_close_a_wall(void)
{
    CALL("root PUT /salvos/Close {'lines':[{'screen':'tv-10','source':'news'},"
         "{'screen':'tv-1','source':'news','tile':[1,2,1,1],'set':{'volume':5}},"
         "{'screen':'tv-2','source':'news','tile':[1,2,1,2],'set':{'volume':5}}]}",
         "ok");
}

/* The settings that schedules give its free screen meanwhile are no changes by a person. */
START_TEST(a_wall_waits_whole_for_its_last_lock)
{
    for (int locks = 1; locks <= 2; locks++) {
        open_bar();
        make_close_a_wall();
        CALL("root PUT /salvos/Off {'lines':[{'screen':'tv-1','set':{'power':'off'}}]}", "ok");
        SCHEDULE_AT("off", "Off", "01:10");
        LOCK("tv-2", 90);
        if (locks == 2) {
            LOCK("tv-1", 60);
        }
        trace_reach("2027-01-16T01:00Z");
        SENT("tv-10>news");
        MENTIONS(list_tonight(), "close 02:00 delayed tv-1 tv-2 / tv-1 tv-2");
        trace_reach("2027-01-16T01:10Z");
        trace_restart();
        trace_reach("2027-01-16T01:31Z");
        SENT("");
        ck_assert(!is_on("tv-1"));
        pass_from("2027-01-16T02:00Z");
        SENT("tv-1>news tv-2>news");
        ck_assert_int_eq(bar_node("tv-2")->settings.tile.column, 2);
        ck_assert_int_eq(bar_node("tv-2")->settings.volume, 5);
        POSTED("");
    }
}
END_TEST

START_TEST(a_waiting_wall_is_skipped_or_spared_whole)
{
    for (int is_skipped = 0; is_skipped < 2; is_skipped++) {
        open_bar();
        make_close_a_wall();
        LOCK("tv-2", 60);
        run_close();
        CALL("anna POST /schedules/close/skip {'screens':['tv-2'],'due_local':'2027-01-16 01:00'}",
             "409 wall");
        if (is_skipped) {
            CALL("anna POST /schedules/close/skip {}", "tv-1> skipped, tv-2> skipped");
        } else {
            CALL(SWITCH("marc", "tv-1", "pc"), "tv-1>pc saved");
        }
        trace_sent();
        pass_from("2027-01-16T01:30Z");
        SENT("");
        POSTED("");
    }
}
END_TEST

START_TEST(the_end_of_a_lock_tunes_nothing)
{
    open_bar();
    bar_add_tuner("sat");
    CALL("root PUT /salvos/Close {'lines':[{'screen':'room:Bar','set':{'power':'off'}}],"
         "'channels':{'sat':'206'}}",
         "ok");
    LOCK("tv-1", 60);
    run_close();
    CALL("anna DELETE /locks/tv-1", "ok");
    pass(NOTICED);
    ck_assert(!is_on("tv-1"));
    ck_assert_uint_eq(bar_node("sat")->tunes, 0);
}
END_TEST

START_TEST(a_dry_lock_says_how_long_each_run_waits)
{
    open_bar();
    bar_add_tuner("sat");
    CALL("root PUT /salvos/Match {'channels':{'sat':'206'}}", "ok");
    SCHEDULE_AT("match", "Match", "02:00");

    const json_t *runs =
        trace_get("anna PUT /locks {'screens':['tv-1'],'minutes':120,'dry':true}", "runs");
    const json_t *close = json_array_get(runs, 0), *match = json_array_get(runs, 1);

    ck_assert_str_eq(trace_members(runs, "stops_channel"), "false true");
    ck_assert_double_eq(json_number_value(json_object_get(close, "waits_until")),
                        json_number_value(json_object_get(close, "time")) + 12 * 3600);
    ck_assert(json_is_null(json_object_get(match, "waits_until")));
}
END_TEST

/* ---- replacements */

/* The spare is patio, which somebody has just tried out. */
static void replace_tv_1(void)
{
    CALL("marc POST /switch {'screens':['patio'],'source':'pc','set':{'power':'on'}}",
         "patio>pc saved, patio power=on saved");
    trace_switch_off("tv-1");
    CALL("root PUT /screens/patio {'replaces':'tv-1'}", "ok");
    pass(SETTLED);
}

START_TEST(a_run_reaches_the_replacement_of_a_locked_screen)
{
    for (int restarts = 0; restarts < 2; restarts++) {
        open_bar();
        LOCK("tv-1", 60);
        run_close();
        replace_tv_1();
        SHOWS("patio", "sat");
        if (restarts) {
            trace_restart();
        }
        CALL("anna DELETE /locks/patio", "ok");
        pass(SETTLED);
        SHOWS("patio", "news");
        ck_assert(!is_on("patio"));
        RESULT("ok: 3 of 3 screens");
    }
}
END_TEST

START_TEST(a_replacement_keeps_what_a_person_has_chosen_for_the_old_screen)
{
    open_bar();
    LOCK("tv-1", 60);
    run_close();
    CALL("anna POST /switch {'screens':['tv-1'],'source':'pc','set':{'power':'on'}}",
         "tv-1>pc saved, tv-1 power=on saved");
    replace_tv_1();
    pass_from("2027-01-16T01:30Z");
    SHOWS("patio", "pc");
    ck_assert(is_on("patio"));
    RESULT("partial: 2 of 3 screens; 1 changed since");
}
END_TEST

START_TEST(a_replaced_source_spares_no_screen)
{
    open_bar();
    LOCK("tv-1", 60);
    run_close();
    trace_switch_off("sat");
    CALL("root PUT /sources/pc {'replaces':'sat'}", "ok");
    pass(YK_SECOND);
    SENT("tv-1>pc");
    pass_from("2027-01-16T01:30Z");
    SENT("tv-1>news");
}
END_TEST

/* ---- the result */

START_TEST(a_run_that_has_waited_is_done_on_all_its_screens)
{
    open_bar();
    make_close_a_wall();
    LOCK("tv-2", 60);
    LOCK("tv-10", 90);
    run_close();
    RESULT("partial: 0 of 3 screens; 3 locked");
    pass_from("2027-01-16T01:30Z");
    RESULT("partial: 2 of 3 screens; 1 locked");
    trace_restart();
    pass_from("2027-01-16T02:00Z");
    RESULT("ok: 3 of 3 screens");
    ck_assert_double_ge(json_number_value(json_object_get(SCHEDULE("close", "last"), "time")),
                        json_number_value(json_object_get(SCHEDULE("close", "last"), "due")) +
                            3600);
    POSTED("");
}
END_TEST

START_TEST(so_is_one_that_has_met_only_locks)
{
    open_bar();
    LOCK("tv-1", 60);
    pass(YK_SECOND);
    LOCK("room:Bar", 90);
    LOCK("tv-2", 120);
    run_close();
    RESULT("failed: 0 of 3 screens; 3 locked");
    CALL("anna DELETE /locks/*", "ok");
    pass(NOTICED);
    RESULT("ok: 3 of 3 screens");
    POSTED("");
}
END_TEST

START_TEST(a_later_part_hides_no_failure_of_an_earlier_one)
{
    open_bar();
    LOCK("tv-1", 60);
    trace_switch_off("tv-2");
    run_close();
    pass_from("2027-01-16T01:30Z");
    pass(MINUTE);
    RESULT("partial: 2 of 3 screens; 1 offline");
}
END_TEST

START_TEST(a_waiting_screen_that_is_skipped_counts_as_skipped)
{
    open_bar();
    LOCK("tv-1", 60);
    LOCK("tv-2", 60);
    run_close();
    CALL("anna POST /schedules/close/skip {'screens':['tv-2']}", "tv-2> skipped");
    pass_from("2027-01-16T01:30Z");
    RESULT("ok: 2 of 3 screens; 1 delayed or skipped on request");
}
END_TEST

START_TEST(each_of_two_waiting_runs_gets_its_result)
{
    open_bar();
    CALL("marc PUT /schedules/close {'times':['01:00','01:10']}", "ok");
    LOCK("tv-1", 60);
    run_close();
    trace_reach("2027-01-16T01:10Z");
    pass_from("2027-01-16T01:30Z");
    RESULT("ok: 3 of 3 screens");

    const struct yk_past_run first = yk_history_at(
        bar.control, yk_integer_of(yk_record(bar.control, YK_SCHEDULES, "close"), "serial"),
        yk_local_parse("2027-01-16 01:00"));

    ck_assert_int_eq(first.result, YK_RUN_OK);
    ck_assert_str_eq(first.text, "3 of 3 screens");
}
END_TEST

START_TEST(a_wall_that_gains_a_screen_is_skipped_or_waits_whole)
{
    for (int is_skipped = 0; is_skipped < 2; is_skipped++) {
        open_bar();
        CALL("root PUT /walls/Big {'layout':'1x2','screens':['tv-1','tv-2']}", "ok");
        CALL("root PUT /salvos/Close {'lines':[{'screen':'Big','source':'news'}]}", "ok");
        if (is_skipped) {
            CALL("anna POST /schedules/close/skip {}", "tv-1> skipped, tv-2> skipped");
        } else {
            LOCK("tv-2", 60);
            run_close();
        }
        CALL("root PUT /walls/Big {'layout':'1x3','screens':['tv-1','tv-2','tv-10']}", "ok");
        pass(2 * YK_SECOND);
        MENTIONS(list_tonight(),
                 is_skipped ? "skipped tv-1 tv-2 tv-10 /" : "delayed tv-1 tv-2 tv-10 /");
        if (is_skipped) {
            trace_reach("2027-01-16T01:00Z");
        }
        pass_from("2027-01-16T01:30Z");
        SENT(is_skipped ? "" : "tv-1>news tv-2>news tv-10>news");
        RESULT(is_skipped ? "skipped: 0 of 3 screens; 3 delayed or skipped on request"
                          : "ok: 3 of 3 screens");
        POSTED("");
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_run_follows_when_the_lock_ends,
        it_follows_a_lock_that_has_ended_in_an_outage,
        it_waits_for_a_lock_that_is_extended_or_shortened,
        it_follows_at_once_when_the_lock_is_removed,
        a_skip_cancels_it_and_can_be_taken_back,
        a_delay_outlasts_the_lock,
        it_spares_what_a_person_has_changed_since_its_time,
        a_new_volume_stays_and_does_not_keep_the_tv_on,
        after_a_delay_it_counts_from_the_delayed_time,
        it_is_missed_after_12_hours,
        an_outage_does_not_extend_the_12_hours,
        several_runs_end_as_the_last_leaves_the_screen,
        a_waiting_run_that_goes_back_returns_to_the_same_source_as_the_others,
        a_wall_waits_whole_for_its_last_lock,
        a_waiting_wall_is_skipped_or_spared_whole,
        the_end_of_a_lock_tunes_nothing,
        a_dry_lock_says_how_long_each_run_waits,
        a_run_reaches_the_replacement_of_a_locked_screen,
        a_replacement_keeps_what_a_person_has_chosen_for_the_old_screen,
        a_replaced_source_spares_no_screen,
        a_run_that_has_waited_is_done_on_all_its_screens,
        so_is_one_that_has_met_only_locks,
        a_later_part_hides_no_failure_of_an_earlier_one,
        a_waiting_screen_that_is_skipped_counts_as_skipped,
        each_of_two_waiting_runs_gets_its_result,
        a_wall_that_gains_a_screen_is_skipped_or_waits_whole,
        nullptr};

    return suite_main("control lock waits", tests);
}
