/* Messages and captions through control (docs/reference/settings.md#messages). */
#include "unit/schedule_trace.h"

#define SET(who, set) who " POST /switch {'partial':true,'screens':['tv-1'],'set':{" set "}}"
#define PRESET(message) \
    "root PUT /salvos/Last {'lines':[{'screen':'tv-1','set':{'message':" message "}}]}"
#define OUTCOME(call, wanted) \
    ck_assert_str_eq(trace_members(trace_get(call, "results"), "outcome"), wanted)
#define TEXT(wanted) ck_assert_str_eq(bar_node("tv-1")->settings.message.text, wanted)
#define NONE_REPORTED()                               \
    STATE("anna", "screens", "settings", "{} {} {}"); \
    STATE("anna", "screens", "asked_settings", "{} {} {}")
#define NEWEST_LINE(member) trace_members(json_object_get(NEWEST_ROW("root"), "lines"), member)

static int64_t left_s(void)
{
    return bar_node("tv-1")->settings.message.end - RIG_EPOCH_MS / 1000 -
           (int64_t)((bar.now + YK_SECOND - 1) / YK_SECOND);
}

static size_t count_rows(void)
{
    bar_pass(YK_SECOND);
    return json_array_size(trace_get("root GET /log", "rows"));
}

START_TEST(staff_show_a_message_that_ends_without_a_log_entry)
{
    size_t rows;

    trace_open();
    OUTCOME(SET("anna", "'message':'Last orders','captions':true"), "saved");
    ck_assert(bar_node("tv-1")->settings.captions && left_s() >= 599 && left_s() <= 600);
    OUTCOME(SET("anna", "'message':{'text':'<b>\\\\','style':'full','for':5},'captions':null"),
            "saved");
    MENTIONS(trace_members(trace_get("anna GET /state", "screens"), "settings"),
             "{\"message\":{\"text\":\"<b>\\\\\",\"style\":\"full\",\"end\":18000000");
    bar_set("tv-2", YK_SETTING_MESSAGE, "banner:1800000015:Past control");
    rows = count_rows();
    MENTIONS(NEWEST_LINE("set"), "Past control");
    bar_pass(15 * YK_SECOND);
    TEXT("");
    NONE_REPORTED();
    ck_assert_uint_eq(count_rows(), rows);
}
END_TEST

START_TEST(messages_and_captions_obey_roles_rooms_and_locks)
{
    trace_open();
    CALL("root PUT /accounts/vera {'role':'viewer'}", "ok");
    CALL(SET("vera", "'message':'a'"), "403 forbidden");
    CALL(SET("vera", "'captions':true"), "403 forbidden");
    CALL("anna POST /switch {'screens':['patio'],'set':{'message':'a'}}", "404 unknown");
    CALL("marc PUT /locks {'screens':['tv-1']}", "ok");
    OUTCOME(SET("anna", "'message':'a'"), "locked");
    OUTCOME(SET("anna", "'captions':true"), "locked");
    ck_assert_uint_eq(bar.set_events, 0);
}
END_TEST

START_TEST(a_bad_message_is_refused_with_its_member)
{
    static const char *const cases[][2] = {
        {"7", "message: expected a text"},
        {"{'style':'full'}", "message: expected a text"},
        {"'a\\nb'", "line break"},
        {"{'text':'a','for':0}", "message.for: invalid value 0"},
        {"{'text':'a','until':2300}", "message.until: invalid value"},
        {"{'text':'a','end':1.5}", "message.end: invalid value"},
        {"{'text':'a','colour':'red'}", "message.colour: unknown member"},
        {"{'text':'a','for':'5m','until':'23:00'}", "more than one end"},
        {"'a','for':60", "for is not a setting; put it in \"message\""},
    };

    trace_open();
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        MENTIONS(yk_text_of(bar_wait(bar_call(SET("anna", "'message':%s"), cases[i][0])), "text"),
                 cases[i][1]);
    }
    CALL(PRESET("{'text':'a','end':1900000000}"), "400 syntax");
    OUTCOME(SET("anna", "'message':{'text':'a','end':5}"), "skipped");
    ck_assert_uint_eq(bar.set_events, 0);
}
END_TEST

START_TEST(each_run_of_a_preset_has_its_own_end)
{
    trace_open();
    CALL(PRESET("{'text':'Last orders','for':'5s'}"), "ok");
    ck_assert_str_eq(trace_members(trace_get("anna GET /salvos/Last", "lines"), "set"),
                     "{\"message\":{\"text\":\"Last orders\",\"style\":\"banner\",\"for\":5}}");
    for (int run = 0; run < 2; run++) {
        OUTCOME("anna POST /salvos/Last/run {}", "saved");
        TEXT("Last orders");
        bar_pass(7 * YK_SECOND);
        TEXT("");
    }
}
END_TEST

START_TEST(a_time_of_day_is_the_next_one_in_the_zone_of_the_site)
{
    trace_open();
    trace_set_zone("Europe/Berlin");
    trace_reach("2027-01-15T22:00Z");
    OUTCOME(SET("anna", "'message':{'text':'a','until':'0:30'}"), "saved");
    ck_assert_int_eq((left_s() + 30) / 60, 90);
    trace_reach("2027-10-31T01:10Z"); /* 02:10 for the second time */
    OUTCOME(SET("anna", "'message':{'text':'a','until':'02:30'}"), "saved");
    ck_assert_int_eq((left_s() + 30) / 60, 20);
}
END_TEST

START_TEST(a_late_schedule_shows_only_what_is_left_of_its_message)
{
    trace_open_venue();
    CALL(PRESET("'Last orders'"), "ok");
    CALL("marc PUT /schedules/last {'salvo':'Last','times':['22:50']," DAILY "}", "ok");
    bar_control(false);
    trace_leap("2027-01-15T22:55Z");
    trace_restart();
    bar_pass(SETTLED);
    ck_assert_int_eq(bar_node("tv-1")->settings.message.end, 1800054000); /* 23:00 */
    bar_control(false);
    trace_leap("2027-01-16T23:05Z");
    trace_restart();
    bar_pass(SETTLED);
    TEXT("");
    ck_assert_str_eq(LAST("last", "result"), "skipped");
    MENTIONS(LAST("last", "text"), "1 too late for the message");
}
END_TEST

START_TEST(undo_restores_a_message_only_until_its_end)
{
    trace_open();
    OUTCOME(SET("anna", "'message':{'text':'long','for':30}"), "saved");
    OUTCOME(SET("anna", "'message':{'text':'short','for':2}"), "saved");
    bar_pass(10 * YK_SECOND);
    OUTCOME("anna POST /undo", "saved");
    TEXT("long");
    ck_assert_int_le(left_s(), 20);
    CALL(SET("anna", "'message':''"), "tv-1 message=null saved");
    bar_pass(25 * YK_SECOND);
    CALL("anna POST /undo", "tv-1 message=null saved");
}
END_TEST

START_TEST(an_offline_screen_shows_it_only_if_it_returns_in_time)
{
    trace_open();
    trace_switch_off("tv-1");
    OUTCOME(SET("anna", "'message':{'text':'a','for':40}"), "waiting");
    bar_pass(YK_SECOND);
    trace_restart();
    bar_power("tv-1", true);
    bar_pass(5 * YK_SECOND);
    TEXT("a");
    trace_switch_off("tv-1");
    bar_pass(20 * YK_SECOND);
    NONE_REPORTED();
    OUTCOME(SET("anna", "'message':{'text':'b','for':5}"), "waiting");
    bar_pass(YK_SECOND);
    MENTIONS(NEWEST_LINE("text"), "a message only until its end");
    bar_pass(40 * YK_SECOND);
    NONE_REPORTED();
    bar_power("tv-1", true);
    bar_pass(5 * YK_SECOND);
    TEXT("");
    NONE_REPORTED();
    ck_assert_str_eq(NEWEST_LINE("reason"), "ended");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        staff_show_a_message_that_ends_without_a_log_entry,
        messages_and_captions_obey_roles_rooms_and_locks,
        a_bad_message_is_refused_with_its_member,
        each_run_of_a_preset_has_its_own_end,
        a_time_of_day_is_the_next_one_in_the_zone_of_the_site,
        a_late_schedule_shows_only_what_is_left_of_its_message,
        undo_restores_a_message_only_until_its_end,
        an_offline_screen_shows_it_only_if_it_returns_in_time,
        NULL,
    };

    return suite_main("control messages", tests);
}
