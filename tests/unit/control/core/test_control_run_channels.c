/* A scheduled run gives its screens their TV channel, or raises one alert. */
#include "control/core/model/state.h"
#include "unit/alert_trace.h"

#define ON_CHANNEL(wanted) ck_assert_str_eq(bar_node("sat")->traits.tuned.channel.text, wanted)
#define RESULT_IS(wanted) ck_assert_str_eq(LAST("match", "result"), wanted)
#define MISSED(who) trace_get(who " GET /upcoming", "missed_channels")
#define DEFER(action, room, more) \
    "root POST /schedules/match/" action " {'screens':['room:" room "']" more "}"
#define BAR(outcome) "tv-1> " outcome ", tv-2> " outcome ", tv-10> " outcome
#define ALERT "problem schedule-failed  / tv-1 tv-2 tv-10"

/* At 10:00, the Bar goes from news to sat, on 206. Tom's patio shows sat, and is not in the preset. */
static void schedule_match(void)
{
    open_site();
    bar_add_tuner("sat");
    CALL("root PUT /rooms/Yard {'screens':['patio']}", "ok");
    CALL("root PUT /accounts/tom {'role':'staff','rooms':['Yard']}", "ok");
    CALL(SWITCH("root", "tv-*", "news"), "tv-1>news saved, tv-2>news saved, tv-10>news saved");
    CALL(SWITCH("root", "patio", "sat"), "patio>sat saved");
    CALL("marc PUT /salvos/Match {'lines':[{'screen':'room:Bar','source':'sat'}],"
         "'channels':{'sat':'206'}}",
         "ok");
    CALL("marc PUT /schedules/match {'salvo':'Match','times':['10:00']," DAILY "}", "ok");
    trace_leap("2027-01-15T09:50Z");
}

static void run_at(const char *utc)
{
    trace_reach(utc);
    pass(NOTICED);
}

static void run(void)
{
    run_at("2027-01-15T10:00Z");
}

static void run_with_lock(void)
{
    CALL("marc PUT /locks {'screens':['patio'],'reason':'wedding'}", "ok");
    run();
}

static void run_with_skip(void)
{
    CALL(DEFER("skip", "Yard", ""), "sat> skipped");
    run();
}

static void run_for_one_room(void)
{
    CALL("anna PUT /schedules/match {'salvo':'Match'}", "ok");
    run();
}

static void run_after_outage(void)
{
    trace_leap("2027-01-15T09:59:58Z");
    bar_control(false);
    bar_pass(5 * YK_SECOND);
    trace_restart();
    pass(NOTICED);
}

static void run_unanswered(void)
{
    bar_node("sat")->is_deaf = true;
    run();
}

static void run_with_crash(void)
{
    bar_node("sat")->is_deaf = true;
    trace_reach("2027-01-15T10:00Z");
    trace_restart();
    pass(NOTICED);
}

static const struct {
    void (*run)(void);
    const char *cause;
} obstacles[] = {{run_with_lock, "(a screen on that source is locked)"},
                 {run_with_skip, "(the channel was delayed or skipped)"},
                 {run_for_one_room, "(another room shows that source)"},
                 {run_after_outage, "(a late run changes no channel)"},
                 {run_unanswered, "(the source did not respond)"},
                 {run_with_crash, "(the control server stopped during the run)"}};

START_TEST(a_missed_channel_alerts_once_until_it_is_corrected)
{
    for (size_t i = 0; i < sizeof obstacles / sizeof *obstacles; i++) {
        schedule_match();
        obstacles[i].run();
        ON_CHANNEL("1");
        POSTED(ALERT);
        MENTIONS(last_text(), "change Satellite to channel 206");
        MENTIONS(last_text(), obstacles[i].cause);
        MENTIONS(LAST("match", "text"), "3 screens got Satellite without channel 206");
        ck_assert(!strstr(last_text(), "atio") && !strstr(last_text(), "wedding"));
        trace_restart();
        pass(NOTICED);
        POSTED("");
        ck_assert_uint_eq(json_array_size(MISSED("anna")), 1);
        ck_assert_uint_eq(json_array_size(MISSED("tom")), 0);

        bar_zap("sat", "206");
        pass(SETTLED);
        bar_zap("sat", "7");
        pass(10 * NOTICED);
        POSTED("resolved schedule-failed  / tv-1 tv-2 tv-10");
        ck_assert_uint_eq(json_array_size(MISSED("anna")), 0);
        RESULT_IS("partial");
        ck_assert(yk_flag_of(SCHEDULE("match", "last"), "incomplete"));
    }
}
END_TEST

START_TEST(a_channel_that_plays_already_is_not_missed)
{
    for (size_t i = 0; i < sizeof obstacles / sizeof *obstacles; i++) {
        schedule_match();
        bar_zap("sat", "206");
        obstacles[i].run();
        POSTED("");
        RESULT_IS(bar_node("sat")->is_deaf ? "partial" : "ok");
        ck_assert_uint_eq(bar_node("sat")->tunes, 0);
    }
}
END_TEST

START_TEST(only_a_reported_channel_passes_other_rooms)
{
    schedule_match();
    for (int i = 0; i < 3; i++) {
        bar_node("sat")->traits.tuned.is_assumed = i == 0;
        bar_node("sat")->traits.tuned.is_standby = i == 1;
        bar_zap("sat", "206");
        pass(YK_SECOND);
        CALL("anna POST /switch {'screens':['sat'],'set':{'tv_channel':'206'}}",
             i < 2 ? "403 forbidden, sat tv_channel=206 forbidden" : "sat tv_channel=206 saved");
    }
    ck_assert_uint_eq(bar_node("sat")->tunes, 0);
}
END_TEST

START_TEST(a_slow_tuner_alerts_only_if_it_fails)
{
    for (int fails = 0; fails < 2; fails++) {
        schedule_match();
        bar_node("sat")->is_tuner_slow = true;
        run();
        POSTED("");
        bar_node("sat")->traits.tuned.result = fails ? YK_TUNE_FAILED : YK_TUNE_DONE;
        bar_zap("sat", fails ? "7" : "206");
        pass(NOTICED);
        POSTED(fails ? ALERT : "");
        RESULT_IS(fails ? "partial" : "ok");
    }
}
END_TEST

START_TEST(a_channel_waits_for_the_last_room_that_shows_it)
{
    schedule_match();
    CALL(SWITCH("root", "tv-1", "sat"), "tv-1>sat saved");
    CALL(DEFER("delay", "Yard", ",'minutes':60"), "sat> delayed");
    CALL(DEFER("delay", "Bar", ""), BAR("delayed") ", sat> delayed");
    run();
    POSTED("");
    run_at("2027-01-15T10:30Z");
    ON_CHANNEL("1");
    POSTED(ALERT);
    run_at("2027-01-15T11:00Z");
    ON_CHANNEL("206");
    ck_assert_uint_eq(json_array_size(MISSED("root")), 0);
}
END_TEST

START_TEST(a_channel_waits_for_the_first_screen_that_needs_it)
{
    schedule_match();
    CALL(DEFER("delay", "Bar", ",'minutes':90"), BAR("delayed"));
    run();
    CALL(DEFER("delay", "Bar", ""), BAR("delayed") ", sat> delayed");
    CALL(DEFER("delay", "Bar", ",'minutes':60"), BAR("delayed"));
    run_at("2027-01-15T10:30Z");
    ON_CHANNEL("1");
    CALL("anna POST /schedules/match/restore {}", BAR("restored") ", sat> restored");
    pass(NOTICED);
    ON_CHANNEL("206");
    RESULT_IS("ok");
    POSTED("");
}
END_TEST

START_TEST(a_channel_that_no_screen_needs_is_skipped)
{
    void (*const runs[])(void) = {run, run_for_one_room};

    for (size_t i = 0; i < sizeof runs / sizeof *runs; i++) {
        schedule_match();
        CALL("anna POST /schedules/match/skip {}", BAR("skipped"));
        runs[i]();
        ON_CHANNEL("1");
        RESULT_IS("skipped");
        POSTED("");
    }
}
END_TEST

/* The patio needs the channel on time. */
static void schedule_match_everywhere(void)
{
    schedule_match();
    CALL(
        "marc PUT /salvos/Match {'lines':[{'screen':'*','source':'sat'}],'channels':{'sat':'206'}}",
        "ok");
}

START_TEST(a_screen_that_is_switched_after_its_delay_holds_the_channel)
{
    schedule_match_everywhere();
    CALL(DEFER("delay", "Bar", ""), BAR("delayed"));
    CALL(SWITCH("root", "tv-1", "sat"), "tv-1>sat saved");
    run();
    ON_CHANNEL("1");
    POSTED("problem schedule-failed  / patio");
    run_at("2027-01-15T10:30Z");
    ON_CHANNEL("206");
    POSTED("resolved schedule-failed  / patio");
}
END_TEST

START_TEST(a_delayed_part_does_not_overrule_the_remote_control)
{
    schedule_match_everywhere();
    CALL(DEFER("delay", "Bar", ""), BAR("delayed"));
    run();
    ON_CHANNEL("206");
    bar_zap("sat", "7");
    run_at("2027-01-15T10:30Z");
    ON_CHANNEL("7");
    POSTED(ALERT);
    CALL(SWITCH("root", "tv-*", "news"), "tv-1>news saved, tv-2>news saved, tv-10>news saved");
    ck_assert_uint_eq(json_array_size(MISSED("root")), 0);
}
END_TEST

START_TEST(a_restored_room_gets_the_channel_that_it_needs)
{
    schedule_match();
    CALL(SWITCH("root", "tv-1", "sat"), "tv-1>sat saved");
    CALL("anna POST /schedules/match/skip {}", BAR("skipped") ", sat> skipped");
    CALL(SWITCH("root", "tv-1", "news"), "tv-1>news saved");
    CALL("anna POST /schedules/match/restore {}", BAR("restored") ", sat> restored");
    run();
    ON_CHANNEL("206");
    RESULT_IS("ok");
}
END_TEST

static void leave_tuner(void)
{
    CALL(SWITCH("root", "patio", "pc"), "patio>pc saved");
}

#define STATUSES(wanted) \
    ck_assert_str_eq(trace_members(trace_get("root GET /upcoming", "runs"), "status"), wanted)

START_TEST(a_screen_that_has_left_the_source_no_longer_holds_its_channel)
{
    static const char *const calls[] = {DEFER("skip", "Yard", ""), DEFER("delay", "Yard", ""),
                                        "tom POST /schedules/match/skip {}"};

    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        schedule_match();
        bar_wait(bar_call("%s", calls[i]));
        STATUSES(i == 1 ? "on-time delayed" : "on-time skipped");
        trace_restart();
        leave_tuner();
        bar_pass(2 * YK_SECOND);
        STATUSES("on-time");
        run();
        ON_CHANNEL("206");
        RESULT_IS("ok");
        POSTED("");
    }
}
END_TEST

START_TEST(a_screen_that_returns_to_the_source_holds_its_channel_again)
{
    schedule_match();
    CALL(DEFER("skip", "Yard", ""), "sat> skipped");
    leave_tuner();
    trace_leap("2027-01-15T09:59:59Z");
    CALL(SWITCH("root", "patio", "sat"), "patio>sat saved");
    run_at("2027-01-15T10:00:30Z");
    ON_CHANNEL("1");
}
END_TEST

START_TEST(a_released_channel_goes_with_the_next_part_of_the_run)
{
    static const char *const calls[] = {DEFER("skip", "Yard", ""),
                                        DEFER("delay", "Yard", ",'minutes':60")};

    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        schedule_match();
        CALL("root POST /schedules/match/delay {}", BAR("delayed") ", sat> delayed");
        bar_wait(bar_call("%s", calls[i]));
        run();
        leave_tuner();
        run_at("2027-01-15T10:30Z");
        ON_CHANNEL("206");
        POSTED("");
        run_at("2027-01-15T11:00Z");
        ck_assert_uint_eq(bar_node("sat")->tunes, 1);
    }
}
END_TEST

START_TEST(a_source_that_was_named_keeps_its_own_delay)
{
    schedule_match();
    CALL("root POST /schedules/match/delay {'screens':['sat']}", "sat> delayed");
    CALL(DEFER("skip", "Yard", ""), "sat> skipped");
    leave_tuner();
    run();
    ON_CHANNEL("1");
    run_at("2027-01-15T10:30Z");
    ON_CHANNEL("206");
}
END_TEST

/* 0.5.0 did not note why it deferred a source. */
START_TEST(a_stored_skip_without_a_reason_holds_until_it_is_taken_back)
{
    for (int restores = 0; restores < 2; restores++) {
        const char *serial = NULL, *due = NULL;
        json_t *runs = NULL, *deferred = NULL;

        schedule_match();
        CALL(DEFER("skip", "Yard", ""), "sat> skipped");
        bar_control(false);
        json_object_foreach (
            json_object_get(json_object_get(bar.disk, "records"), "schedule_deferrals"), serial,
            runs) {
            json_object_foreach (runs, due, deferred) {
                json_object_del(json_object_get(deferred, "sat"), "own");
            }
        }
        trace_restart();
        if (restores) {
            CALL(DEFER("restore", "Yard", ""), "sat> restored");
        }
        leave_tuner();
        run();
        ON_CHANNEL(restores ? "206" : "1");
    }
}
END_TEST

START_TEST(only_the_last_run_on_a_screen_needs_its_channel)
{
    schedule_match();
    CALL("marc PUT /salvos/Open {'lines':[{'screen':'tv-1','source':'sat'},"
         "{'screen':'patio','source':'sat'}],'channels':{'sat':'202'}}",
         "ok");
    CALL("marc PUT /schedules/first {'salvo':'Open','times':['10:00']," DAILY "}", "ok");
    run();
    ON_CHANNEL("206");
    POSTED("problem schedule-failed  / patio");
}
END_TEST

START_TEST(a_later_run_without_a_channel_excuses_nothing)
{
    schedule_match();
    CALL("marc PUT /salvos/Sat {'lines':[{'screen':'room:Bar','source':'sat'}]}", "ok");
    CALL("marc PUT /schedules/second {'salvo':'Sat','times':['10:00']," DAILY "}", "ok");
    run_after_outage();
    POSTED(ALERT);
}
END_TEST

START_TEST(two_tuners_share_an_alert_which_includes_a_screen_that_was_offline)
{
    schedule_match();
    bar_add_tuner("news");
    CALL("marc PUT /salvos/Match {'lines':[{'screen':'room:Bar','source':'sat'},"
         "{'screen':'patio','source':'news'}],'channels':{'sat':'999','news':'999'}}",
         "ok");
    trace_leap("2027-01-15T09:59:50Z");
    trace_switch_off("patio");
    pass(SETTLED);
    bar_power("patio", true);
    pass(NOTICED);
    MENTIONS(LAST("match", "text"), "1 offline");
    MENTIONS(LAST("match", "text"), "2 channels were missed in all");
    MENTIONS(list_posts(), "problem schedule-failed  / patio tv-1 tv-2 tv-10");
    bar_zap("sat", "999");
    pass(NOTICED);
    POSTED("");
    ck_assert_uint_eq(json_array_size(MISSED("anna")), 0);
    ck_assert_uint_eq(json_array_size(MISSED("tom")), 1);
}
END_TEST

START_TEST(an_old_reading_does_not_hide_a_failed_change)
{
    schedule_match();
    bar_zap("sat", "206");
    bar_node("sat")->is_tuner_slow = true;
    trace_reach("2027-01-15T10:00Z");
    bar_node("sat")->traits.tuned.result = YK_TUNE_UNREACHABLE;
    bar_describe("sat");
    pass(SETTLED);
    bar_zap("sat", "7");
    pass(3 * NOTICED);
    POSTED(ALERT);
}
END_TEST

START_TEST(a_later_run_with_the_same_channel_excuses_nothing)
{
    schedule_match();
    CALL("marc PUT /schedules/second {'salvo':'Match','times':['10:00']," DAILY "}", "ok");
    run_after_outage();
    RESULT_IS("partial");
}
END_TEST

START_TEST(a_later_run_that_has_missed_its_channel_excuses_nothing)
{
    schedule_match();
    CALL("marc PUT /salvos/Golf {'lines':[{'screen':'room:Bar','source':'sat'}],"
         "'channels':{'sat':'207'}}",
         "ok");
    CALL("marc PUT /schedules/golf {'salvo':'Golf','times':['10:10']," DAILY "}", "ok");
    CALL("root POST /schedules/match/delay {}", BAR("delayed") ", sat> delayed");
    CALL("marc PUT /locks {'screens':['patio'],'minutes':60}", "ok");
    run();
    run_at("2027-01-15T10:10Z");
    CALL("marc DELETE /locks/patio", "ok");
    run_at("2027-01-15T10:30Z");
    ON_CHANNEL("1");
    RESULT_IS("partial");
}
END_TEST

START_TEST(a_delayed_part_that_fails_in_another_way_continues_the_alert)
{
    schedule_match();
    CALL("root POST /schedules/match/delay {'screens':['tv-1']}", "tv-1> delayed");
    run_with_lock();
    POSTED("problem schedule-failed  / tv-2 tv-10");
    CALL("root DELETE /accounts/marc", "ok");
    trace_restart();
    run_at("2027-01-15T10:30Z");
    RESULT_IS("failed");
    ck_assert(yk_flag_of(NEWEST_ROW("root"), "delayed"));
    POSTED("");
}
END_TEST

START_TEST(a_slow_delayed_part_does_not_hide_a_locked_screen)
{
    schedule_match();
    CALL(DEFER("delay", "Yard", ""), "sat> delayed");
    CALL("marc PUT /locks {'screens':['tv-1'],'minutes':60}", "ok");
    run();
    bar_node("sat")->is_tuner_slow = true;
    run_at("2027-01-15T10:30Z");
    bar_node("sat")->traits.tuned.result = YK_TUNE_DONE;
    bar_zap("sat", "206");
    pass(NOTICED);
    SHOWS("tv-1", "news");
    RESULT_IS("partial");
}
END_TEST

START_TEST(a_delayed_part_does_not_hide_screens_that_were_changed_since)
{
    schedule_match();
    CALL(SWITCH("root", "tv-1", "sat"), "tv-1>sat saved");
    CALL("root POST /schedules/match/delay {'screens':['tv-1']}", "tv-1> delayed, sat> delayed");
    trace_leap("2027-01-15T09:59:58Z");
    bar_control(false);
    bar_pair("tv-2", "pc");
    bar_pair("tv-10", "pc");
    bar_pass(5 * YK_SECOND);
    trace_restart();
    RESULT_IS("skipped");
    run_at("2027-01-15T10:30Z");
    RESULT_IS("partial");
    POSTED("");
}
END_TEST

static void pass_until_switched(void)
{
    while (!yk_text_is(bar_node("tv-10")->disk.pairing.producer.text, "sat")) {
        bar_pass(YK_MS);
    }
}

START_TEST(a_run_that_a_crash_has_erased_still_needs_its_channel)
{
    schedule_match();
    trace_leap("2027-01-15T09:59:58Z");
    bar_node("sat")->is_tuner_slow = true;
    pass_until_switched();
    bar_node("sat")->traits.tuned.result = YK_TUNE_FAILED;
    bar_describe("sat");
    trace_restart();
    pass(NOTICED);
    ON_CHANNEL("1");
    RESULT_IS("partial");
    POSTED(ALERT);
}
END_TEST

/* The patio is offline, so the server waits before it catches up. */
START_TEST(an_erased_run_needs_its_channel_on_screens_that_were_locked_or_switched_again)
{
    static const char *const calls[] = {"marc PUT /locks {'screens':['room:Bar']}",
                                        SWITCH("marc", "room:Bar", "sat")};

    for (size_t i = 0; i < sizeof calls / sizeof *calls; i++) {
        schedule_match();
        trace_leap("2027-01-15T09:59:58Z");
        bar_node("sat")->is_tuner_slow = true;
        pass_until_switched();
        bar_node("sat")->traits.tuned.result = YK_TUNE_FAILED;
        bar_describe("sat");
        bar_power("patio", false);
        trace_restart();
        ck_assert_ptr_null(LAST("match", "result"));
        ck_assert_int_eq(yk_integer_of(bar_wait(bar_call("%s", calls[i])), "status"), 200);
        bar_power("patio", true);
        pass(2 * NOTICED);
        ON_CHANNEL("1");
        POSTED(ALERT);
    }
}
END_TEST

START_TEST(a_run_is_saved_together_with_its_log_entry)
{
    schedule_match();
    trace_leap("2027-01-15T09:59:58Z");
    bar.disk_time = 3 * YK_SECOND;
    bar_call("root POST /schedules/match/skip {'screens':['tv-1']}"); /* the run waits for this */
    bar_wait(bar_call("root PUT /site {'name':'Anchor'}"));
    bar.disk_time = YK_MS;
    trace_restart();
    ck_assert_ptr_nonnull(
        strstr(trace_members(trace_get("root GET /log", "rows"), "what"), "salvo"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_missed_channel_alerts_once_until_it_is_corrected,
        a_channel_that_plays_already_is_not_missed,
        only_a_reported_channel_passes_other_rooms,
        a_slow_tuner_alerts_only_if_it_fails,
        a_channel_waits_for_the_last_room_that_shows_it,
        a_channel_waits_for_the_first_screen_that_needs_it,
        a_channel_that_no_screen_needs_is_skipped,
        a_screen_that_is_switched_after_its_delay_holds_the_channel,
        a_delayed_part_does_not_overrule_the_remote_control,
        a_restored_room_gets_the_channel_that_it_needs,
        a_screen_that_has_left_the_source_no_longer_holds_its_channel,
        a_screen_that_returns_to_the_source_holds_its_channel_again,
        a_released_channel_goes_with_the_next_part_of_the_run,
        a_source_that_was_named_keeps_its_own_delay,
        a_stored_skip_without_a_reason_holds_until_it_is_taken_back,
        only_the_last_run_on_a_screen_needs_its_channel,
        a_later_run_without_a_channel_excuses_nothing,
        two_tuners_share_an_alert_which_includes_a_screen_that_was_offline,
        an_old_reading_does_not_hide_a_failed_change,
        a_later_run_with_the_same_channel_excuses_nothing,
        a_later_run_that_has_missed_its_channel_excuses_nothing,
        a_delayed_part_that_fails_in_another_way_continues_the_alert,
        a_run_that_a_crash_has_erased_still_needs_its_channel,
        an_erased_run_needs_its_channel_on_screens_that_were_locked_or_switched_again,
        a_run_is_saved_together_with_its_log_entry,
        a_slow_delayed_part_does_not_hide_a_locked_screen,
        a_delayed_part_does_not_hide_screens_that_were_changed_since,
        NULL};

    return suite_main("control run channels", tests);
}
