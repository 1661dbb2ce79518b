/* A source's TV channel: rights, locks, log, undo, presets and schedules, and the remote control. */
#include "unit/schedule_trace.h"

#define TUNE(who, source, channel)                                                                 \
    who " POST /switch {'partial':true,'screens':['" source "'],'set':{'tv_channel':'" channel "'" \
        "}"                                                                                        \
        "}"
#define ON_CHANNEL(source, wanted) \
    ck_assert_str_eq(bar_node(source)->traits.tuned.channel.text, wanted)
#define IS_JSON(value, wanted) ck_assert_str_eq(as_text(value), wanted)
#define RESULT(call) json_array_get(trace_get(call, "results"), 0)
#define FIRST_LINE(who) json_array_get(json_object_get(NEWEST_ROW(who), "lines"), 0)

static const char *as_text(const json_t *value)
{
    char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);

    trace[0] = 0;
    yk_append(trace, sizeof trace, "", "%s", text != NULL ? text : "missing");
    free(text);
    for (char *quote = trace; (quote = strchr(quote, '"')) != NULL;) {
        *quote = '\'';
    }
    return trace;
}

static json_t *source_member(const char *id, const char *member)
{
    const json_t *sources = trace_get("root GET /state", "sources");

    for (size_t i = 0; i < json_array_size(sources); i++) {
        if (yk_text_is(yk_text_of(json_array_get(sources, i), "id"), id)) {
            return json_object_get(json_array_get(sources, i), member);
        }
    }
    return NULL;
}

/* sat is on tv-1 and tv-2, in Anna's Bar; news is on the patio, in Tom's Yard. */
static void open_site(void)
{
    trace_open_venue();
    bar_add_tuner("sat");
    bar_add_tuner("news");
    CALL("root PUT /rooms/Yard {'screens':['patio']}", "ok");
    CALL("root PUT /accounts/tom {'role':'staff','rooms':['Yard']}", "ok");
    CALL(SWITCH("root", "tv-1','tv-2", "sat"), "tv-1>sat saved, tv-2>sat saved");
    CALL(SWITCH("root", "patio", "news"), "patio>news saved");
    bar_pass(SETTLED);
}

/* At 10:00, Match tunes both sources and puts the Bar on sat. */
static void schedule_match(void)
{
    open_site();
    CALL("marc PUT /salvos/Match {'lines':[{'screen':'room:Bar','source':'sat'}],"
         "'channels':{'Satellite':'206','news':'5-1'}}",
         "ok");
    CALL("marc PUT /schedules/match {'salvo':'Match','times':['10:00']," DAILY "}", "ok");
}

START_TEST(a_change_names_its_screens_is_logged_and_can_be_undone)
{
    open_site();
    IS_JSON(source_member("pc", "tuned"), "missing");
    bar_zap("sat", "202");
    yk_tuned_set_texts(&bar_node("sat")->traits.tuned, yk_slice_of("CNN"), yk_slice_of("<b>News"));
    bar_describe("sat");
    bar_pass(YK_SECOND);
    IS_JSON(source_member("sat", "tuned"),
            "{'channel':'202','name':'CNN','title':'<b>News','standby':false,'assumed':false}");
    IS_JSON(json_object_get(
                RESULT("anna POST /switch {'dry':true,'screens':['sat'],'set':{'tv_channel':'7'}}"),
                "screens"),
            "['tv-1','tv-2']");
    ck_assert_uint_eq(bar_node("sat")->tunes, 0);
    CALL(TUNE("anna", "Satellite", "5-1"), "sat tv_channel=5.1 saved");
    ON_CHANNEL("sat", "5.1");
    IS_JSON(json_object_get(FIRST_LINE("anna"), "was"), "{'tv_channel':'202'}");
    IS_JSON(json_object_get(FIRST_LINE("anna"), "screens"), "['tv-1','tv-2']");
    IS_JSON(json_object_get(FIRST_LINE("anna"), "unconfirmed"), "missing");
    CALL("anna POST /undo", "sat tv_channel=202 saved");
    ON_CHANNEL("sat", "202");
    ANSWER(
        bar_call("marc POST /undo {'request':%lld}", yk_integer_of(NEWEST_ROW("root"), "request")),
        "sat tv_channel=5.1 saved");
    ck_assert_uint_eq(bar_node("sat")->tunes, 3);
}
END_TEST

START_TEST(bad_input_is_refused_with_its_cause)
{
    static const char *const sets[] = {"'tv_channel':'ESPN'",  "'tv_channel':206",
                                       "'tv_channel':null",    "'tv_channel':''",
                                       "'tv_channel':'5.1.2'", "'tv_channel':'2','mute':true"};

    open_site();
    for (size_t i = 0; i < sizeof sets / sizeof *sets; i++) {
        ANSWER(bar_call("root POST /switch {'screens':['sat'],'set':{%s}}", sets[i]), "400 syntax");
    }
    CALL(TUNE("root", "tv-1", "2"), "404 unknown");
    CALL(TUNE("root", "*", "2"), "404 unknown");
    CALL(TUNE("root", "pc", "2"), "pc tv_channel=2 unsupported");
    CALL("root POST /switch {'lines':[{'screen':'sat','set':{'tv_channel':'2'}},"
         "{'screen':'Satellite','set':{'tv_channel':'3'}}]}",
         "400 twice");
    CALL("root PUT /salvos/x {'lines':[{'screen':'tv-1','set':{'tv_channel':'2'}}]}", "400 syntax");
    CALL("root PUT /salvos/x {'channels':{'sat':'x'}}", "400 syntax");
    CALL("root PUT /salvos/x {'channels':{'tv-1':'2'}}", "404 unknown");
    CALL("root PUT /salvos/x {'channels':{}}", "400 syntax");
    CALL("root PUT /salvos/Open {'record_channels':true}", "400 syntax");
    ck_assert_uint_eq(bar.set_events, 0);
}
END_TEST

START_TEST(a_refused_or_slow_tune_says_so)
{
    open_site();
    MENTIONS(yk_text_of(RESULT(TUNE("anna", "sat", "999")), "text"), "does not have this channel");
    ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")), "sat tv_channel=999 unknown-channel");
    MENTIONS(as_text(source_member("sat", "tuned")), "'channel':'1'");
    CALL("anna POST /undo", "409 nothing-to-undo");

    bar_node("sat")->is_tuner_slow = true;
    ck_assert(yk_flag_of(RESULT(TUNE("anna", "sat", "2")), "unconfirmed"));
    bar_node("sat")->traits.tuned.result = YK_TUNE_BUSY;
    bar_describe("sat");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")), "sat tv_channel=2 busy");
    CALL("anna POST /undo", "409 nothing-to-undo");
}
END_TEST

START_TEST(locks_of_its_screens_stop_a_change_and_its_undo)
{
    open_site();
    CALL(TUNE("anna", "sat", "2"), "sat tv_channel=2 saved");
    CALL("marc PUT /locks {'screens':['tv-2']}", "ok");
    MENTIONS(yk_text_of(RESULT(TUNE("anna@2", "sat", "3")), "text"), "TV 2 is locked by marc");
    CALL("anna POST /switch "
         "{'lines':[{'screen':'tv-10','source':'sat'},{'screen':'sat','set':{'tv_channel':'3'}}]}",
         "409 locked, sat tv_channel=3 locked");
    CALL("anna POST /undo", "sat tv_channel=1 locked");
    ck_assert_uint_eq(bar_node("sat")->tunes, 1);
    CALL(TUNE("marc", "sat", "4"), "sat tv_channel=4 saved");

    bar_set("sat", YK_SETTING_TV_CHANNEL, "6");
    bar_pass(YK_SECOND);
    ON_CHANNEL("sat", "6");
    ck_assert(yk_flag_of(NEWEST_ROW("root"), "past_lock"));
    IS_JSON(json_object_get(FIRST_LINE("root"), "was"), "{'tv_channel':'4'}");

    /* A screen on its fallback shows that source too. */
    bar_node("tv-2")->driver = YK_REPORT_ERROR;
    bar_pass(SETTLED);
    bar_node("tv-2")->traits.showing = yk_id_from("news");
    bar_describe("tv-2");
    bar_pass(YK_SECOND);
    CALL(TUNE("root", "news", "2"), "news tv_channel=2 locked");
}
END_TEST

START_TEST(other_rooms_stop_a_change_and_stay_hidden)
{
    open_site();
    CALL(SWITCH("tom", "patio", "sat"), "patio>sat saved");
    CALL("marc PUT /locks {'screens':['patio'],'reason':'wedding'}", "ok");

    const char *text = as_text(RESULT(TUNE("anna", "sat", "2")));

    MENTIONS(text, "'outcome':'forbidden'");
    ck_assert(!strstr(text, "atio") && !strstr(text, "marc") && !strstr(text, "wedding"));
    IS_JSON(json_object_get(FIRST_LINE("root"), "screens"), "['patio','tv-1','tv-2']");
    IS_JSON(json_object_get(FIRST_LINE("anna"), "screens"), "['tv-1','tv-2']");
    IS_JSON(
        json_object_get(RESULT("anna POST /switch {'screens':['sat'],'set':{'tv_channel':'2'}}"),
                        "screens"),
        "['tv-1','tv-2']");
    CALL(TUNE("root", "sat", "2"), "sat tv_channel=2 locked");
    text = as_text(FIRST_LINE("anna"));
    MENTIONS(text, "'screens':['tv-1','tv-2']");
    ck_assert(!strstr(text, "atio") && !strstr(text, "marc") && !strstr(text, "wedding"));

    CALL("root PUT /rooms/Yard {'sources':['news']}", "ok");
    CALL(TUNE("anna", "news", "2"), "404 unknown");
    CALL("anna PUT /salvos/Own {'channels':{'news':'2'}}", "404 unknown");
    CALL("root PUT /salvos/Open {'channels':{'news':'2'}}", "ok");
    STATE("anna", "salvos", "name", "");
    ck_assert_uint_eq(bar.set_events, 0);
}
END_TEST

START_TEST(undo_leaves_what_the_remote_control_or_others_have_chosen)
{
    open_site();
    CALL(TUNE("anna", "sat", "2"), "sat tv_channel=2 saved");
    CALL(TUNE("anna", "sat", "3"), "sat tv_channel=3 saved");
    CALL("anna POST /undo", "sat tv_channel=2 saved");
    bar_zap("sat", "7");
    bar_pass(YK_SECOND);
    CALL("anna POST /undo", "sat tv_channel=1 superseded");
    CALL(TUNE("anna", "sat", "2"), "sat tv_channel=2 saved");
    CALL(TUNE("marc", "sat", "3"), "sat tv_channel=3 saved");
    CALL("anna POST /undo", "sat tv_channel=7 superseded");
    ON_CHANNEL("sat", "3");

    bar_node("sat")->traits.tuned.channel = (struct yk_tv_channel){0};
    bar_describe("sat");
    bar_pass(YK_SECOND);
    CALL(TUNE("anna", "sat", "2"), "sat tv_channel=2 saved");
    CALL("anna POST /undo", "409 nothing-to-undo");
    ANSWER(
        bar_call("anna POST /undo {'request':%lld}", yk_integer_of(NEWEST_ROW("root"), "request")),
        "409 nothing-to-undo");
}
END_TEST

START_TEST(a_channel_that_cannot_be_restored_is_a_step_of_its_own)
{
    open_site();
    bar_node("sat")->traits.tuned = (struct yk_tuned){.is_standby = true};
    bar_describe("sat");
    bar_pass(YK_SECOND);
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    CALL(TUNE("anna", "sat", "2"), "sat tv_channel=2 saved");

    const uint64_t ticket = bar_call("anna POST /undo");
    const json_t *refusal = bar_wait(ticket);

    ANSWER(ticket, "409 nothing-to-undo");
    MENTIONS(yk_text_of(refusal, "text"), "the channel cannot be restored");
    ck_assert(yk_flag_of(refusal, "may_undo"));
    CALL("anna POST /undo", "tv-1>sat saved");
    ck_assert_ptr_eq(trace_get("anna POST /undo", "may_undo"), json_false());
    ON_CHANNEL("sat", "2");
}
END_TEST

START_TEST(a_channel_is_never_sent_later)
{
    open_site();
    CALL(TUNE("anna", "sat", "2"), "sat tv_channel=2 saved");
    bar.set_events = 0;
    trace_switch_off("sat");
    IS_JSON(source_member("sat", "tuned"), "null");
    CALL(TUNE("anna", "sat", "3"), "sat tv_channel=3 unanswered");
    bar_node("sat")->settings = (struct yk_settings){0}; /* it also loses its settings */
    bar_power("sat", true);
    bar_pass(60 * YK_SECOND);
    ck_assert_uint_eq(bar.set_events, 0);

    bar_node("sat")->is_deaf = true;
    CALL(TUNE("anna", "sat", "4"), "sat tv_channel=4 unanswered");
    bar.set_events = 0;
    bar_pass(60 * YK_SECOND);
    ck_assert_uint_eq(bar.set_events, 0);

    bar_call(TUNE("anna", "sat", "5"));
    bar_pass(YK_SECOND);
    bar.set_events = 0;
    trace_restart();
    bar_pass(60 * YK_SECOND);
    bar_node("sat")->is_deaf = false;
    bar_zap("sat", "7");
    bar_pass(60 * YK_SECOND);
    ck_assert_uint_eq(bar.set_events, 0);
    ON_CHANNEL("sat", "7");
}
END_TEST

START_TEST(favourites_outlast_a_restart_and_go_to_a_replacement)
{
    static const char *const bad[] = {"'206'",
                                      "{}",
                                      "{'channel':'x'}",
                                      "{'channel':206}",
                                      "{'channel':'2','name':'a\\nb'}",
                                      "{'channel':'2','logo':1}",
                                      "{'channel':'2','name':'123456789012345678901234567890123'}"};
    const char *wanted = "[{'channel':'206','name':'ESPN'},{'channel':'5.1','name':null}]";

    schedule_match();
    CALL("tom PUT /sources/sat {'favourites':[]}", "403 forbidden");
    CALL("anna PUT /sources/sat {'favourites':[{'channel':'5.1'},{'channel':'5-1'}]}",
         "400 syntax");
    CALL("anna PUT /sources/sat {'favourites':[],'name':'x'}", "403 forbidden");
    CALL("anna PUT /sources/sat {'favourites':[{'channel':'206','name':'ESPN'},{'channel':'5-1'}]}",
         "ok");
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        ANSWER(bar_call("root PUT /sources/sat {'favourites':[%s]}", bad[i]), "400 syntax");
    }
    trace_restart();
    IS_JSON(source_member("sat", "favourites"), wanted);
    trace_switch_off("sat");
    bar_add_tuner("pc");
    CALL("root PUT /sources/pc {'replaces':'sat'}", "ok");
    IS_JSON(source_member("pc", "favourites"), wanted);
    IS_JSON(trace_get("root GET /salvos/Match", "channels"), "{'news':'5.1','pc':'206'}");
    ck_assert_uint_eq(bar_node("pc")->tunes, 0);
}
END_TEST

START_TEST(a_preset_has_channels_only_on_request)
{
    open_site();
    bar_zap("sat", "206");
    bar_pass(YK_SECOND);
    IS_JSON(trace_get("anna PUT /salvos/Now {'record':['*'],'settings':true}", "channels"), "{}");
    IS_JSON(
        trace_get("anna PUT /salvos/Now {'record':['tv-1'],'record_channels':true}", "channels"),
        "{'sat':'206'}");
    ck_assert(json_is_true(trace_get("anna PUT /salvos/Now {'ask':true}", "active")));
    bar_zap("sat", "7");
    bar_pass(YK_SECOND);
    ck_assert(json_is_false(trace_get("anna GET /salvos/Now", "active")));
    CALL("anna POST /salvos/Now/run", "tv-1>sat saved, sat tv_channel=206 saved");
    CALL("anna PUT /salvos/Now {'lines':[]}", "ok");
    CALL("anna POST /salvos/Now/run", "sat tv_channel=206 saved");
    CALL("anna PUT /salvos/Now {'channels':{}}", "400 syntax");
    IS_JSON(trace_get("anna PUT /salvos/Now {'record':['tv-1']}", "channels"), "{}");

    /* A room's part tunes the sources that it shows. */
    CALL("root PUT /salvos/All {'record':['*'],'record_channels':true,'by_room':true}", "ok");
    IS_JSON(trace_get("tom GET /salvos/All", "channels"), "{'news':'1'}");
    CALL("tom POST /salvos/All/run", "patio>news saved, news tv_channel=1 saved");
}
END_TEST

START_TEST(a_schedule_tunes_two_sources_and_a_lock_stops_only_its_own)
{
    schedule_match();
    trace_reach("2027-01-15T10:00Z");
    ck_assert_str_eq(
        trace_answer(NEWEST_ROW("root")),
        "tv-1>sat active, tv-2>sat active, tv-10>sat active, sat tv_channel=206 saved, "
        "news tv_channel=5.1 saved");
    ck_assert_str_eq(LAST("match", "result"), "ok");
    MENTIONS(as_text(NEWEST_ROW("root")), "'screens':['tv-1','tv-2','tv-10']");

    bar_zap("sat", "7");
    bar_zap("news", "8");
    CALL(SWITCH("root", "tv-1", "pc"), "tv-1>pc saved");
    trace_leap("2027-01-16T09:50Z");
    CALL("marc PUT /locks {'screens':['patio']}", "ok");
    trace_reach("2027-01-16T10:00Z");
    SHOWS("tv-1", "sat");
    ON_CHANNEL("sat", "206");
    ON_CHANNEL("news", "8");
    ck_assert_str_eq(LAST("match", "result"), "partial");
    ck_assert_str_eq(LAST("match", "text"), "4 of 5 screens and channels; 1 locked");
}
END_TEST

START_TEST(a_run_that_is_caught_up_switches_but_does_not_tune)
{
    schedule_match();
    trace_leap("2027-01-15T09:59:55Z");
    bar_control(false);
    bar_pass(7 * YK_SECOND);
    bar_zap("sat", "7");
    trace_restart();
    SHOWS("tv-10", "sat");
    ck_assert_str_eq(LAST("match", "text"),
                     "3 of 5 screens and channels; 2 too late for the channel; "
                     "3 screens got Satellite without channel 206 (a late run changes no channel)");

    trace_reach("2027-01-16T10:05Z"); /* the server has run all the time */
    ck_assert_str_eq(LAST("match", "due_local"), "2027-01-16 10:00");
    ck_assert_uint_eq(bar.set_events, 0);
    ON_CHANNEL("sat", "7");
}
END_TEST

START_TEST(runs_of_the_same_minute_all_tune)
{
    schedule_match();
    CALL("marc PUT /salvos/Slow "
         "{'lines':[{'screen':'seat','source':'keys'}],'channels':{'sat':'206'}}",
         "ok");
    CALL("marc PUT /schedules/first {'salvo':'Slow','times':['10:00']," DAILY "}", "ok");
    bar_node("seat")->is_deaf = true;
    trace_reach("2027-01-15T10:00Z");
    bar_pass(20 * YK_SECOND);
    ck_assert_str_eq(LAST("match", "result"), "ok");
    ON_CHANNEL("news", "5.1");
}
END_TEST

START_TEST(a_room_can_delay_or_skip_the_channel_that_it_shows)
{
    schedule_match();
    trace_leap("2027-01-15T09:50Z");
    ck_assert_str_eq(trace_members(trace_get("tom GET /upcoming", "runs"), "screens"),
                     "[\"news\"]");
    CALL("tom POST /schedules/match/skip {'screens':['sat']}", "404 unknown");
    CALL("tom POST /schedules/match/skip {'screens':['news']}", "news> skipped");
    CALL("anna POST /schedules/match/delay {}",
         "tv-1> delayed, tv-2> delayed, tv-10> delayed, sat> delayed");
    trace_reach("2027-01-15T10:00Z");
    ck_assert_uint_eq(bar.set_events, 0);
    trace_reach("2027-01-15T10:30Z");
    ON_CHANNEL("sat", "206");
    ON_CHANNEL("news", "1");
}
END_TEST

START_TEST(a_schedule_has_a_problem_only_if_its_tuner_is_gone)
{
    open_site();
    CALL("anna PUT /salvos/Game "
         "{'lines':[{'screen':'tv-1','source':'sat'}],'channels':{'news':'2'}}",
         "ok");
    CALL("anna PUT /schedules/game {'salvo':'Game','times':['10:00']," DAILY "}", "ok");
    IS_JSON(SCHEDULE("game", "problem"), "null"); /* the patio may have moved on by then */
    trace_switch_off("news");
    CALL("root PUT /sources/news {'number':null}", "ok");
    MENTIONS(json_string_value(SCHEDULE("game", "problem")), "one of its sources was removed");
}
END_TEST

START_TEST(an_undone_channel_names_a_screen_that_the_undo_leaves_on_it)
{
    open_site();
    CALL("root POST /switch {'lines':[{'screen':'patio','source':'sat'},"
         "{'screen':'sat','set':{'tv_channel':'2'}}]}",
         "patio>sat saved, sat tv_channel=2 saved");
    CALL(SWITCH("marc", "patio", "pc"), "patio>pc saved");
    CALL(SWITCH("marc", "patio", "sat"), "patio>sat saved");
    MENTIONS(as_text(trace_get("root POST /undo", "results")), "'screens':['patio','tv-1','tv-2']");
}
END_TEST

START_TEST(a_replacement_spares_a_screen_that_is_switched_meanwhile)
{
    open_site();
    trace_switch_off("sat");
    bar.disk_time = YK_SECOND;
    bar_call("root PUT /sources/pc {'replaces':'sat'}");
    CALL(SWITCH("root", "tv-1", "news"), "tv-1>news saved");
    bar_pass(SETTLED);
    SHOWS("tv-1", "news");
    SHOWS("tv-2", "pc");
}
END_TEST

START_TEST(the_log_hides_a_sender_in_another_room)
{
    static const char *const senders[][2] = {{"patio", "unknown"},
                                             {"desk-patio-0123456789abcdef", "unknown"},
                                             {"tv-1", "tv-1"},
                                             {"cli-office", "cli-office"}};

    open_site();
    bar_set("sat", YK_SETTING_TV_CHANNEL, "4");
    bar_pass(SETTLED);
    for (size_t i = 0; i < sizeof senders / sizeof *senders; i++) {
        json_object_set_new(json_array_get(json_object_get(bar.disk, "log"), 0), "sender",
                            json_string(senders[i][0]));
        ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "sender"), senders[i][0]);
        ck_assert_str_eq(yk_text_of(NEWEST_ROW("anna"), "sender"), senders[i][1]);
        ck_assert_ptr_null(strstr(as_text(NEWEST_ROW("anna")), "patio"));
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_change_names_its_screens_is_logged_and_can_be_undone,
                                  bad_input_is_refused_with_its_cause,
                                  a_refused_or_slow_tune_says_so,
                                  locks_of_its_screens_stop_a_change_and_its_undo,
                                  other_rooms_stop_a_change_and_stay_hidden,
                                  undo_leaves_what_the_remote_control_or_others_have_chosen,
                                  a_channel_that_cannot_be_restored_is_a_step_of_its_own,
                                  a_channel_is_never_sent_later,
                                  favourites_outlast_a_restart_and_go_to_a_replacement,
                                  a_preset_has_channels_only_on_request,
                                  a_schedule_tunes_two_sources_and_a_lock_stops_only_its_own,
                                  a_run_that_is_caught_up_switches_but_does_not_tune,
                                  runs_of_the_same_minute_all_tune,
                                  a_room_can_delay_or_skip_the_channel_that_it_shows,
                                  a_schedule_has_a_problem_only_if_its_tuner_is_gone,
                                  an_undone_channel_names_a_screen_that_the_undo_leaves_on_it,
                                  a_replacement_spares_a_screen_that_is_switched_meanwhile,
                                  the_log_hides_a_sender_in_another_room,
                                  NULL};

    return suite_main("control channels", tests);
}
