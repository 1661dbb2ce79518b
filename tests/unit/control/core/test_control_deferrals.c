/* Delaying and skipping one run: for whose screens, and with walls, followers, edits and outages. */
#include "control/core/schedules/deferrals.h"
#include "unit/schedule_trace.h"

/* "SCHEDULE HH:MM STATUS SCREENS" of each upcoming run. */
#define UPCOMING(who, wanted) ck_assert_str_eq(upcoming(who " GET /state"), wanted)
#define DOES(call, wanted) ck_assert_str_eq(changed_screens(call), wanted)

static const char *upcoming(const char *call)
{
    static char text[sizeof trace];
    const json_t *runs = json_object_get(trace_get(call, "upcoming"), "runs");

    text[0] = 0;
    for (size_t i = 0; i < json_array_size(runs); i++) {
        const json_t *run = json_array_get(runs, i);

        yk_append(text, sizeof text, ", ", "%s %s %s %s", yk_text_of(run, "schedule"),
                  yk_text_of(run, "time_local") + strlen("2027-01-15 "), yk_text_of(run, "status"),
                  trace_members(json_object_get(run, "screens"), NULL));
    }
    return text;
}

static const char *changed_screens(const char *call)
{
    const json_t *answer = bar_wait(bar_call("%s", call));

    return yk_text_of(answer, "error") != NULL
               ? yk_text_of(answer, "text")
               : trace_members(json_object_get(answer, "results"), "screen");
}

/* Sam works in the Bar, with tv-1 and tv-2; Tom in the Snug, with tv-10. Close is daily at 01:00. */
static void open_two_rooms(void)
{
    trace_open_venue();
    CALL("root PUT /rooms/Snug {'screens':['tv-10']}", "ok");
    CALL("root PUT /accounts/sam {'role':'staff','rooms':['Bar']}", "ok");
    CALL("root PUT /accounts/tom {'role':'staff','rooms':['Snug']}", "ok");
    CALL("root PUT /salvos/Close {'lines':[{'screen':'room:Bar','source':'news'},"
         "{'screen':'room:Snug','source':'news'}]}",
         "ok");
    CALL("marc PUT /schedules/close {'salvo':'Close','times':['01:00']," DAILY "}", "ok");
    trace_leap("2027-01-16T00:50Z");
    trace_sent();
}

START_TEST(a_run_in_the_night_belongs_to_the_day_before)
{
    open_two_rooms();
    CALL("marc PUT /schedules/late {'salvo':'Close','times':['05:30'],'night_until':'06:00'," DAILY
         "}",
         "ok");
    CALL("marc PUT /schedules/open {'salvo':'Close','times':['05:45']," DAILY "}", "ok");

    const json_t *runs = trace_get("sam GET /upcoming", "runs");
    static const int minutes_into_day[] = {25 * 60, 29 * 60 + 30, 5 * 60 + 45};

    ck_assert_uint_eq(json_array_size(runs), 3);
    for (size_t i = 0; i < 3; i++) {
        const json_t *run = json_array_get(runs, i);
        double seconds = json_number_value(json_object_get(run, "due")) -
                         json_number_value(json_object_get(run, "today_from"));

        ck_assert_int_eq((int)(seconds / 60), minutes_into_day[i]);
    }
}
END_TEST

START_TEST(staff_delay_their_own_screens_and_the_others_run_on_time)
{
    open_two_rooms();
    STATE("sam", "schedules", "name", "");
    UPCOMING("sam", "close 01:00 on-time tv-1 tv-2");
    DOES("sam POST /schedules/Close/delay {}", "tv-1 tv-2");
    DOES("sam POST /schedules/close/delay {'minutes':30}", "tv-1 tv-2"); /* a second press */
    UPCOMING("sam", "close 01:30 delayed tv-1 tv-2");
    UPCOMING("tom", "close 01:00 on-time tv-10");
    ck_assert_str_eq(trace_members(SCHEDULE("close", "deferred"), "by"), "sam");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("sam"), "summary"),
                     "delayed the run of schedule close at 2027-01-16 01:00 by 30 min");
    ck_assert_ptr_null(NEWEST_ROW("tom"));
    trace_restart();
    trace_reach("2027-01-16T01:00Z");
    SENT("tv-10>news");
    ck_assert_str_eq(LAST("close", "result"), "ok");
    ck_assert_str_eq(LAST("close", "text"), "1 of 3 screens; 2 delayed or skipped on request");
    UPCOMING("sam", "close 01:30 delayed tv-1 tv-2, close 01:00 on-time tv-1 tv-2");
    CALL(SWITCH("sam", "tv-1", "pc"), "tv-1>pc saved");
    trace_restart();
    trace_sent();
    trace_reach("2027-01-16T01:30Z");
    SENT("tv-1>news tv-2>news");
    ck_assert_str_eq(trace_answer(NEWEST_ROW("root")), "tv-1>news active, tv-2>news active");
    ck_assert(yk_flag_of(NEWEST_ROW("root"), "delayed") && !yk_flag_of(NEWEST_ROW("root"), "late"));
    trace_restart();
    trace_reach("2027-01-17T01:00Z");
    SENT("tv-1>news tv-2>news tv-10>news");
    ck_assert_uint_eq(json_object_size(yk_records(bar.control, YK_DEFERRALS)), 0);
}
END_TEST

#define NEXT_CHANGE(wanted) \
    ck_assert_pstr_eq(json_string_value(SCHEDULE("close", "next_change_local")), wanted)

START_TEST(a_schedule_says_when_it_next_changes_a_screen)
{
    open_two_rooms();
    NEXT_CHANGE("2027-01-16 01:00");
    DOES("sam POST /schedules/close/delay {'minutes':30}", "tv-1 tv-2");
    NEXT_CHANGE("2027-01-16 01:00");
    DOES("tom POST /schedules/close/skip {}", "tv-10");
    NEXT_CHANGE("2027-01-16 01:30");
    trace_reach("2027-01-16T01:10Z");
    NEXT_CHANGE("2027-01-16 01:30");
    trace_reach("2027-01-16T01:31Z");
    NEXT_CHANGE("2027-01-17 01:00");
    DOES("marc POST /schedules/close/skip {}", "tv-1 tv-2 tv-10");
    NEXT_CHANGE(nullptr);
}
END_TEST

/* A repair lets each schedule count from its own time, here 01:40. */
START_TEST(a_delayed_part_does_not_hide_that_a_crash_has_cut_the_run_off)
{
    open_two_rooms();
    DOES("tom POST /schedules/close/delay {'minutes':30}", "tv-10");
    bar_node("tv-1")->is_deaf = true;
    trace_reach("2027-01-16T01:00Z");
    trace_restart();
    ck_assert_str_eq(LAST("close", "result"), "partial");
    trace_reach("2027-01-16T01:30Z");
    SHOWS("tv-10", "news");
    ck_assert_str_eq(LAST("close", "result"), "partial");
    MENTIONS(LAST("close", "text"), "stopped before the screens had confirmed");
}
END_TEST

START_TEST(a_delayed_part_does_not_hide_a_room_that_the_owner_lacked_on_time)
{
    open_two_rooms();
    DOES("sam POST /schedules/close/delay {}", "tv-1 tv-2");
    CALL("root PUT /accounts/marc {'rooms':['Bar']}", "ok");
    trace_reach("2027-01-16T01:00Z");
    CALL("root PUT /accounts/marc {'rooms':null}", "ok");
    trace_reach("2027-01-16T01:30Z");
    SENT("tv-1>news tv-2>news");
    ck_assert_str_eq(LAST("close", "result"), "partial");
}
END_TEST

START_TEST(after_a_repair_only_the_delays_that_have_not_ended_run)
{
    open_two_rooms();
    DOES("sam POST /schedules/close/delay {'minutes':30}", "tv-1 tv-2");
    DOES("tom POST /schedules/close/delay {'minutes':60}", "tv-10");
    bar_control(false);
    trace_leap("2027-01-16T01:40Z");

    json_t *schedules = json_object_get(json_object_get(bar.disk, "records"), "schedules");

    json_object_set_new(json_object_get(schedules, "close"), "from_ms",
                        json_integer(RIG_EPOCH_MS + (json_int_t)(bar.now / YK_MS)));
    trace_restart();
    SENT("");
    trace_reach("2027-01-16T02:00Z");
    SENT("tv-10>news");
    ck_assert_str_eq(LAST("close", "result"), "ok");
}
END_TEST

START_TEST(a_skip_is_no_failure_and_both_can_be_taken_back)
{
    open_two_rooms();
    CALL("marc PUT /locks {'screens':['tv-1'],'minutes':15}", "ok");
    DOES("marc POST /schedules/close/skip {}", "tv-1 tv-2 tv-10");
    DOES("tom POST /schedules/close/restore {}", "tv-10");
    UPCOMING("marc", "close 01:00 skipped tv-1 tv-2, close 01:00 on-time tv-10");
    DOES("marc POST /schedules/close/delay {'screens':['room:Snug'],'minutes':20}", "tv-10");
    DOES("tom POST /schedules/close/restore {}", "tv-10");
    DOES("tom POST /schedules/close/delay {}", "tv-10");
    trace_reach("2027-01-16T01:00Z");
    SENT("");
    ck_assert_str_eq(LAST("close", "result"), "skipped");
    MENTIONS(changed_screens("sam POST /schedules/close/restore {}"), "no delayed or skipped run");
    MENTIONS(changed_screens("sam POST /schedules/close/skip {'due_local':'2027-01-16 01:00'}"),
             "no upcoming run at 2027-01-16 01:00");
    trace_leap("2027-01-16T01:10Z");
    MENTIONS(changed_screens("tom POST /schedules/close/delay {'minutes':5}"), "01:05 has passed");
    DOES("tom POST /schedules/close/skip {}", "tv-10");
    UPCOMING("tom", "close 01:30 skipped tv-10, close 01:00 on-time tv-10");
    DOES("tom POST /schedules/close/restore {}", "tv-10");
    UPCOMING("tom", "close 01:30 delayed tv-10, close 01:00 on-time tv-10");
    DOES("tom POST /schedules/close/restore {}", "tv-10");
    bar_pass(YK_SECOND);
    SENT("tv-10>news");

    DOES("sam POST /schedules/close/delay {}", "tv-1 tv-2");
    trace_reach("2027-01-17T01:00Z");
    DOES("sam POST /schedules/close/skip {}", "tv-1 tv-2");
    trace_reach("2027-01-17T01:30Z");
    SENT("tv-10>news");
    UPCOMING("sam", "close 01:00 on-time tv-1 tv-2");
}
END_TEST

static void check_stream(void)
{
    const json_t *sent = NULL;

    bar_pass(YK_SECOND);
    for (size_t i = 0; i < json_array_size(bar.events); i++) {
        const json_t *view =
            json_object_get(json_array_get(json_array_get(bar.events, i), 1), "upcoming");

        sent = view != NULL ? view : sent;
    }
    ck_assert(json_equal(sent, trace_get("sam GET /state", "upcoming")));
}

START_TEST(an_open_page_follows_the_runs)
{
    open_two_rooms();
    CALL("sam GET /events", "ok");
    DOES("marc POST /schedules/close/delay {}", "tv-1 tv-2 tv-10");
    check_stream();
    trace_reach("2027-01-16T01:00Z");
    check_stream();
    DOES("marc POST /schedules/close/skip {}", "tv-1 tv-2 tv-10");
    trace_reach("2027-01-16T01:30Z");
    check_stream();
}
END_TEST

START_TEST(nothing_of_other_rooms_is_shown_or_changed)
{
    open_two_rooms();
    CALL("root PUT /accounts/eve {'role':'viewer','rooms':['Snug']}", "ok");
    CALL("marc PUT /schedules/open {'salvo':'Open','times':['10:00']," DAILY "}", "ok");
    UPCOMING("eve", "close 01:00 on-time tv-10");
    ck_assert_str_eq(trace_members(trace_get("eve GET /upcoming", "runs"), "may_change"), "false");
    CALL("eve POST /schedules/close/skip {}", "403 forbidden");
    CALL("eve POST /schedules/close/delay {}", "403 forbidden");
    CALL("tom POST /schedules/close/skip {'screens':['tv-1']}", "404 unknown");
    CALL("tom POST /schedules/close/delay {'minutes':721}", "400 syntax");
    DOES("tom POST /schedules/open/skip {}",
         "open has no upcoming run on these screens; check the list of next runs");
    DOES("tom POST /schedules/nope/skip {}",
         "nope has no upcoming run on these screens; check the list of next runs");
    DOES("marc POST /schedules/close/skip {}", "tv-1 tv-2 tv-10");
    ck_assert_str_eq(trace_answer(NEWEST_ROW("tom")), "tv-10> skipped");
}
END_TEST

START_TEST(a_wall_is_deferred_whole_or_runs_on_time)
{
    static const char wall[] = "root PUT /salvos/Close {'lines':[{'screen':'tv-1','source':'news'},"
                               "{'screen':'tv-2','source':'sat','tile':[1,2,1,1]},"
                               "{'screen':'tv-10','source':'sat','tile':[1,2,1,2]}]}";

    open_two_rooms();
    for (size_t i = 0; i < BAR_NODES; i++) {
        if (strncmp(bar.nodes[i].id, "tv-", 3) == 0) {
            bar.nodes[i].traits.can |= YK_SETTING_BIT(YK_SETTING_TILE);
            bar_describe(bar.nodes[i].id);
        }
    }
    DOES("sam POST /schedules/close/skip {}", "tv-1 tv-2");
    CALL(wall, "ok");
    trace_reach("2027-01-16T01:00Z");
    SENT("tv-2>sat tv-10>sat");
    CALL("tom POST /schedules/close/skip {}", "409 wall");
    ck_assert_str_eq(trace_members(trace_get("tom GET /upcoming", "runs"), "may_change"), "false");
    DOES("sam POST /schedules/close/skip {}", "tv-1");
    DOES("marc POST /schedules/close/delay {'screens':['tv-2','tv-10']}", "tv-2 tv-10");
    CALL("tom POST /schedules/close/restore {}", "409 wall");
    trace_reach("2027-01-17T01:00Z");
    SENT("");
    trace_reach("2027-01-17T01:30Z");
    SENT("tv-2>sat tv-10>sat");
}
END_TEST

START_TEST(a_follower_with_a_line_of_its_own_keeps_its_own_time)
{
    open_two_rooms();
    CALL("root PUT /screens/tv-10 {'follows':'tv-1'}", "ok");
    DOES("tom POST /schedules/close/skip {}", "tv-10");
    DOES("sam POST /schedules/close/delay {'screens':['tv-1']}", "tv-1");
    trace_sent();
    trace_reach("2027-01-16T01:00Z");
    trace_reach("2027-01-16T01:30Z");
    SENT("tv-2>news tv-1>news");
    CALL("root PUT /salvos/Close {'lines':[{'screen':'tv-1','source':'sat'}]}", "ok");
    DOES("sam POST /schedules/close/delay {}", "tv-1");
    trace_reach("2027-01-17T01:00Z");
    SENT("");
    trace_reach("2027-01-17T01:30Z");
    SENT("tv-1>sat tv-10>sat");
}
END_TEST

/* With and without an outage, the screens end as if nothing had been delayed. */
START_TEST(a_delayed_run_leaves_out_what_a_later_run_has_set)
{
    for (int is_down = 0; is_down < 2; is_down++) {
        open_two_rooms();
        CALL("root PUT /salvos/Close "
             "{'lines':[{'screen':'room:Bar','source':'news','set':{'volume':5}}]}",
             "ok");
        CALL("marc PUT /schedules/late {'salvo':'Open','times':['01:15']," DAILY "}", "ok");
        DOES("sam POST /schedules/close/delay {}", "tv-1 tv-2");
        DOES("sam POST /schedules/late/skip {'screens':['tv-2']}", "tv-2");
        bar_control(!is_down);
        if (!is_down) {
            trace_reach("2027-01-16T01:00Z");
            trace_reach("2027-01-16T01:15Z");
        }
        trace_reach("2027-01-16T01:30Z");
        trace_restart();
        SENT("tv-1>sat tv-2>news");
        ck_assert(bar_node("tv-1")->settings.volume == 5 && bar_node("tv-2")->settings.volume == 5);
        ck_assert_str_eq(LAST("close", "result"), "ok");
    }
}
END_TEST

START_TEST(a_delayed_run_meets_locks_outages_and_failures_like_any_other)
{
    open_two_rooms();
    DOES("sam POST /schedules/close/delay {}", "tv-1 tv-2");
    CALL("marc PUT /locks {'screens':['tv-1','tv-10'],'minutes':120}", "ok");
    trace_reach("2027-01-16T01:00Z");
    ck_assert_str_eq(LAST("close", "result"), "failed");
    trace_reach("2027-01-16T01:30Z");
    SENT("tv-2>news");
    ck_assert_str_eq(LAST("close", "result"), "partial"); /* the Snug is still open */
    trace_reach("2027-01-16T02:51Z");
    SENT("tv-1>news tv-10>news");

    DOES("sam POST /schedules/close/delay {}", "tv-1 tv-2");
    trace_reach("2027-01-17T01:00Z");
    bar_control(false);
    trace_leap("2027-01-17T02:00Z");
    bar_pair("tv-2", "pc");
    trace_restart();
    ck_assert_str_eq(LAST("close", "text"), "2 of 3 screens; 1 changed since");

    DOES("sam POST /schedules/close/delay {}", "tv-1 tv-2");
    trace_reach("2027-01-18T01:00Z");
    bar_control(false);
    trace_leap("2027-01-18T14:00Z");
    trace_restart();
    ck_assert_str_eq(LAST("close", "result"), "missed");
    SHOWS("tv-2", "pc");
}
END_TEST

START_TEST(a_run_that_nobody_wanted_on_time_is_not_missed)
{
    open_two_rooms();
    DOES("marc POST /schedules/close/skip {}", "tv-1 tv-2 tv-10");
    bar_control(false);
    trace_leap("2027-01-16T14:00Z");
    trace_restart();
    trace_restart();
    ck_assert_ptr_null(LAST("close", "result"));

    DOES("marc POST /schedules/close/delay {'minutes':120}", "tv-1 tv-2 tv-10");
    bar_control(false);
    trace_leap("2027-01-17T14:00Z");
    trace_restart();
    ck_assert_str_eq(LAST("close", "result"), "ok");

    DOES("sam POST /schedules/close/skip {}", "tv-1 tv-2"); /* the Snug still wants it */
    bar_control(false);
    trace_leap("2027-01-18T14:00Z");
    trace_restart();
    ck_assert_str_eq(LAST("close", "result"), "missed");

    DOES("marc POST /schedules/close/skip {}", "tv-1 tv-2 tv-10");
    bar_control(false);
    trace_leap("2027-01-21T14:00Z");
    trace_restart();
    ck_assert_str_eq(LAST("close", "due_local"), "2027-01-20 01:00");
    MENTIONS(LAST("close", "text"), "2 runs were more than 12 h late");
}
END_TEST

START_TEST(a_deferral_lasts_as_long_as_its_run_exists)
{
    static const struct {
        const char *edit, *sent;
    } cases[] = {
        {"marc PUT /schedules/close {'name':'end','except':['2027-12-25']}", "tv-1>news tv-2>news"},
        {"marc PUT /schedules/close {'salvo':'Open'}", "tv-1>sat tv-2>sat"},
        {"marc PUT /salvos/Close {'lines':[{'screen':'tv-10','source':'sat'}]}", ""},
        {"marc PUT /schedules/close {'times':['02:00']}", ""},
        {"marc PUT /schedules/close {'enabled':false}", ""},
        {"marc DELETE /schedules/close", ""},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        open_two_rooms();
        DOES("sam POST /schedules/close/delay {}", "tv-1 tv-2");
        trace_reach("2027-01-16T01:00Z");
        trace_sent();
        CALL(cases[i].edit, "ok");
        trace_reach("2027-01-16T01:30Z");
        SENT(cases[i].sent);
        ck_assert_str_ne(yk_text_of(NEWEST_ROW("root"), "what"), "schedule");
    }
    ck_assert_uint_eq(json_object_size(yk_records(bar.control, YK_DEFERRALS)), 0);
}
END_TEST

START_TEST(a_skip_in_the_last_moment_counts)
{
    open_two_rooms();
    trace_leap("2027-01-16T01:00Z");
    DOES("sam POST /schedules/close/skip {}", "tv-1 tv-2");
    bar_pass(YK_SECOND);
    SENT("tv-10>news");
}
END_TEST

START_TEST(a_delay_is_real_time_when_the_clocks_go_back)
{
    open_two_rooms();
    trace_leap("2027-10-30T12:00Z");
    trace_set_zone("Europe/Berlin");
    CALL("marc PUT /schedules/close {'times':['02:45']}", "ok");
    DOES("tom POST /schedules/close/delay {}", "tv-10");
    UPCOMING("tom", "close 02:15 delayed tv-10");
    trace_reach("2027-10-31T00:45Z");
    trace_sent();
    trace_reach("2027-10-31T01:15Z");
    SENT("tv-10>news");
}
END_TEST

/* The titles of the runs that a lock of this screen would stop. */
static const char *stopped_by(const char *screen, int minutes)
{
    const json_t *answer = bar_wait(
        bar_call("marc PUT /locks {'screens':['%s'],'minutes':%d,'dry':true}", screen, minutes));

    ck_assert(json_is_array(json_object_get(answer, "runs")));
    return trace_members(json_object_get(answer, "runs"), "title");
}

START_TEST(a_lock_names_the_runs_that_it_would_stop)
{
    open_two_rooms();
    bar_add_tuner("sat");
    CALL(SWITCH("root", "patio", "sat"), "patio>sat saved");
    CALL("marc PUT /salvos/Match {'channels':{'sat':'206'}}", "ok");
    CALL("marc PUT /schedules/match {'salvo':'Match','times':['02:00','03:00']," DAILY "}", "ok");
    ck_assert_str_eq(stopped_by("patio", 240), "match match");
    ck_assert_str_eq(stopped_by("tv-1", 5), "");
    ck_assert_str_eq(stopped_by("tv-1", 240), "close");
    DOES("tom POST /schedules/close/skip {}", "tv-10");
    DOES("sam POST /schedules/close/delay {'minutes':30}", "tv-1 tv-2");
    ck_assert_str_eq(stopped_by("tv-10", 240), "");
    ck_assert_str_eq(stopped_by("tv-1", 30), "");
    trace_reach("2027-01-16T01:05:00Z");
    ck_assert_str_eq(stopped_by("tv-1", 1440), "close close");
    ck_assert_str_eq(stopped_by("tv-10", 1440), "close");
    CALL("marc PUT /schedules/close {'enabled':false}", "ok");
    ck_assert_str_eq(stopped_by("tv-1", 1440), "");
    CALL(SWITCH("sam", "tv-1", "pc"), "tv-1>pc saved");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_run_in_the_night_belongs_to_the_day_before,
                                  staff_delay_their_own_screens_and_the_others_run_on_time,
                                  a_schedule_says_when_it_next_changes_a_screen,
                                  a_delayed_part_does_not_hide_that_a_crash_has_cut_the_run_off,
                                  a_delayed_part_does_not_hide_a_room_that_the_owner_lacked_on_time,
                                  after_a_repair_only_the_delays_that_have_not_ended_run,
                                  a_skip_is_no_failure_and_both_can_be_taken_back,
                                  an_open_page_follows_the_runs,
                                  nothing_of_other_rooms_is_shown_or_changed,
                                  a_wall_is_deferred_whole_or_runs_on_time,
                                  a_follower_with_a_line_of_its_own_keeps_its_own_time,
                                  a_delayed_run_leaves_out_what_a_later_run_has_set,
                                  a_delayed_run_meets_locks_outages_and_failures_like_any_other,
                                  a_run_that_nobody_wanted_on_time_is_not_missed,
                                  a_deferral_lasts_as_long_as_its_run_exists,
                                  a_skip_in_the_last_moment_counts,
                                  a_delay_is_real_time_when_the_clocks_go_back,
                                  a_lock_names_the_runs_that_it_would_stop,
                                  NULL};

    return suite_main("control deferrals", tests);
}
