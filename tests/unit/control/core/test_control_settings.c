/* Screen settings through control (docs/reference/settings.md), rule by rule. */
#include "control/core/calls/log_search.h"
#include "unit/control_trace.h"

#define SET(who, screens, set) \
    who " POST /switch {'partial':true,'screens':['" screens "'],'set':{" set "}}"
#define VOLUME(screen, wanted) ck_assert_uint_eq(bar_node(screen)->settings.volume, wanted)
#define LAST_TEXT(wanted) \
    ck_assert_str_eq(trace_members(json_object_get(last_answer(), "results"), "text"), wanted)

static json_t *last_answer(void)
{
    return json_array_get(bar.answers, json_array_size(bar.answers) - 1);
}

static size_t count_rows(void)
{
    bar_pass(YK_SECOND);
    return json_array_size(trace_get("root GET /log", "rows"));
}

static void restrict_to(const char *id, yk_setting_set can)
{
    bar_node(id)->traits.can = can;
    bar_describe(id);
    bar_pass(YK_SECOND);
}

static void restart_control(void)
{
    bar_pass(YK_SECOND);
    bar_control(true);
    bar_pass(YK_LISTEN_TIME + YK_SECOND);
}

START_TEST(settings_are_saved_shown_and_leave_the_source_alone)
{
    trace_open();
    CALL(SET("anna", "tv-1','tv-2", "'power':'off','volume':40,'mute':true"),
         "tv-1 mute=true power=off volume=40 saved, tv-2 mute=true power=off volume=40 saved");
    SENT("");
    VOLUME("tv-2", 40);
    CALL(SET("anna", "tv-2", "'power':null,'volume':'7','mute':''"),
         "tv-2 mute=null power=null volume=7 saved");
    STATE("anna", "screens", "settings",
          "{\"mute\":true,\"power\":\"off\",\"volume\":40} {\"volume\":7} {}");
    STATE("anna", "screens", "asked_settings", "{} {} {}");
    ck_assert_str_eq(trace_members(json_object_get(NEWEST_ROW("anna"), "lines"), "was"),
                     "{\"mute\":true,\"power\":\"off\",\"volume\":40}");
    CALL("anna POST /switch {'dry':true,'screens':['tv-1','tv-2'],'set':{'volume':7}}",
         "tv-1 volume=7 saved, tv-2 volume=7 active");
    VOLUME("tv-1", 40);
}
END_TEST

START_TEST(bad_settings_are_refused_and_nothing_is_sent)
{
    static const char *const sets[] = {"{'volume':101}",
                                       "{'volume':-1}",
                                       "{'volume':4.5}",
                                       "{'volume':4294967336}",
                                       "{'volume':true}",
                                       "{'rotate':45}",
                                       "{'power':true}",
                                       "{'power':'sleep'}",
                                       "{'mute':1}",
                                       "{'name':'TV'}",
                                       "{'brightness':3}",
                                       "{'fallback':7}",
                                       "{'volume':[40]}",
                                       "{}",
                                       "null",
                                       "'off'"};

    trace_open();
    for (size_t i = 0; i < sizeof sets / sizeof *sets; i++) {
        ANSWER(bar_call("root POST /switch {'screens':['*'],'source':'sat','set':%s}", sets[i]),
               "400 syntax");
        ANSWER(bar_call("root PUT /salvos/x {'lines':[{'screen':'*','set':%s}]}", sets[i]),
               "400 syntax");
    }
    ck_assert_str_eq(json_string_value(trace_get(SET("root", "*", "'volume':101"), "text")),
                     "volume: invalid value 101; expected a whole number from 0 to 100");
    CALL(SET("root", "*", "'fallback':'nothing'"), "404 unknown");
    CALL("root POST /switch {'screens':['*']}", "400 syntax");
    SENT("");
    ck_assert_uint_eq(bar.set_events, 0);
}
END_TEST

START_TEST(roles_rooms_and_locks_apply)
{
    trace_open();
    CALL("root PUT /accounts/sam {'role':'staff'}", "ok");
    CALL("root PUT /accounts/vera {'role':'viewer'}", "ok");
    CALL("root PUT /rooms/Yard {'screens':['patio'],'sources':['news']}", "ok");
    CALL("marc PUT /locks {'screens':['tv-2']}", "ok");
    CALL(SET("vera", "tv-1", "'mute':true"), "403 forbidden");
    CALL(SET("anna", "patio", "'mute':true"), "404 unknown");
    CALL("sam POST /switch {'screens':['tv-*'],'set':{'volume':1}}",
         "409 locked, tv-2 volume=1 locked");
    CALL("sam POST /switch {'screens':['tv-1'],'set':{'volume':1,'rotate':90}}",
         "403 forbidden, tv-1 rotate=90 forbidden");
    CALL("sam POST /switch {'screens':['tv-1'],'set':{'mode':'1280x720@50'}}",
         "403 forbidden, tv-1 mode=1280x720@50 forbidden");
    ck_assert_uint_eq(bar.set_events, 0);
    CALL(SET("sam", "tv-1','tv-2", "'volume':1,'rotate':90"),
         "tv-1 volume=1 saved, tv-2 rotate=90 volume=1 locked, tv-1 rotate=90 forbidden");
    ck_assert_uint_eq(bar_node("tv-1")->settings.rotate, 0);
    CALL(SET("root", "tv-1','patio", "'fallback':'News'"),
         "tv-1 fallback=news forbidden, patio fallback=news saved");
    CALL(SET("root", "tv-1", "'fallback':'keys'"), "tv-1 fallback=keys kind-mismatch");
}
END_TEST

START_TEST(a_screen_that_cannot_says_so_and_still_switches)
{
    trace_open();
    restrict_to("tv-1", YK_SETTING_BIT(YK_SETTING_POWER));
    restrict_to("tv-2", 0);
    CALL("anna POST /switch "
         "{'screens':['tv-1','tv-2'],'source':'sat','set':{'power':'on','volume':3}}",
         "tv-1>sat saved, tv-2>sat saved, tv-1 power=on saved, tv-2 power=on volume=3 upgrade, "
         "tv-1 volume=3 unsupported");
    LAST_TEXT("- - - does not support settings does not support volume");
    STATE("anna", "screens", "can",
          "[\"power\"] [] "
          "[\"bezel\",\"captions\",\"fallback\",\"message\",\"mode\",\"mute\",\"name\",\"power\","
          "\"rotate\",\"tile\",\"volume\"]");
}
END_TEST

START_TEST(a_full_disk_delays_no_pairing_and_is_retried_slowly)
{
    uint64_t ticket;
    unsigned sent;

    trace_open();
    bar_node("tv-1")->is_disk_full = true;
    ticket = bar_call("anna POST /switch {'screens':['tv-1'],'source':'sat','set':{'volume':3}}");
    bar_pass(10 * YK_MS);
    SHOWS("tv-1", "sat");
    ANSWER(ticket, "tv-1>sat saved, tv-1 volume=3 unanswered");
    ck_assert_str_eq(trace_members(json_object_get(last_answer(), "results"), "reason"),
                     "- settings-not-saved");
    STATE("anna", "screens", "settings", "{} {} {}");
    sent = bar.set_events;
    bar_pass(600 * YK_SECOND);
    ck_assert_uint_le(bar.set_events - sent, 16);
    bar_node("tv-1")->is_disk_full = false;
    bar_pass(60 * YK_SECOND);
    /* The newest entry is the disk's problem. */
    ck_assert_str_eq(trace_answer(json_array_get(trace_get("anna GET /log", "rows"), 1)),
                     "tv-1>sat active, tv-1 volume=3 saved");
}
END_TEST

START_TEST(an_offline_screen_gets_them_after_everything_has_restarted)
{
    trace_open();
    trace_switch_off("tv-1");
    CALL(SET("anna", "tv-1", "'volume':3"), "tv-1 volume=3 waiting");
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false);
    }
    restart_control();
    STATE("anna", "screens", "asked_settings", "{\"volume\":3} {} {}");
    bar_power("tv-1", true);
    bar_pass(YK_SECOND);
    VOLUME("tv-1", 3);
    STATE("anna", "screens", "asked_settings", "{} {} {}");
    bar_power("tv-1", false);
    restart_control();
    STATE("anna", "screens", "settings", "{\"volume\":3} {} {}");
    CALL("anna POST /undo", "tv-1 volume=null waiting");
    CALL(SET("anna", "tv-1", "'power':'on'"), "tv-1 power=on waiting");
    bar_pass(25 * YK_HOUR);
    STATE("anna", "screens", "asked_settings", "{\"volume\":null} {} {}");
}
END_TEST

START_TEST(a_screen_that_returns_without_a_setting_refuses_it_then)
{
    trace_open();
    trace_switch_off("tv-1");
    CALL(SET("anna", "tv-1", "'power':'on','volume':3"), "tv-1 power=on volume=3 waiting");
    bar_node("tv-1")->traits.can = YK_SETTING_BIT(YK_SETTING_POWER);
    bar_power("tv-1", true);
    bar_pass(2 * YK_SECOND);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")),
                     "tv-1 power=on saved, tv-1 volume=3 unsupported");
    STATE("anna", "screens", "asked_settings", "{} {} {}");
}
END_TEST

START_TEST(a_named_screen_wins_over_a_pattern_key_by_key)
{
    trace_open();
    CALL("anna POST /switch {'lines':[{'screen':'*','set':{'power':'on','volume':40}},"
         "{'screen':'tv-1','set':{'volume':9}},{'screen':'tv-2','source':'sat'},"
         "{'screen':'room:Bar','set':{'volume':40}}]}",
         "tv-2>sat saved, tv-1 power=on volume=9 saved, tv-2 power=on volume=40 saved, "
         "tv-10 power=on volume=40 saved");
    CALL("anna POST /switch {'lines':[{'screen':'*','set':{'volume':1}},"
         "{'screen':'room:Bar','set':{'volume':2}}]}",
         "400 twice");
}
END_TEST

START_TEST(undo_takes_back_only_what_nobody_else_has_changed)
{
    trace_open();
    CALL(SET("marc", "tv-1", "'mute':true,'volume':5"), "tv-1 mute=true volume=5 saved");
    CALL("anna POST /switch "
         "{'screens':['tv-1'],'source':'sat','set':{'mute':false,'power':'off','volume':9}}",
         "tv-1>sat saved, tv-1 mute=false power=off volume=9 saved");
    CALL(SET("marc", "tv-1", "'volume':20"), "tv-1 volume=20 saved");
    CALL("anna POST /undo", "tv-1> saved, tv-1 mute=true power=on saved, tv-1 volume=5 superseded");
    VOLUME("tv-1", 20);
    CALL("marc POST /undo", "tv-1 volume=9 saved");
    CALL("marc POST /undo", "tv-1 mute=null saved, tv-1 volume=null superseded");
    CALL(SET("anna", "tv-1", "'volume':9"), "tv-1 volume=9 saved");
    CALL("anna POST /undo", "409 nothing-to-undo");
}
END_TEST

START_TEST(a_change_past_control_is_logged_spared_by_undo_and_can_be_reverted)
{
    const json_t *row;

    trace_open();
    CALL(SET("anna", "tv-1", "'volume':5"), "tv-1 volume=5 saved");
    CALL("anna PUT /locks {'screens':['tv-1']}", "ok");
    bar_set("tv-1", YK_SETTING_VOLUME, "80");
    bar_pass(YK_SECOND);
    row = NEWEST_ROW("anna");
    ck_assert_str_eq(trace_answer(row), "tv-1 volume=80 saved");
    ck_assert_str_eq(yk_text_of(row, "sender"), "cli-desk");
    ck_assert(yk_flag_of(row, "past_lock"));
    CALL("anna POST /undo", "tv-1 volume=null superseded");
    ANSWER(bar_call("anna POST /undo {'request':%lld}", yk_integer_of(row, "request")),
           "tv-1 volume=5 saved");
    trace_switch_off("tv-1");
    CALL(SET("anna", "tv-1", "'volume':6"), "tv-1 volume=6 waiting");
    bar_pass(YK_SECOND);
    bar_set("tv-1", YK_SETTING_VOLUME, "70");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")), "tv-1 volume=6 superseded");
    bar_power("tv-1", true);
    bar_pass(5 * YK_SECOND);
    VOLUME("tv-1", 70);
}
END_TEST

START_TEST(a_screen_with_a_stamp_from_the_future_can_be_set)
{
    trace_open();
    bar_step_clock(3000);
    CALL(SET("anna", "tv-1", "'volume':5"), "tv-1 volume=5 saved");
    bar_step_clock(-3000);
    CALL(SET("marc", "tv-1", "'volume':6"), "tv-1 volume=6 saved");
    VOLUME("tv-1", 6);
}
END_TEST

START_TEST(two_people_at_one_slider_make_two_rows_and_the_newest_wins)
{
    size_t rows;

    trace_open();
    CALL(SET("root", "tv-1", "'volume':50"), "tv-1 volume=50 saved");
    rows = count_rows();
    for (int step = 1; step <= 40; step++) {
        bar_call("anna POST /switch {'screens':['tv-1'],'set':{'volume':%d}}", 50 - step);
        bar_call("marc POST /switch {'screens':['tv-1'],'set':{'volume':%d}}", 50 + step);
        bar_pass(20 * YK_MS);
    }
    ck_assert_uint_eq(count_rows(), rows + 2);
    VOLUME("tv-1", 90);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("root")), "tv-1 volume=90 saved");
    CALL("anna POST /undo", "tv-1 volume=89 superseded");
    CALL("anna POST /undo", "409 nothing-to-undo");
}
END_TEST

START_TEST(one_drag_is_one_step_of_undo)
{
    trace_open();
    CALL(SET("anna", "tv-1", "'volume':50"), "tv-1 volume=50 saved");
    bar_pass(3 * YK_SECOND);
    CALL(SET("anna", "tv-1", "'volume':40"), "tv-1 volume=40 saved");
    CALL(SET("anna", "tv-1", "'volume':50"), "tv-1 volume=50 saved");
    CALL(SET("anna", "tv-1", "'volume':60"), "tv-1 volume=60 saved");
    CALL(SET("anna", "tv-1", "'volume':70"), "tv-1 volume=70 saved");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(trace_members(json_object_get(NEWEST_ROW("anna"), "lines"), "was"),
                     "{\"volume\":50}");
    CALL(SET("anna", "tv-2", "'volume':70"), "tv-2 volume=70 saved");
    CALL("anna POST /undo", "tv-2 volume=null saved");
    CALL("anna POST /undo", "tv-1 volume=50 saved");
    CALL("anna POST /undo", "tv-1 volume=null saved");
}
END_TEST

START_TEST(a_flood_for_a_silent_screen_sends_few_events)
{
    trace_open();
    bar_node("tv-1")->is_deaf = true;
    for (int step = 1; step <= 100; step++) {
        bar_call("anna POST /switch {'screens':['tv-1'],'set':{'volume':%d}}", step);
        bar_pass(10 * YK_MS);
    }
    ck_assert_uint_le(bar.set_events, 10);
    bar_node("tv-1")->is_deaf = false;
    ck_assert_str_eq(trace_answer(bar_wait(json_array_size(bar.answers))), "tv-1 volume=100 saved");
}
END_TEST

START_TEST(a_preset_records_and_restores_settings)
{
    trace_open();
    restrict_to("tv-2", 0);
    CALL(SET("root", "tv-1", "'volume':5,'rotate':90"), "tv-1 rotate=90 volume=5 saved");
    CALL("anna PUT /salvos/day {'record':['tv-1','tv-2'],'settings':true}", "ok");
    ck_assert_str_eq(trace_members(trace_get("anna GET /salvos/day", "lines"), "set"),
                     "{\"mute\":null,\"power\":\"on\",\"volume\":5} -");
    CALL(SET("anna", "tv-1", "'mute':true,'power':'off'"), "tv-1 mute=true power=off saved");
    CALL("anna POST /salvos/day/run",
         "tv-1> saved, tv-2> saved, tv-1 mute=null power=on volume=5 saved");
    CALL("anna PUT /salvos/day {'settings':true}", "400 syntax");
}
END_TEST

START_TEST(an_operator_cannot_add_an_admins_setting_to_a_preset)
{
    trace_open();
    CALL("marc PUT /salvos/day {'lines':[{'screen':'tv-1','set':{'rotate':90}}]}", "403 forbidden");
    CALL("root PUT /salvos/day {'lines':[{'screen':'TV 1','set':{'fallback':'News'}}]}", "ok");
    CALL("marc PUT /salvos/day {'lines':[{'screen':'tv-1','set':{'fallback':'news','mute':'on'}}]}",
         "ok");
    CALL("marc PUT /salvos/day {'lines':[{'screen':'tv-2','set':{'fallback':'news'}}]}",
         "403 forbidden");
    CALL("marc POST /salvos/day/run {'partial':true}",
         "tv-1 mute=true saved, tv-1 fallback=news forbidden");
}
END_TEST

START_TEST(a_deleted_fallback_is_reset_and_stops_no_preset)
{
    trace_open();
    CALL("root PUT /salvos/day "
         "{'lines':[{'screen':'tv-1','source':'sat','set':{'fallback':'news','volume':4}}]}",
         "ok");
    CALL("root POST /salvos/day/run", "tv-1>sat saved, tv-1 fallback=news volume=4 saved");
    trace_switch_off("news");
    CALL("root PUT /sources/news {'number':null}", "ok");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("root")), "tv-1 fallback=null saved");
    CALL("root POST /salvos/day/run",
         "tv-1>sat saved, tv-1 volume=4 saved, tv-1 fallback=news unknown");
    LAST_TEXT("- - source news does not exist");
}
END_TEST

START_TEST(views_follow_the_display_and_the_fallback)
{
    size_t events;

    trace_open();
    bar_node("tv-1")->driver = YK_REPORT_PENDING;
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    bar_pass(YK_SECOND);
    CALL("anna GET /events", "ok");
    events = json_array_size(bar.events);
    bar_node("tv-1")->traits.display = YK_DISPLAY_OFF;
    bar_node("tv-1")->traits.showing = yk_id_from("news");
    bar_describe("tv-1");
    bar_pass(YK_SECOND);
    ck_assert_uint_eq(json_array_size(bar.events), events + 1);
    STATE("anna", "screens", "display", "off - -");
    STATE("anna", "screens", "off", "remote - -");
    STATE("anna", "screens", "showing", "news - -");
    trace_switch_off("tv-1");
    STATE("anna", "screens", "display", "- - -");
    STATE("anna", "screens", "showing", "- - -");
}
END_TEST

static bool finds(const char *text, const json_t *row)
{
    struct yk_rights rights = yk_rights_of(bar.control, "anna");
    json_t *filter = yk_log_filter_new(&rights, text, false);
    bool matches = yk_log_filter_matches(filter, row);

    json_decref(filter);
    return matches;
}

START_TEST(the_log_is_searched_by_setting_and_not_by_the_unchanged_source)
{
    const json_t *row;

    trace_open();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    CALL(SET("anna", "tv-1", "'power':'off','volume':40"), "tv-1 power=off volume=40 saved");
    row = NEWEST_ROW("anna");
    ck_assert(finds("power off", row) && finds("Volume 40", row));
    ck_assert(!finds("volume 4", row) && !finds("satellite", row));
}
END_TEST

START_TEST(a_setting_that_agents_restore_is_not_logged_as_a_bypass)
{
    size_t rows;

    trace_open();
    CALL(SET("anna", "tv-1", "'volume':40"), "tv-1 volume=40 saved");
    rows = count_rows();
    bar_node("tv-1")->settings = (struct yk_settings){0};
    bar_power("tv-1", true);
    bar_pass(5 * YK_SECOND);
    VOLUME("tv-1", 40);
    ck_assert_uint_eq(count_rows(), rows);
}
END_TEST

/* ---- one name */

#define NAMED(id, wanted) ck_assert_str_eq(bar_node(id)->settings.name, wanted)

START_TEST(the_newer_name_wins_in_both_directions)
{
    trace_open();
    CALL("root PUT /screens/tv-1 {'name':'Front door'}", "ok");
    CALL("root PUT /sources/sat {'name':'Sky'}", "ok");
    bar_pass(20 * YK_MS);
    NAMED("tv-1", "Front door");
    NAMED("sat", "Sky");
    bar_set("tv-1", YK_SETTING_NAME, "Entrance");
    restart_control();
    STATE("anna", "screens", "name", "Entrance TV 2 TV 10");
    bar_node("tv-1")->settings = (struct yk_settings){0};
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, true);
    }
    bar_pass(5 * YK_SECOND);
    NAMED("tv-1", "Entrance");
    CALL("root PUT /screens/tv-1 {'name':null}", "ok");
    bar_pass(YK_SECOND);
    STATE("anna", "screens", "name", "TV 1 TV 2 TV 10");
    NAMED("tv-1", "");
}
END_TEST

START_TEST(a_name_reaches_a_node_when_it_returns_or_is_upgraded)
{
    trace_open();
    restrict_to("tv-2", 0);
    trace_switch_off("tv-1");
    CALL("root PUT /screens/tv-2 {'name':'B'}", "ok");
    bar_pass(10 * YK_SECOND);
    ck_assert_uint_eq(bar.set_events, 0);
    CALL("root PUT /screens/tv-1 {'name':'A'}", "ok");
    STATE("anna", "screens", "asked_settings", "{\"name\":\"A\"} {} {}");
    bar_power("tv-1", true);
    restrict_to("tv-2", YK_SETTINGS_ALL);
    NAMED("tv-1", "A");
    NAMED("tv-2", "B");
}
END_TEST

START_TEST(a_name_stored_without_a_stamp_yields_to_any_other)
{
    json_t *stored;

    trace_open();
    bar_set("tv-2", YK_SETTING_NAME, "Newer");
    bar_pass(YK_SECOND);
    stored = yk_object_in(json_object_get(bar.disk, "records"), "settings");
    json_object_set_new(stored, "tv-1", json_pack("{s:s}", "name", "Kept"));
    json_object_set_new(stored, "tv-2", json_pack("{s:s}", "name", "Older"));
    bar_control(true);
    bar_pass(60 * YK_SECOND);
    CALL("root PUT /screens/tv-1 {'name':'Kept','note':'saved with the whole form'}", "ok");
    STATE("anna", "screens", "name", "Kept Newer TV 10");
    NAMED("tv-1", "Kept");
    NAMED("tv-2", "Newer");
}
END_TEST

static void read_back(const char *id, enum yk_display display)
{
    bar_node(id)->traits.display = display;
    bar_describe(id);
    bar_pass(YK_SECOND);
}

static enum yk_off monitored_off(const char *id)
{
    struct yk_id parsed = yk_id_from(id);

    return yk_off_of(yk_peers_find(&bar.control->observer.site.peers, &parsed));
}

START_TEST(an_offline_screen_is_off_on_purpose_only_until_power_on_waits)
{
    trace_open();
    CALL(SET("anna", "tv-1','tv-2", "'power':'off'"), "tv-1 power=off saved, tv-2 power=off saved");
    trace_switch_off("tv-1");
    trace_switch_off("tv-2");
    STATE("anna", "screens", "off", "setting setting -");
    ck_assert(monitored_off("tv-1") == YK_OFF_BY_SETTING);
    CALL(SET("anna", "tv-1", "'power':'on'"), "tv-1 power=on waiting");
    STATE("anna", "screens", "off", "- setting -");
    restart_control();
    STATE("anna", "screens", "off", "- setting -");
    bar_power("tv-2", true);
    bar_pass(YK_SECOND);
    trace_switch_off("tv-2");
    bar_set("tv-2", YK_SETTING_POWER, "on");
    bar_pass(YK_SECOND);
    STATE("anna", "screens", "off", "- - -");
    ck_assert(monitored_off("tv-2") == YK_OFF_NO);
}
END_TEST

START_TEST(a_preset_skips_what_the_screens_of_a_pattern_do_not_support)
{
    trace_open();
    restrict_to("tv-1", YK_SETTING_BIT(YK_SETTING_POWER));
    CALL("marc PUT /salvos/a {'lines':[{'screen':'tv-1*','set':{'power':'on','volume':3}},"
         "{'screen':'tv-1','set':{'mute':true}}]}",
         "ok");
    CALL("marc POST /salvos/a/run", "tv-1 power=on saved, tv-10 power=on volume=3 saved, "
                                    "tv-1 mute=true unsupported, tv-1 volume=3 skipped");
    CALL(SET("anna", "tv-1*", "'volume':4"), "tv-1 volume=4 unsupported, tv-10 volume=4 saved");
    restrict_to("tv-10", YK_SETTING_BIT(YK_SETTING_POWER));
    CALL("marc PUT /salvos/a {'lines':[{'screen':'tv-1*','set':{'volume':3}}]}", "ok");
    CALL("marc POST /salvos/a/run", "tv-1 volume=3 unsupported, tv-10 volume=3 unsupported");
}
END_TEST

START_TEST(record_and_undo_take_the_power_that_the_tv_reports)
{
    trace_open();
    CALL(SET("root", "tv-1", "'power':'off'"), "tv-1 power=off saved");
    CALL(SET("root", "tv-2", "'power':'on'"), "tv-2 power=on saved");
    read_back("tv-1", YK_DISPLAY_ON);
    read_back("tv-2", YK_DISPLAY_OFF);
    CALL("anna PUT /salvos/a {'record':['tv-1','tv-2'],'settings':true}", "ok");
    ck_assert_str_eq(trace_members(trace_get("anna GET /salvos/a", "lines"), "set"),
                     "{\"mute\":null,\"power\":\"on\",\"volume\":null} "
                     "{\"mute\":null,\"power\":\"off\",\"volume\":null}");
    CALL(SET("anna", "tv-1','tv-2", "'power':'off'"), "tv-1 power=off saved, tv-2 power=off saved");
    CALL("anna POST /undo", "tv-1 power=on saved");
}
END_TEST

START_TEST(a_switch_says_that_the_tv_is_off_unless_it_sets_the_power)
{
    trace_open();
    CALL(SET("anna", "tv-1", "'power':'off'"), "tv-1 power=off saved");
    read_back("tv-2", YK_DISPLAY_OFF);
    CALL(SWITCH("anna", "tv-*", "sat"), "tv-1>sat saved, tv-2>sat saved, tv-10>sat saved");
    LAST_TEXT("the TV is off the TV is off -");
    ck_assert_str_eq(trace_members(json_object_get(last_answer(), "results"), "off"),
                     "setting remote -");
    CALL("anna POST /switch {'screens':['tv-2'],'source':'news','set':{'power':'on'}}",
         "tv-2>news saved, tv-2 power=on saved");
    LAST_TEXT("- -");
}
END_TEST

START_TEST(values_are_read_as_in_the_shell)
{
    trace_open();
    CALL(SET("anna", "tv-1", "'power':'Standby','volume':'40%','mute':'YES'"),
         "tv-1 mute=true power=off volume=40 saved");
    CALL(SET("anna", "tv-1", "'volume':'%'"), "400 syntax");
    CALL(SET("anna", "tv-1", "'power':'ONE'"), "400 syntax");
    ck_assert_str_eq(json_string_value(trace_get(
                         "root POST /switch {'lines':[{'screen':'*','set':{}}]}", "text")),
                     "line 1: \"set\" needs at least one setting");
}
END_TEST

START_TEST(a_new_name_is_logged_once_with_the_old_one)
{
    size_t rows;

    trace_open();
    rows = count_rows();
    CALL("root PUT /screens/tv-1 {'name':'Door'}", "ok");
    ck_assert_uint_eq(count_rows(), rows + 1);
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"),
                     "updated screen Door: name (from TV 1 to Door)");
    bar_set("sat", YK_SETTING_NAME, "Sky");
    ck_assert_uint_eq(count_rows(), rows + 2);
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"),
                     "updated source Sky: name (from Satellite to Sky)");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "sender"), "cli-desk");
    restart_control();
    ck_assert_uint_eq(count_rows(), rows + 2);
    CALL("root PUT /rooms/Bar {'name':'Pub'}", "ok");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"),
                     "updated room Pub: name (from Bar to Pub)");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        settings_are_saved_shown_and_leave_the_source_alone,
        bad_settings_are_refused_and_nothing_is_sent,
        roles_rooms_and_locks_apply,
        a_screen_that_cannot_says_so_and_still_switches,
        a_full_disk_delays_no_pairing_and_is_retried_slowly,
        an_offline_screen_gets_them_after_everything_has_restarted,
        a_screen_that_returns_without_a_setting_refuses_it_then,
        a_named_screen_wins_over_a_pattern_key_by_key,
        undo_takes_back_only_what_nobody_else_has_changed,
        a_change_past_control_is_logged_spared_by_undo_and_can_be_reverted,
        a_screen_with_a_stamp_from_the_future_can_be_set,
        two_people_at_one_slider_make_two_rows_and_the_newest_wins,
        one_drag_is_one_step_of_undo,
        a_flood_for_a_silent_screen_sends_few_events,
        a_preset_records_and_restores_settings,
        an_operator_cannot_add_an_admins_setting_to_a_preset,
        a_deleted_fallback_is_reset_and_stops_no_preset,
        views_follow_the_display_and_the_fallback,
        the_log_is_searched_by_setting_and_not_by_the_unchanged_source,
        a_setting_that_agents_restore_is_not_logged_as_a_bypass,
        the_newer_name_wins_in_both_directions,
        a_name_reaches_a_node_when_it_returns_or_is_upgraded,
        a_name_stored_without_a_stamp_yields_to_any_other,
        an_offline_screen_is_off_on_purpose_only_until_power_on_waits,
        a_preset_skips_what_the_screens_of_a_pattern_do_not_support,
        record_and_undo_take_the_power_that_the_tv_reports,
        a_switch_says_that_the_tv_is_off_unless_it_sets_the_power,
        values_are_read_as_in_the_shell,
        a_new_name_is_logged_once_with_the_old_one,
        NULL,
    };

    return suite_main("control settings", tests);
}
