/* The week view and exception dates. The rig starts on Friday, 2027-01-15, at 08:00 UTC. */
#include "control/core/schedules/history.h"
#include "unit/schedule_trace.h"

enum { MON, TUE, WED, THU, FRI, SAT, SUN };

/* "SCHEDULE HH:MM[-UNTIL] STATUS[*]" of each run of a day; * marks an exception date's. */
#define DAY(who, query, day, wanted) ck_assert_str_eq(runs_of(who " GET /week " query, day), wanted)
#define REFUSED(call, part) MENTIONS(json_string_value(trace_get(call, "text")), part)
#define NEXT(schedule, wanted) \
    ck_assert_str_eq(json_string_value(SCHEDULE(schedule, "next_local")), wanted)
#define EARLY_CLOSE                                                                   \
    "marc PUT /exceptions/2027-01-15 {'name':'Party','changes':[{'schedule':'Close'," \
    "'times':['17:00']},{'schedule':'open','times':[]}]}"

static const json_t *day_of(const char *call, size_t day)
{
    return json_array_get(trace_get(call, "days"), day);
}

static const char *runs_of(const char *call, size_t day)
{
    static char text[sizeof trace];
    const json_t *runs = json_object_get(day_of(call, day), "runs");

    ck_assert_ptr_nonnull(runs);
    text[0] = 0;
    for (size_t i = 0; i < json_array_size(runs); i++) {
        const json_t *run = json_array_get(runs, i);
        int minute = (int)yk_integer_of(run, "minute");
        int until = (int)yk_integer_of(run, "until");

        yk_append(text, sizeof text, ", ", "%s %02d:%02d", yk_text_of(run, "schedule"), minute / 60,
                  minute % 60);
        if (until > 0) {
            yk_append(text, sizeof text, "-", "%02d:%02d", until / 60, until % 60);
        }
        yk_append(text, sizeof text, " ", "%s%s%s", yk_text_of(run, "status"),
                  yk_text_of(run, "exception") != NULL ? "*" : "",
                  yk_flag_of(run, "partly_deferred") ? " in part" : "");
    }
    return text;
}

static const char *last_run(const char *call)
{
    const char *time = yk_text_of(trace_get(call, "last"), "time_local");

    return time != NULL ? time : "none";
}

static void open_venue(void)
{
    trace_open_venue();
    trace_add_schedules();
}

/* Anna has the Bar, with tv-1 and tv-2; Tom the Snug, with tv-10. Close is for both. */
static void open_two_rooms(void)
{
    open_venue();
    CALL("root PUT /rooms/Snug {'screens':['tv-10']}", "ok");
    CALL("root PUT /accounts/tom {'role':'operator','rooms':['Snug']}", "ok");
    CALL("root PUT /salvos/Close {'lines':[{'screen':'room:Bar','source':'news'},"
         "{'screen':'room:Snug','source':'news'}]}",
         "ok");
    CALL("tom PUT /salvos/Quiz {'lines':[{'screen':'room:Snug','source':'sat'}]}", "ok");
    CALL("tom PUT /schedules/quiz {'salvo':'Quiz','times':['20:00']," DAILY "}", "ok");
}

START_TEST(a_week_has_results_and_plans_under_their_evenings)
{
    open_venue();
    DAY("marc", "{}", THU, "");
    DAY("marc", "{}", FRI, "open 10:00-25:00 planned, close 25:00 planned");
    trace_reach("2027-01-15T10:00Z");
    trace_switch_off("tv-10");
    trace_reach("2027-01-16T01:00Z");
    ck_assert_str_eq(json_string_value(trace_get("marc GET /week", "today")), "2027-01-15");
    ck_assert_int_eq(json_integer_value(trace_get("marc GET /week", "minute")), 25 * 60);
    bar_power("tv-10", true);
    trace_reach("2027-01-16T10:00Z");
    trace_restart();
    CALL("marc PUT /schedules/open {'name':'early','times':['09:00'],'except':['2027-01-17']}",
         "ok");
    CALL("marc PUT /schedules/close {'times':['05:30'],'night_until':'06:00'}", "ok");
    DAY("marc", "{}", FRI, "early 10:00-25:00 ok, close 25:00 partial");
    DAY("marc", "{}", SAT, "early 10:00-29:30 ok, close 29:30 planned");
    DAY("marc", "{}", SUN, "early 09:00 skipped, close 29:30 planned");
    CALL("marc PUT /schedules/close {'enabled':false}", "ok");
    DAY("marc", "{'date':'2027-01-24'}", MON, "early 09:00 planned");
    trace_reach("2027-01-20T08:00Z");
    DAY("marc", "{}", MON, "early 09:00 missed");
    DAY("marc", "{}", TUE, "early 09:00 missed");
    DAY("marc", "{'date':'1970-01-01'}", MON, "");
    REFUSED("marc GET /week {'date':'2027-02-30'}", "not a valid date");
    trace_reach("2027-04-01T08:00Z");
    ck_assert_uint_le(yk_history_list(bar.control, yk_schedule_read(bar.control, "early").serial,
                                      (yk_local_time[YK_HISTORY_RUNS + 1]){0}),
                      YK_HISTORY_DAYS + 2);
}
END_TEST

START_TEST(a_week_follows_the_clock_changes)
{
    open_venue();
    trace_set_zone("Europe/Berlin");
    CALL("marc PUT /schedules/close {'times':['02:30']}", "ok");
    DAY("marc", "{'date':'2027-03-27'}", SAT, "open 10:00-27:00 planned, close 27:00 planned");
    DAY("marc", "{'date':'2027-10-30'}", SAT, "open 10:00-26:30 planned, close 26:30 planned");
    ck_assert_int_eq(
        yk_integer_of(day_of("marc GET /week {'date':'2027-03-27'}", SAT), "clock_change"), 60);
    ck_assert_int_eq(
        yk_integer_of(day_of("marc GET /week {'date':'2027-10-30'}", SAT), "clock_change"), -60);
}
END_TEST

START_TEST(a_full_day_says_how_many_runs_it_leaves_out)
{
    trace_open_venue();
    for (int minute = 18; minute >= 10; minute--) {
        char times[YK_REFUSAL_MAX] = "";

        for (int hour = 0; hour < 24; hour++) {
            yk_append(times, sizeof times, ",", "'%d:%d'", hour, minute);
        }
        ANSWER(bar_call("marc PUT /schedules/s%d {'salvo':'Open','times':[%s]," DAILY "}", minute,
                        times),
               "ok");
    }
    ck_assert_int_eq(yk_integer_of(day_of("marc GET /week", SAT), "omitted"), 9 * 24 - 200);
    MENTIONS(runs_of("marc GET /week", SAT), "s10 05:10-05:11 planned, s11 05:11-05:12 planned");
}
END_TEST

START_TEST(each_room_has_its_own_week_and_last_run)
{
    open_two_rooms();
    DAY("marc", "{}", FRI,
        "open 10:00-25:00 planned, quiz 20:00-25:00 planned, close 25:00 planned");
    DAY("marc", "{'room':'snug'}", FRI, "quiz 20:00-25:00 planned, close 25:00 planned");
    CALL("anna GET /week {'room':'Snug'}", "404 unknown");
    ck_assert_str_eq(trace_members(json_object_get(day_of("anna GET /week", FRI), "runs"), "salvo"),
                     "Open -");
    trace_reach("2027-01-15T10:00Z");
    ck_assert_str_eq(last_run("anna GET /upcoming"), "2027-01-15 10:00");
    ck_assert_str_eq(last_run("tom GET /upcoming"), "none");
    trace_reach("2027-01-15T20:00Z");
    ck_assert_str_eq(trace_answer(bar_wait(bar_call("tom POST /schedules/close/delay {}"))),
                     "tv-10> delayed");
    DAY("tom", "{}", FRI, "quiz 20:00-25:30 ok, close 25:30 delayed");
    DAY("marc", "{}", FRI, "open 10:00-25:00 ok, quiz 20:00-25:00 ok, close 25:00 planned in part");
    trace_reach("2027-01-16T01:00Z");
    DAY("anna", "{}", FRI, "open 10:00-25:00 ok, close 25:00 past");
    ck_assert_str_eq(last_run("tom GET /upcoming"), "2027-01-15 20:00");
    trace_reach("2027-01-16T01:30Z");
    ck_assert_str_eq(last_run("anna GET /upcoming"), "2027-01-16 01:00");
    ck_assert_str_eq(last_run("tom GET /upcoming"), "2027-01-16 01:30");
    CALL("root PUT /salvos/Close {'by_room':true}", "ok");
    DAY("anna", "{}", FRI, "open 10:00-25:00 ok, close 25:00 past");
    ck_assert_str_eq(trace_members(json_object_get(day_of("anna GET /week", FRI), "runs"), "salvo"),
                     "Open Close");
    CALL("tom POST /schedules/quiz/skip {}", "tv-10> skipped");
    DAY("tom", "{}", SAT, "quiz 20:00 skipped, close 25:00 planned");
}
END_TEST

START_TEST(an_exception_skips_and_moves_the_runs_of_one_evening)
{
    open_venue();
    CALL(EARLY_CLOSE, "ok");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"),
                     "created exception Party on 2027-01-15 (close at 17:00; open skipped)");
    CALL("marc PUT /schedules/close {'name':'closing','times':['02:00']}", "ok");
    DAY("marc", "{}", FRI, "open 10:00 skipped*, closing 17:00 planned*, closing 26:00 skipped*");
    NEXT("open", "2027-01-16 10:00");
    ck_assert_str_eq(trace_members(trace_get("anna GET /upcoming", "runs"), "due_local"),
                     "2027-01-15 17:00 2027-01-16 10:00");
    CALL("anna POST /schedules/closing/delay {}", "tv-1> delayed, tv-2> delayed, tv-10> delayed");
    CALL("marc PUT /exceptions/2027-01-15 {'name':'Wedding'}", "ok");
    trace_restart();
    trace_runs();
    trace_reach("2027-01-15T17:00Z");
    SENT("");
    trace_reach("2027-01-15T17:30Z");
    SENT("tv-1>news tv-2>news tv-10>news");
    CALL(EARLY_CLOSE, "404 unknown");
    trace_reach("2027-01-16T02:00Z");
    trace_reach("2027-01-16T10:00Z");
    RAN("closing@17:00 closing@17:30 open@10:00");
    DAY("marc", "{}", FRI, "open 10:00 skipped*, closing 17:00 ok*, closing 26:00 skipped*");
    ck_assert_str_eq(trace_members(trace_get("marc GET /exceptions", "exceptions"), "name"),
                     "Wedding");
    NEXT("closing", "2027-01-17 02:00");
}
END_TEST

START_TEST(an_exception_is_caught_up_but_its_removal_brings_nothing_back)
{
    open_venue();
    CALL(EARLY_CLOSE, "ok");
    trace_reach("2027-01-15T19:00Z");
    RAN("close@18:59");
    CALL(EARLY_CLOSE, "ok");
    CALL("marc DELETE /exceptions/2027-01-15", "ok");
    CALL("marc DELETE /exceptions/2027-01-15", "404 unknown");
    trace_reach("2027-01-16T01:00Z");
    RAN("close@01:00");

    /* A run that is waiting is not lost to an edit of another date. */
    trace_leap("2027-01-16T09:59Z");
    bar_control(false);
    trace_leap("2027-01-16T10:30Z");
    bar_control(true);
    CALL("marc PUT /exceptions/2027-01-20 {'name':'x','changes':[{'schedule':'open','times':[]}]}",
         "ok");
    bar_pass(SETTLED);
    RAN("open@10:30");
}
END_TEST

START_TEST(an_exception_runs_another_preset_and_can_conflict)
{
    open_venue();
    CALL("marc PUT /exceptions/2027-01-15 {'name':'Final','changes':[{'salvo':'open','times':"
         "['30:00','1:00']},{'salvo':'Open','times':['12:00']}]}",
         "ok");
    STATE("marc", "schedules", "name", "Open 2 Open 3 close open");
    ck_assert_str_eq(trace_members(SCHEDULE("close", "conflicts"), "time_local"),
                     "2027-01-16 01:00");
    CALL("marc PUT /exceptions/2027-01-15 {'changes':[{'schedule':'Open 2','times':['10:00']},"
         "{'schedule':'close','times':['10:00']}]}",
         "ok");
    STATE("marc", "schedules", "name", "Open 2 close open");
    ck_assert_str_eq(trace_members(SCHEDULE("close", "conflicts"), "schedule"), "Open 2 open");
    ck_assert_uint_eq(json_array_size(trace_get("marc GET /exceptions/2027-01-15", "notes")), 2);
    ck_assert_uint_eq(json_array_size(trace_get("marc GET /exceptions/2027-01-15", "notes")), 2);
    CALL("marc PUT /exceptions/2027-01-15 {'changes':[{'salvo':'Open','times':['30:00']}]}", "ok");
    DAY("marc", "{}", FRI,
        "open 10:00-25:00 planned, close 25:00-30:00 planned, Open 2 30:00 planned*");
    ck_assert_str_eq(
        trace_members(trace_get("marc GET /exceptions/2027-01-15", "schedules"), "usual"),
        "[] [\"01:00\"] [\"10:00\"]");
    trace_reach("2027-01-16T06:00Z");
    CALL("root DELETE /salvos/Close", "ok");
    MENTIONS(trace_runs(), "Open 2@06:00");

    /* Old dates go with the next edit, and another time makes an ordinary schedule of an extra run. */
    trace_reach("2027-03-01T08:00Z");
    CALL("marc PUT /exceptions/2027-03-02 "
         "{'name':'x','changes':[{'salvo':'Open','times':['9:00']}]}",
         "ok");
    STATE("marc", "schedules", "name", "Open 3 close open");
    CALL("marc PUT /schedules/Open%203 {'times':['11:00']}", "ok");
    NEXT("Open%203", "2027-03-02 11:00");
    ck_assert_uint_eq(json_array_size(trace_get("marc GET /exceptions", "exceptions")), 0);
}
END_TEST

START_TEST(rooms_keep_their_exceptions_apart)
{
    open_two_rooms();
    CALL(
        "tom PUT /exceptions/2027-01-16 {'name':'Wake','changes':[{'schedule':'quiz','times':[]}]}",
        "ok");
    ck_assert_uint_eq(json_array_size(trace_get("anna GET /exceptions", "exceptions")), 0);
    ck_assert_ptr_null(yk_text_of(day_of("anna GET /week", SAT), "exception"));
    ck_assert_ptr_null(NEWEST_ROW("anna"));
    CALL("anna DELETE /exceptions/2027-01-16", "404 unknown");
    CALL("anna PUT /exceptions/2027-01-16 {'name':'x','changes':[{'schedule':'close','times':[]}]}",
         "404 unknown");
    CALL("anna PUT /exceptions/2027-01-16 "
         "{'name':'x','changes':[{'salvo':'Quiz','times':['9:00']}]}",
         "404 unknown");
    CALL(
        "anna PUT /exceptions/2027-01-16 {'name':'Cup','changes':[{'schedule':'open','times':[]}]}",
        "ok");
    CALL("marc PUT /exceptions/2027-01-16 "
         "{'merge':true,'changes':[{'schedule':'open','times':['12:00']}]}",
         "ok");
    CALL("marc PUT /exceptions/2027-01-16 {'name':'Cup'}", "ok");
    ck_assert_str_eq(json_string_value(trace_get("tom GET /exceptions/2027-01-16", "name")),
                     "Wake");
    CALL("anna DELETE /exceptions/2027-01-16", "ok");
    DAY("tom", "{}", SAT, "quiz 20:00 skipped*, close 25:00 planned");
    CALL("marc PUT /exceptions/2027-01-16 {'name':'Party'}", "ok");
    STATE("marc", "schedules", "owner", "marc marc tom");
}
END_TEST

START_TEST(a_closed_day_skips_a_later_schedule_that_would_turn_its_screens_on)
{
    open_two_rooms();
    CALL("marc PUT /exceptions/2027-01-16 {'name':'Closed','changes':[{'schedule':'open',"
         "'times':[]}]}",
         "ok");
    CALL("marc PUT /exceptions/2027-01-17 {'name':'Late','changes':[{'schedule':'close',"
         "'times':['3:00']}]}",
         "ok");
    CALL("marc PUT /exceptions/2027-01-18 {'name':'Early','changes':[{'schedule':'close',"
         "'times':['17:00']}]}",
         "ok");
    CALL("anna PUT /schedules/late {'salvo':'Open','times':['20:00'],'days':['sat','sun']}", "ok");
    NEXT("late", "2027-01-17 20:00");
    CALL("anna PUT /schedules/late {" DAILY "}", "ok");
    ck_assert_str_eq(
        yk_text_of(json_object_get(SCHEDULE("late", "exception_dates"), "2027-01-18"), "name"),
        "Shortened day"); /* Anna does not see Close */
    CALL("marc PUT /schedules/close {'name':'shut'}", "ok");
    ck_assert_str_eq(json_string_value(trace_get("marc GET /exceptions/2027-01-18", "name")),
                     "Early");
    CALL("marc PUT /schedules/shut {'name':'close'}", "ok");

    /* Not another room's schedule, one that only turns screens off, or one for that very date. */
    CALL("tom PUT /schedules/bingo {'salvo':'Quiz','times':['21:00'],'days':['sat']}", "ok");
    CALL("root PUT /salvos/Off {'lines':[{'screen':'*','source':null,'set':{'power':'off'}}]}",
         "ok");
    CALL("root PUT /schedules/off {'salvo':'Off','times':['22:00'],'days':['sat']}", "ok");
    CALL("root PUT /schedules/once {'salvo':'Open','times':['23:00'],'date':'2027-01-16'}", "ok");
    DAY("marc", "{}", SAT,
        "open 10:00 skipped*, late 20:00 skipped*, quiz 20:00-21:00 planned, "
        "bingo 21:00-22:00 planned, off 22:00-23:00 planned, once 23:00-25:00 planned, close 25:00 "
        "planned");

    /* One schedule returns to its usual time, and stays there. */
    CALL("marc PUT /exceptions/2027-01-16 "
         "{'merge':true,'changes':[{'schedule':'late','times':null}]}",
         "ok");
    CALL("anna PUT /schedules/late {'enabled':false}", "ok");
    ck_assert_str_eq(
        trace_members(trace_get("anna GET /exceptions/2027-01-16", "schedules"), "schedule"),
        "late off once open");
    CALL("anna PUT /schedules/late {'enabled':true,'times':['19:00']}", "ok");
    MENTIONS(runs_of("marc GET /week", SAT), "open 10:00 skipped*, late 19:00-22:00 planned");
}
END_TEST

START_TEST(an_earlier_run_skips_only_the_new_runs_that_it_overtakes)
{
    open_venue();
    CALL("marc PUT /exceptions/2027-01-16 {'name':'Early','changes':[{'schedule':'close',"
         "'times':['17:00']},{'schedule':'open','times':['08:00']}]}",
         "ok");
    CALL("marc PUT /schedules/new {'salvo':'Open','times':['09:00','12:00','20:00']," DAILY "}",
         "ok");
    ck_assert_str_eq(
        trace_members(
            json_object_get(json_object_get(SCHEDULE("new", "exception_dates"), "2027-01-16"),
                            "times"),
            NULL),
        "12:00");
    CALL("marc DELETE /schedules/new", "ok");

    /* Not a run that turns the screens off, and not because of a disabled schedule. */
    CALL("root PUT /salvos/Off {'lines':[{'screen':'*','source':'sat','set':{'power':'off'}}]}",
         "ok");
    CALL("marc PUT /schedules/off {'salvo':'Off','times':['20:00'],'days':['sat']}", "ok");
    NEXT("off", "2027-01-16 20:00");
    CALL("marc PUT /schedules/close {'enabled':false}", "ok");
    CALL("marc PUT /schedules/new {'salvo':'Open','times':['21:00'],'days':['sat']}", "ok");
    NEXT("new", "2027-01-16 21:00");
}
END_TEST

START_TEST(a_moved_run_does_not_stay_on_a_day_that_its_schedule_has_left)
{
    trace_open_venue();
    CALL("marc PUT /schedules/final {'salvo':'Open','times':['19:00'],'date':'2027-01-16'}", "ok");
    CALL("marc PUT /schedules/quiz {'salvo':'Open','times':['12:00'],'days':['sat']}", "ok");
    CALL("marc PUT /exceptions/2027-01-16 {'name':'Cup','changes':[{'schedule':'final',"
         "'times':['20:00']},{'schedule':'quiz','times':['13:00']}]}",
         "ok");
    CALL("marc PUT /schedules/final {'date':'2027-01-23'}", "ok");
    NEXT("final", "2027-01-23 19:00");
    CALL("marc PUT /schedules/quiz {'except':['2027-01-16']}", "ok");
    NEXT("quiz", "2027-01-16 13:00");
    CALL("marc PUT /schedules/quiz {'days':['sun']}", "ok");
    NEXT("quiz", "2027-01-17 12:00");
}
END_TEST

START_TEST(a_run_continues_until_a_later_day_replaces_it)
{
#define CONTINUED(date, day, member)                                                               \
    trace_members(json_object_get(day_of("marc GET /week {'date':'" date "'}", day), "continued"), \
                  member)
    trace_open_venue();
    CALL("root PUT /salvos/Loud {'lines':[{'screen':'*','set':{'volume':80}}]}", "ok");
    CALL("marc PUT /schedules/loud {'salvo':'Loud','times':['12:00']," DAILY "}", "ok");
    CALL("marc PUT /schedules/Open%202 {'salvo':'Open','times':['10:00'],'days':['sat']}", "ok");
    CALL("marc PUT /schedules/close {'salvo':'Close','times':['18:00'],'days':['tue']}", "ok");
    ck_assert_str_eq(CONTINUED("2027-01-15", SAT, "title"), "");
    ck_assert_str_eq(CONTINUED("2027-01-15", SUN, "title"), "Open");
    ck_assert_str_eq(CONTINUED("2027-01-18", MON, "time_local"), "2027-01-16 10:00");
    ck_assert_str_eq(CONTINUED("2027-01-18", TUE, "until"), "1080");
    ck_assert_str_eq(CONTINUED("2027-01-18", WED, "title"), "close");
    ck_assert_str_eq(trace_members(trace_get("anna GET /upcoming", "runs"), "title"),
                     "loud Open close");
}
END_TEST

START_TEST(a_wrong_exception_is_refused_whole)
{
    static const char *const cases[][3] = {
        {"soon", "{}", "not a valid date"},
        {"2027-01-13", "{}", "in the past"},
        {"2040-01-01", "{}", "10 years"},
        {"2027-01-15", "{}", "needs one"},
        {"2027-01-15", "{'name':'x'}", "there are none"},
        {"2027-01-15", "{'name':'x','changes':[1]}", "changes[0]"},
        {"2027-01-15", "{'name':'x','changes':[{'times':[]}]}", "either"},
        {"2027-01-15", "{'name':'x','changes':[{'salvo':'Open','times':[]}]}", "extra run"},
        {"2027-01-15", "{'name':'x','changes':[{'salvo':'Open','times':['36:00']}]}", "not a time"},
        {"2027-01-15", "{'name':'x','changes':[{'salvo':'Open','times':['7:00']}]}", "has passed"},
        {"2027-01-15",
         "{'name':'x','changes':[{'schedule':'open','times':[]},{'schedule':'open','times':[]}]}",
         "twice"}};
    char times[YK_REFUSAL_MAX] = "";

    open_venue();
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const json_t *answer =
            bar_wait(bar_call("marc PUT /exceptions/%s %s", cases[i][0], cases[i][1]));

        MENTIONS(yk_text_of(answer, "text"), cases[i][2]);
    }
    STATE("marc", "schedules", "exception_dates", "{} {}");
    for (int hour = 0; hour < 24; hour++) {
        yk_append(times, sizeof times, ",", "'%d:00'", hour);
    }
    for (int day = 1; day <= 6; day++) {
        ANSWER(
            bar_call("marc PUT /exceptions/2027-02-0%d {'name':'x','changes':[{'schedule':'open',"
                     "'times':[%s]}]}",
                     day, times),
            day < 6 ? "ok" : "413 too-large");
    }
}
END_TEST

START_TEST(another_time_zone_neither_repeats_nor_loses_a_run)
{
    open_venue();
    trace_reach("2027-01-15T10:00Z");
    RAN("open@10:00");
    trace_set_zone("America/New_York");
    trace_restart();
    trace_reach("2027-01-15T15:00Z"); /* 10:00 again */
    RAN("");
    trace_reach("2027-01-16T02:00Z");
    RAN("");
    trace_set_zone("Europe/Berlin"); /* from 21:00 to 03:00 */
    RAN("close@02:00");
    DAY("marc", "{}", FRI, "open 10:00-25:00 ok, close 25:00 ok");
    trace_set_zone("America/New_York");
    trace_reach("2027-01-16T06:00Z"); /* 01:00 again */
    RAN("");

    /* An edit in between does not make it forget. */
    trace_reach("2027-01-16T15:00Z");
    RAN("open@15:00");
    CALL("marc PUT /schedules/open {'times':['10:00','22:00']}", "ok");
    trace_set_zone("America/Los_Angeles");
    trace_reach("2027-01-16T18:00Z");
    RAN("");
    NEXT("open", "2027-01-16 22:00");
}
END_TEST

START_TEST(a_run_that_was_stored_without_a_count_gets_it)
{
    open_venue();
    trace_reach("2027-01-15T10:00Z");
    trace_switch_off("tv-10");
    trace_reach("2027-01-16T02:00Z");

    json_t *last = yk_schedule_last(bar.control, yk_schedule_read(bar.control, "close").serial);
    json_t *count = json_deep_copy(json_object_get(last, "count"));

    ck_assert_int_eq(json_object_del(last, "count"), 0);

    const json_t *run = json_array_get(json_object_get(day_of("marc GET /week", FRI), "runs"), 1);

    ck_assert_int_lt(yk_integer_of(count, "done"), yk_integer_of(count, "total"));
    ck_assert(json_equal(json_object_get(run, "count"), count));
    json_decref(count);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_week_has_results_and_plans_under_their_evenings,
        a_run_that_was_stored_without_a_count_gets_it,
        a_week_follows_the_clock_changes,
        a_full_day_says_how_many_runs_it_leaves_out,
        each_room_has_its_own_week_and_last_run,
        an_exception_skips_and_moves_the_runs_of_one_evening,
        an_exception_is_caught_up_but_its_removal_brings_nothing_back,
        an_exception_runs_another_preset_and_can_conflict,
        rooms_keep_their_exceptions_apart,
        a_closed_day_skips_a_later_schedule_that_would_turn_its_screens_on,
        an_earlier_run_skips_only_the_new_runs_that_it_overtakes,
        a_moved_run_does_not_stay_on_a_day_that_its_schedule_has_left,
        a_run_continues_until_a_later_day_replaces_it,
        a_wrong_exception_is_refused_whole,
        another_time_zone_neither_repeats_nor_loses_a_run,
        NULL};

    return suite_main("control week", tests);
}
