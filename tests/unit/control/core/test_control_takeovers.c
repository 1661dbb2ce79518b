/* A preset that takes over its screens (docs/reference/switching.md#takeovers). */
#include "control/core/calls/presentations.h"
#include "unit/alert_trace.h"

#define START(who) who " POST /salvos/Drill/run {}"
#define END(who) who " POST /salvos/Drill/run {'end':true}"
#define DRILL(lines) must("root PUT /salvos/Drill {'takeover':true,'lines':[" lines "]}")
#define WHOLE_SITE "{'screen':'*','source':'pc','set':{'power':'on','volume':100,'message':'Hide'}}"
/* Of tv-1, tv-2, tv-10 and patio; "#" marks a tile. */
#define ALL_SHOW(wanted) ck_assert_str_eq(list_shown(), wanted)
#define REFUSAL(call, part) MENTIONS(json_string_value(trace_get(call, "text")), part)

static const json_t *must(const char *text)
{
    const json_t *answer = bar_wait(bar_call("%s", text));

    ck_assert_msg(yk_text_of(answer, "error") == nullptr, "%s: %s", text,
                  yk_text_of(answer, "text"));
    return answer;
}

static const char *list_shown(void)
{
    static char text[256];

    pass(SETTLED);
    text[0] = 0;
    for (size_t i = 0; i < 4; i++) {
        const struct bar_node *node = &bar.nodes[i];
        const struct yk_pairing *pairing = &node->disk.pairing;

        yk_append(text, sizeof text, " ", "%s%s",
                  pairing->producer.size > 0 ? pairing->producer.text : "-",
                  yk_version_tag_names(node->settings.tile_version, &pairing->version) ? "#" : "");
    }
    return text;
}

static const struct yk_settings *settings_of(const char *screen)
{
    return &bar_node(screen)->settings;
}

/* It is 00:30. The Bar's TVs show sat at volume 20, and the patio nothing. Anna has locked tv-1. */
static void open_school(void)
{
    open_site();
    must("root POST /switch {'screens':['*'],'set':{'volume':20,'power':'on'}}");
    DRILL(WHOLE_SITE);
    trace_reach("2027-01-16T00:30Z");
    must("anna PUT /locks {'screens':['tv-1'],'minutes':1440,'reason':'exam'}");
}

static void schedule_bell(void)
{
    must("root PUT /salvos/Bell "
         "{'lines':[{'screen':'room:Bar','source':'news','set':{'volume':5}}]}");
    must("marc PUT /schedules/bell {'salvo':'Bell','times':['01:00']," DAILY "}");
}

START_TEST(it_passes_locks_and_its_end_restores_sources_settings_and_locks)
{
    open_school();
    must("marc POST /switch "
         "{'screens':['tv-2'],'set':{'power':'off','message':{'text':'Lunch','for':7200}}}");
    must(START("marc"));
    ALL_SHOW("pc pc pc pc");
    ck_assert(settings_of("tv-1")->volume == 100 && settings_of("tv-2")->power == YK_POWER_ON);
    STATE("anna", "locks", "by", "Drill Drill Drill");
    STATE("anna", "locks", "takeover", "true true true");
    STATE("root", "salvos", "holds", "true");
    trace_reach("2027-01-16T02:00Z");
    ck_assert_str_eq(settings_of("tv-2")->message.text, "Hide");
    must(END("root"));
    ALL_SHOW("sat sat sat -");
    ck_assert(settings_of("tv-1")->volume == 20 && settings_of("tv-2")->power == YK_POWER_OFF);
    ck_assert_str_eq(settings_of("tv-1")->message.text, "");
    ck_assert_str_eq(settings_of("tv-2")->message.text, "Lunch");
    STATE("anna", "locks", "reason", "exam");
    STATE("root", "salvos", "holds", "false");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "takeover"), "end");
    POSTED("");
}
END_TEST

START_TEST(nobody_switches_unlocks_or_undoes_a_held_screen)
{
    open_school();
    must("root PUT /accounts/Drill {'role':'admin'}");
    must(SWITCH("marc", "tv-2", "news"));

    const json_t *answer = must(START("marc"));

    ck_assert(yk_flag_of(answer, "may_undo"));
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news locked");
    CALL(SWITCH("Drill", "tv-1", "news"), "tv-1>news locked");
    CALL("root POST /switch {'screens':['tv-2'],'set':{'message':null},'partial':true}",
         "tv-2 message=null locked");
    CALL("marc POST /undo {}", "tv-2>sat locked");
    bar_wait(bar_call("root POST /undo {'request':%lld}", yk_integer_of(answer, "request")));
    REFUSAL("anna DELETE /locks/tv-1", "locked by the takeover Drill; an operator of all rooms");
    REFUSAL("root DELETE /locks/* {'reason':'x'}", "locked by the takeover Drill");
    REFUSAL("root PUT /locks {'screens':['patio']}", "locked by the takeover Drill");
    ALL_SHOW("pc pc pc pc");
    ck_assert_int_eq(settings_of("tv-2")->volume, 100);
    must(END("root"));
    CALL("marc POST /undo {}", "tv-2>sat saved");
}
END_TEST

START_TEST(only_accounts_with_all_rooms_start_or_end_it)
{
    open_school();
    must("root PUT /accounts/sam {'role':'staff'}");
    must("root PUT /accounts/panels {'role':'viewer'}");
    DRILL("{'screen':'tv-1','source':'pc','set':{'fallback':'news'}}");
    STATE("anna", "salvos", "name", "");
    CALL(START("anna"), "404 unknown");
    REFUSAL(START("anna@line"), "give the account anna all rooms");
    CALL(START("sam"), "403 forbidden");
    CALL(START("panels"), "403 forbidden");
    CALL(START("panels@line"), "tv-1>pc saved, tv-1 fallback=news saved");
    CALL(END("anna"), "404 unknown");
    CALL(END("sam"), "403 forbidden");
    CALL(END("root@line"), "403 forbidden");
    CALL(END("marc"), "tv-1>sat saved, tv-1 fallback=null saved");
    must("root PUT /salvos/Plain {'lines':[{'screen':'tv-2','source':'pc'}]}");
    CALL("panels@line POST /salvos/Plain/run {}", "403 forbidden");
    CALL("marc POST /salvos/Plain/run {'end':true}", "400 syntax");
}
END_TEST

START_TEST(a_panel_of_any_role_takes_a_wall_over_with_its_tiles)
{
    open_school();
    must("root PUT /accounts/panels {'role':'viewer'}");
    must("root PUT /salvos/Drill {'screens':['tv-1','tv-2'],'source':'pc','wall':'1x2'}");
    must(START("panels@line"));
    ALL_SHOW("pc# pc# sat -");
    must(END("marc"));
    ALL_SHOW("sat sat sat -");
}
END_TEST

START_TEST(only_an_admin_edits_it_and_it_stays_while_it_lasts)
{
    open_school();
    CALL("marc PUT /salvos/Mine {'takeover':true,'lines':[" WHOLE_SITE "]}", "403 forbidden");
    CALL("marc PUT /salvos/Drill {'takeover':false}", "403 forbidden");
    CALL("marc PUT /salvos/Drill {'record':['*']}", "403 forbidden");
    CALL("marc DELETE /salvos/Drill", "403 forbidden");
    CALL("marc PUT /salvos/Drill {'place':1,'expect':{}}", "ok");
    CALL("root PUT /salvos/Drill {'by_room':true}", "400 syntax");
    must(START("marc"));
    CALL("root PUT /salvos/Drill {'takeover':false}", "409 in-use");
    CALL("root PUT /salvos/Drill {'name':'Other'}", "409 in-use");
    CALL("root DELETE /salvos/Drill", "409 in-use");
    DRILL("{'screen':'tv-1','source':'news'}");
    must(END("marc"));
    ALL_SHOW("sat sat sat -");
    CALL("root DELETE /salvos/Drill", "ok");
}
END_TEST

START_TEST(no_schedule_runs_it)
{
    open_school();
    REFUSAL("root PUT /schedules/x {'salvo':'Drill','times':['01:00']," DAILY "}", "is a takeover");
    schedule_bell();
    must("root PUT /salvos/Bell {'takeover':true}");
    MENTIONS(json_string_value(SCHEDULE("bell", "problem")), "is a takeover");
    trace_reach("2027-01-16T01:00Z");
    RAN("bell!");
    ALL_SHOW("sat sat sat -");
}
END_TEST

START_TEST(a_repeat_changes_nothing_and_another_is_refused)
{
    open_school();
    must("root PUT /salvos/Fire {'takeover':true,'lines':[{'screen':'*','source':'news'}]}");
    CALL(END("marc"), "ok");
    must("marc POST /salvos/Drill/run {'dry':true}");
    STATE("root", "salvos", "holds", "false false");
    must(START("marc"));
    trace_sent();
    CALL(START("marc@line"), "ok");
    CALL("marc POST /salvos/Fire/run {'end':true}", "ok");
    CALL("marc POST /salvos/Fire/run {}", "409 locked");
    REFUSAL("marc POST /salvos/Fire/run {}", "the takeover Drill is running");
    must("marc POST /salvos/Drill/run {'end':true,'dry':true}");
    SENT("");
    STATE("root", "salvos", "holds", "true false");
    must(END("marc"));
    CALL(END("root"), "ok");
    ALL_SHOW("sat sat sat -");
}
END_TEST

START_TEST(a_run_waits_for_its_end_and_then_for_the_former_lock)
{
    open_school();
    schedule_bell();
    must(START("marc"));
    trace_reach("2027-01-16T01:00Z");
    ALL_SHOW("pc pc pc pc");
    trace_restart();
    must(END("marc"));
    ALL_SHOW("sat news news -");
    ck_assert(settings_of("tv-1")->volume == 20 && settings_of("tv-2")->volume == 5);
    must("anna DELETE /locks/tv-1");
    ALL_SHOW("news news news -");
    ck_assert_int_eq(settings_of("tv-1")->volume, 5);
    ck_assert_str_eq(LAST("bell", "result"), "ok");
}
END_TEST

START_TEST(it_ends_by_itself_after_12_hours)
{
    for (int is_down = 0; is_down < 2; is_down++) {
        open_school();
        schedule_bell();
        must(START("marc"));
        trace_reach("2027-01-16T01:00Z");
        trace_reach("2027-01-16T12:29Z");
        ALL_SHOW("pc pc pc pc");
        ck_assert_str_eq(settings_of("tv-1")->message.text, "Hide");
        if (is_down) {
            bar_control(false);
        }
        trace_reach("2027-01-16T12:31Z");
        if (is_down) {
            trace_restart();
        }
        ALL_SHOW("sat news news -");
        ck_assert(settings_of("tv-1")->volume == 20 && settings_of("tv-2")->volume == 5);
        STATE("root", "locks", "reason", "exam");
    }
}
END_TEST

START_TEST(setting_the_clock_does_not_end_it)
{
    open_school();
    must(START("marc"));
    bar_step_clock(13 * 3600);
    bar_pass(YK_SECOND);
    STATE("root", "salvos", "holds", "true");
}
END_TEST

START_TEST(it_survives_a_power_cut_just_after_its_start)
{
    open_school();
    must(START("marc"));
    bar_pass(bar.disk_time + YK_MS);
    trace_restart();
    CALL(SWITCH("root", "tv-2", "news"), "tv-2>news locked");
    must(END("marc"));
    ALL_SHOW("sat sat sat -");
    ck_assert_int_eq(settings_of("tv-2")->volume, 20);
}
END_TEST

START_TEST(a_bypass_stays_and_the_rest_of_its_wall_goes_back)
{
    open_school();
    must("marc POST /switch {'screens':['tv-2','tv-10'],'source':'sat','wall':'1x2'}");
    must(START("marc"));
    ALL_SHOW("pc pc pc pc");
    must(END("marc"));
    ALL_SHOW("sat sat# sat# -");
    must(START("marc"));
    bar_pair("tv-2", "news");
    bar_set("tv-10", YK_SETTING_VOLUME, "7");
    pass(YK_SECOND);
    ck_assert(yk_flag_of(NEWEST_ROW("root"), "past_lock"));
    must(END("marc"));
    ALL_SHOW("sat news sat# -");
    ck_assert(settings_of("tv-2")->volume == 20 && settings_of("tv-10")->volume == 7);
}
END_TEST

START_TEST(a_follower_is_held_and_has_its_own_way_back)
{
    for (int was_same = 0; was_same < 2; was_same++) {
        open_school();
        must("root PUT /screens/patio {'follows':'tv-2'}");
        must(was_same ? SWITCH("marc", "patio", "pc") : SWITCH("marc", "patio", "news"));
        must("marc PUT /locks {'screens':['patio']}");
        DRILL("{'screen':'tv-2','source':'pc'}");
        must(START("root"));
        ALL_SHOW("sat pc sat pc");
        CALL(SWITCH("marc", "patio", "sat"), "patio>sat locked");
        must(END("root"));
        must("marc DELETE /locks/patio");
        ALL_SHOW(was_same ? "sat sat sat pc" : "sat sat sat news");
    }
}
END_TEST

START_TEST(a_held_follower_catches_up_afterwards)
{
    open_school();
    must("root PUT /screens/patio {'follows':'tv-2'}");
    DRILL("{'screen':'patio','source':'pc'}");
    must(START("root"));
    must(SWITCH("marc", "tv-2", "news"));
    trace_switch_off("news");
    must("root PUT /sources/sat {'replaces':'news'}");
    ALL_SHOW("sat sat sat pc");
    must(END("root"));
    ALL_SHOW("sat sat sat sat");
}
END_TEST

/* Anna presents news on tv-2. */
static void take_a_talk_over(void)
{
    const struct yk_laptop_report laptop = {.kind = YK_LAPTOP_CONNECTED,
                                            .source = yk_id_from("news")};

    open_school();
    bar_step(
        (struct yk_control_input){.kind = YK_CONTROL_LAPTOP_REPORT, .as.laptop_report = &laptop});

    json_int_t number =
        yk_integer_of(must("anna POST /sources/news/presentation {}"), "presentation");

    yk_presentation_find(bar.control, number)->ends_at = YK_TIME_NEVER;
    must(SWITCH("anna", "tv-2", "news"));
    must(START("marc"));
}

START_TEST(the_source_before_a_talk_may_be_removed_meanwhile)
{
    take_a_talk_over();
    must("anna DELETE /sources/news/presentation");
    trace_switch_off("sat");
    must("root PUT /sources/sat {'number':null}");
    must(END("marc"));
    ALL_SHOW("- - - -");
}
END_TEST

START_TEST(a_talk_goes_on_afterwards_or_is_over)
{
    for (int stops = 0; stops < 2; stops++) {
        take_a_talk_over();
        if (stops) {
            must("anna DELETE /sources/news/presentation");
        }
        ALL_SHOW("pc pc pc pc");
        trace_sent();
        must(END("marc"));
        MENTIONS(trace_sent(), stops ? "tv-2>sat" : "tv-2>news");
        ALL_SHOW(stops ? "sat sat sat -" : "sat news sat -");
        must("anna DELETE /sources/news/presentation");
        ALL_SHOW("sat sat sat -");
    }
}
END_TEST

START_TEST(a_screen_that_is_off_gets_what_is_due_when_it_returns)
{
    open_school();
    trace_switch_off("tv-2");
    trace_switch_off("tv-10");
    must(START("marc"));
    bar_power("tv-2", true);
    ALL_SHOW("pc pc sat pc");
    ck_assert_str_eq(settings_of("tv-2")->message.text, "Hide");
    trace_switch_off("tv-1");
    must(END("marc"));
    power_tvs(true);
    ALL_SHOW("sat sat sat -");
    ck_assert(settings_of("tv-1")->volume == 20 && settings_of("tv-10")->volume == 20);
    ck_assert_str_eq(settings_of("tv-10")->message.text, "");
}
END_TEST

START_TEST(a_replaced_screen_stays_held_and_gets_its_way_back)
{
    for (int is_spare_held = 0; is_spare_held < 2; is_spare_held++) {
        open_school();
        if (!is_spare_held) {
            DRILL("{'screen':'tv-1','source':'pc','set':{'volume':100}}");
        }
        must(START("marc"));
        must(SWITCH("marc", "patio", "news"));
        trace_switch_off("tv-1");
        must("root PUT /screens/patio {'replaces':'tv-1'}");
        pass(SETTLED);
        SHOWS("patio", "pc");
        CALL(SWITCH("anna", "patio", "news"), "patio>news locked");
        must(END("marc"));
        pass(SETTLED);
        SHOWS("patio", "sat");
        ck_assert_int_eq(settings_of("patio")->volume, 20);
        STATE("root", "locks", "screen", "patio");
    }
}
END_TEST

START_TEST(no_screen_stays_on_it_because_of_its_former_source)
{
    static const struct {
        const char *edit, *shown;
    } cases[] = {{"root PUT /sources/news {'replaces':'sat'}", "news news news -"},
                 {"root PUT /sources/sat {'number':null}", "- - - -"},
                 {"root PUT /rooms/Deck {'sources':['sat']}", "sat sat sat -"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        open_school();
        must(START("marc"));
        trace_switch_off("sat");
        must(cases[i].edit);
        must(END("marc"));
        ALL_SHOW(cases[i].shown);
    }
}
END_TEST

START_TEST(a_usb_port_keeps_its_lock_and_is_not_held)
{
    open_school();
    must(SWITCH("marc", "seat", "keys"));
    must("root PUT /screens/seat {'follows':'tv-2'}");
    must("marc PUT /locks {'screens':['seat']}");
    must(START("marc"));
    pass(SETTLED);
    SHOWS("seat", "keys");
    must(END("marc"));
    DRILL(WHOLE_SITE ",{'screen':'seat','source':null}");
    must(START("marc"));
    pass(SETTLED);
    SHOWS("seat", "keys");
    must("marc DELETE /locks/seat");
    must(END("marc"));
    must(START("marc"));
    SHOWS("seat", "");
    STATE("root", "locks", "screen", "patio tv-1 tv-2 tv-10");
    must(END("marc"));
    SHOWS("seat", "keys");
}
END_TEST

START_TEST(its_channel_passes_only_the_locks_of_its_own_screens)
{
    open_school();
    bar_add_tuner("sat");
    pass(SETTLED);
    must("root PUT /salvos/Drill "
         "{'lines':[{'screen':'tv-2','source':'sat'}],'channels':{'sat':'7'}}");
    CALL(START("marc"), "tv-2>sat saved, sat tv_channel=7 locked");
    must(END("marc"));
    DRILL("{'screen':'room:Bar','source':'sat'}");
    must(START("marc"));
    pass(SETTLED);
    ck_assert_str_eq(bar_node("sat")->traits.tuned.channel.text, "7");
    must(END("marc"));
    pass(SETTLED);
    ck_assert_str_eq(bar_node("sat")->traits.tuned.channel.text, "1");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {it_passes_locks_and_its_end_restores_sources_settings_and_locks,
                                  nobody_switches_unlocks_or_undoes_a_held_screen,
                                  only_accounts_with_all_rooms_start_or_end_it,
                                  a_panel_of_any_role_takes_a_wall_over_with_its_tiles,
                                  only_an_admin_edits_it_and_it_stays_while_it_lasts,
                                  no_schedule_runs_it,
                                  a_repeat_changes_nothing_and_another_is_refused,
                                  a_run_waits_for_its_end_and_then_for_the_former_lock,
                                  it_ends_by_itself_after_12_hours,
                                  setting_the_clock_does_not_end_it,
                                  it_survives_a_power_cut_just_after_its_start,
                                  a_bypass_stays_and_the_rest_of_its_wall_goes_back,
                                  a_follower_is_held_and_has_its_own_way_back,
                                  a_held_follower_catches_up_afterwards,
                                  the_source_before_a_talk_may_be_removed_meanwhile,
                                  a_talk_goes_on_afterwards_or_is_over,
                                  a_screen_that_is_off_gets_what_is_due_when_it_returns,
                                  a_replaced_screen_stays_held_and_gets_its_way_back,
                                  no_screen_stays_on_it_because_of_its_former_source,
                                  a_usb_port_keeps_its_lock_and_is_not_held,
                                  its_channel_passes_only_the_locks_of_its_own_screens,
                                  nullptr};

    return suite_main("control takeovers", tests);
}
