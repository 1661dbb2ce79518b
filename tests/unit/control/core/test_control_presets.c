/* Presets that each room runs for itself, and which preset is active. */
#include "unit/schedule_trace.h"

#define ACTIVE(who, wanted)                     \
    do {                                        \
        bar_pass(YK_SECOND);                    \
        STATE(who, "salvos", "active", wanted); \
    } while (0)
#define PART(who, preset, wanted) \
    ck_assert_str_eq(text_of(trace_get(who " GET /salvos/" preset, "lines")), wanted)
#define PRESET(name, lines) CALL("root PUT /salvos/" name " {'lines':[" lines "]}", "ok")
#define BY_ROOM(name, lines) \
    CALL("root PUT /salvos/" name " {'by_room':true,'lines':[" lines "]}", "ok")
#define RUN(who, preset) DO(who " POST /salvos/" preset "/run {'partial':true}")
#define SET(screen, values) DO("root POST /switch {'screens':['" screen "'],'set':{" values "}}")
#define DO(call) ck_assert_int_eq(json_integer_value(trace_get(call, "status")), 200)
#define TILE(screen, column) "{'screen':'" screen "','source':'news','tile':[1,2,1," #column "]}"

/* As JSON with ' for ". */
static const char *text_of(const json_t *value)
{
    static char text[16384];
    size_t size = json_dumpb(value, text, sizeof text, JSON_COMPACT);

    ck_assert_uint_lt(size, sizeof text);
    text[size] = 0;
    for (char *quote = text; (quote = strchr(quote, '"')) != NULL;) {
        *quote = '\'';
    }
    return text;
}

static void check_discreet(const json_t *value)
{
    static const char *const secrets[] = {"tv-",  "TV ",  "Bar",    ":'sat'", "sat is",
                                          "seat", "anna", "inside", "of 4"};
    const char *text = text_of(value);

    for (size_t i = 0; i < sizeof secrets / sizeof *secrets; i++) {
        ck_assert_msg(strstr(text, secrets[i]) == NULL, "%s is in %s", secrets[i], text);
    }
}

/* Makes the call, whose answer must say nothing about the Bar. */
static void ask(const char *call, const char *wanted)
{
    const json_t *answer = bar_wait(bar_call("%s", call));

    ck_assert_str_eq(trace_answer(answer), wanted);
    check_discreet(answer);
}

/* The Bar has the three TVs and the source sat. Tom, Olga and Ada have the Deck, with patio. */
static void open_two_rooms(void)
{
    trace_open();
    CALL("root PUT /rooms/Bar {'sources':['sat']}", "ok");
    CALL("root PUT /rooms/Deck {'screens':['patio']}", "ok");
    CALL("root PUT /accounts/tom {'role':'staff','rooms':['Deck']}", "ok");
    CALL("root PUT /accounts/olga {'role':'operator','rooms':['Deck']}", "ok");
    CALL("root PUT /accounts/ada {'role':'admin','rooms':['Deck']}", "ok");
    PRESET("Open", "{'screen':'room:Bar','source':'sat'},{'screen':'tv-1*','set':{'mute':true}},"
                   "{'screen':'[pt]*','set':{'volume':30}},{'screen':'patio','source':'news'}");
}

static void open_by_room(void)
{
    open_two_rooms();
    CALL("root PUT /salvos/Open {'by_room':true}", "ok");
}

START_TEST(only_an_admin_of_all_rooms_lets_rooms_run_a_preset)
{
    open_two_rooms();
    STATE("tom", "salvos", "name", "");
    CALL("tom POST /salvos/Open/run", "404 unknown");
    CALL("marc PUT /salvos/Open {'by_room':true}", "403 forbidden");
    CALL("ada PUT /salvos/Own {'by_room':true,'lines':[{'screen':'patio','source':'news'}]}",
         "403 forbidden");
    CALL("root PUT /salvos/Open {'by_room':true}", "ok");
    MENTIONS(yk_text_of(NEWEST_ROW("root"), "summary"), "preset Open: rooms can run their part");
    CALL("marc PUT /salvos/Open {'by_room':false}", "403 forbidden");
    CALL("marc PUT /salvos/Open {'by_room':true,'name':'Day'}", "ok");
    CALL("marc PUT /salvos/Day {'record':['*']}", "ok");
    bar_control(false);
    trace_restart();
    STATE("tom", "salvos", "by_room", "true");
    CALL("root PUT /salvos/Day {'by_room':false}", "ok");
    STATE("tom", "salvos", "name", "");
    STATE("root", "salvos", "by_room", "false");
}
END_TEST

START_TEST(a_room_runs_its_part_and_learns_nothing_of_the_rest)
{
    open_by_room();
    CALL("root PUT /screens/seat {'follows':'patio'}", "ok");
    CALL("marc PUT /locks {'screens':['tv-2']}", "ok");
    bar.watches = true;
    ask("tom GET /state", "ok");
    bar.watches = false;
    PART("tom", "Open", "[{'screen':'patio','source':'news','set':{'volume':30}}]");
    ask("tom POST /salvos/Open/run {'dry':true}", "patio>news saved, patio volume=30 saved");
    trace_sent();
    ask("tom POST /salvos/Open/run", "patio>news saved, patio volume=30 saved");
    SENT("patio>news seat>");
    ask("tom POST /undo", "patio> saved, patio volume=null saved");

    json_int_t request = json_integer_value(trace_get("tom POST /salvos/Open/run", "request"));

    bar_pass(YK_SECOND);
    ANSWER(bar_call("tom POST /undo {'request':%lld}", (long long)request),
           "patio> saved, patio volume=null saved");
    RUN("root", "Open");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("tom"), "salvo"), "Open");
    ask("tom GET /log", "ok");
    ck_assert_uint_gt(json_array_size(bar.events), 0);
    for (size_t i = 0; i < json_array_size(bar.events); i++) {
        check_discreet(json_array_get(bar.events, i));
    }
}
END_TEST

/* Returns a new object with what a dry run would do to patio; NULL: two lines are in conflict. */
static json_t *plan_for_patio(const char *who)
{
    const json_t *answer = bar_wait(bar_call("%s POST /salvos/Open/run {'dry':true}", who));
    json_t *plan = yk_text_is(yk_text_of(answer, "error"), "twice") ? NULL : json_object();
    json_t *result = NULL;
    size_t i = 0;

    json_array_foreach (json_object_get(answer, "results"), i, result) {
        json_t *set = json_object_get(result, "set");

        if (yk_text_is(yk_text_of(result, "screen"), "patio") &&
            yk_text_is(yk_text_of(result, "outcome"), "saved")) {
            json_object_update(plan, set);
            json_object_set(plan, "source", set == NULL ? json_object_get(result, "source") : NULL);
        }
    }
    if (yk_text_is(who, "tom")) {
        check_discreet(answer);
    }
    return plan;
}

/* The part is derived by other code than a whole run, and both must rank lines alike. */
START_TEST(a_part_does_to_a_screen_what_the_whole_preset_does)
{
    static const char *const words[] = {"patio", "room:Deck", "*", "pat*", "room:Bar"};
    static const char *const effects[] = {"'source':'news'", "'source':null,'set':{'volume':1}",
                                          "'source':'sat','set':{'mute':true}",
                                          "'set':{'volume':2,'fallback':'sat'}"};
    const size_t effect_count = sizeof effects / sizeof *effects;
    const size_t count = sizeof words / sizeof *words * effect_count;
    size_t compared = 0;

    open_by_room();
    for (size_t i = 0; i < count * count; i++) {
        size_t a = i / count, b = i % count;

        ANSWER(bar_call("root PUT /salvos/Open {'lines':[{'screen':'%s',%s},{'screen':'%s',%s}]}",
                        words[a / effect_count], effects[a % effect_count], words[b / effect_count],
                        effects[b % effect_count]),
               "ok");

        json_t *whole = plan_for_patio("root"), *part = plan_for_patio("tom");

        ck_assert_msg(part != NULL && (whole == NULL || json_equal(whole, part)),
                      "lines %zu and %zu: the part is %s", a, b, text_of(part));
        compared += json_object_size(whole) > 0;
        json_decref(whole);
        json_decref(part);
    }
    ck_assert_uint_gt(compared, count * count / 2);
}
END_TEST

START_TEST(a_locked_usb_port_of_another_room_is_not_named)
{
    open_two_rooms();
    bar_power("pc", false);
    *bar_node("pc") = (struct bar_node){
        .id = "port", .name = "Port", .role = YK_ROLE_CONSUMER, .kind = YK_KIND_USB};
    bar_power("port", true);
    bar_pass(3 * YK_SECOND);
    CALL("root PUT /rooms/Deck {'screens':['patio','port']}", "ok");
    CALL("root PUT /screens/seat {'follows':'patio'}", "ok");
    CALL(SWITCH("root", "seat", "keys"), "seat>keys saved");
    CALL("marc PUT /locks {'screens':['seat']}", "ok");
    BY_ROOM("Open", "{'screen':'port','source':'keys'}");
    ask("tom POST /salvos/Open/run", "409 in-use, port>keys in-use");
}
END_TEST

START_TEST(a_room_cannot_change_such_a_preset)
{
    open_by_room();

    json_t *before = trace_get("root GET /salvos/Open", "lines");

    ask("olga PUT /salvos/Open {'lines':[{'screen':'patio','source':'pc'}]}", "403 forbidden");
    ask("ada PUT /salvos/Open {'record':['*']}", "403 forbidden");
    ask("ada PUT /salvos/Open {'by_room':false}", "403 forbidden");
    ask("olga PUT /salvos/open {'name':'Mine'}", "403 forbidden");
    ask("olga DELETE /salvos/Open", "403 forbidden");
    ck_assert(json_equal(trace_get("root GET /salvos/Open", "lines"), before));

    /* Nor does a refusal tell whether the preset has other rooms' lines. */
    PRESET("Open", "{'screen':'patio','source':'pc'}");
    ask("olga DELETE /salvos/Open", "403 forbidden");
    PRESET("Open", "{'screen':'tv-1','source':'pc'}");
    ask("olga DELETE /salvos/Open", "404 unknown");
    ck_assert_ptr_nonnull(
        trace_get("olga PUT /salvos/Open {'lines':[{'screen':'patio','source':'pc'}]}", "error"));
    PART("root", "Open", "[{'screen':'tv-1','source':'pc'}]");
}
END_TEST

START_TEST(a_part_leaves_out_other_rooms_sources_and_unsupported_settings)
{
    open_two_rooms();
    BY_ROOM("Open", "{'screen':'*','source':'sat'}");
    STATE("tom", "salvos", "name", "");
    PRESET("Open", "{'screen':'*','source':'news','set':{'mute':true,'volume':5}},"
                   "{'screen':'patio','source':'sat','set':{'fallback':'sat','volume':9}}");
    PART("tom", "Open", "[{'screen':'patio','set':{'mute':true,'volume':9}}]");
    RUN("root", "Open");
    ask("tom GET /log", "ok");
    bar_node("patio")->traits.can = YK_SETTING_BIT(YK_SETTING_POWER);
    bar_describe("patio");
    bar_pass(3 * YK_SECOND);
    ask("tom POST /salvos/Open/run", "patio volume=9 unsupported");
    PRESET("Open", "{'screen':'room:Deck','previous':true},{'screen':'*','source':'keys'}");
    PART("tom", "Open", "[{'screen':'patio','previous':true}]");
}
END_TEST

START_TEST(a_part_has_a_wall_only_if_it_has_all_of_its_screens)
{
    open_two_rooms();
    BY_ROOM("Open", TILE("tv-10", 1) "," TILE("patio", 2));
    STATE("tom", "salvos", "name", "");
    PRESET("Open", TILE("tv-10", 1) "," TILE("patio", 2) ",{'screen':'*','set':{'mute':true}}");
    ask("tom POST /salvos/Open/run", "patio mute=true saved");
    CALL("marc PUT /locks {'screens':['tv-10']}", "ok");
    RUN("root", "Open");
    ask("tom GET /log", "ok");
    PRESET("Open", TILE("tv-2", 1) "," TILE("tv-1", 2) ",{'screen':'patio','source':'news'}");
    CALL("anna POST /salvos/Open/run", "tv-2>news saved, tv-1>news saved");
    ACTIVE("anna", "true");
    DO(SWITCH("anna", "tv-1", "news"));
    ACTIVE("anna", "false");
}
END_TEST

START_TEST(a_room_sees_the_times_of_the_sites_schedule_and_delays_its_own_screens)
{
    open_by_room();
    CALL("marc PUT /schedules/site {'salvo':'Open','times':['09:00']," DAILY "}", "ok");
    CALL("anna PUT /schedules/inside {'salvo':'Open','times':['11:00']," DAILY "}", "ok");
    CALL("olga PUT /schedules/outside {'salvo':'Open','times':['10:00']," DAILY "}", "ok");
    STATE("tom", "schedules", "name", "site");
    STATE("olga", "schedules", "may_edit", "true false");
    ask("olga PUT /schedules/site {'enabled':false}", "403 forbidden");
    CALL("tom POST /schedules/inside/skip", "404 unknown");
    ask("tom POST /schedules/site/delay", "patio> delayed");
    trace_sent();
    trace_reach("2027-01-15T09:00Z");
    SENT("tv-1>sat tv-2>sat tv-10>sat");
    MENTIONS(LAST("site", "text"), "of 4");
    ask("tom GET /state", "ok");
    trace_reach("2027-01-15T09:30Z");
    SENT("patio>news");
    DO(SWITCH("root", "*", "pc"));
    trace_sent();
    trace_reach("2027-01-15T10:00Z");
    SENT("patio>news");
    ck_assert_str_eq(yk_text_of(trace_get("olga GET /schedules/outside", "last"), "text"),
                     "1 of 1 screen");
    ask("olga GET /schedules", "ok");
    ask("olga GET /week", "ok");
    ask("tom GET /upcoming", "ok");
    ask("tom GET /log", "ok");
    CALL("root PUT /salvos/Open {'by_room':false}", "ok");
    MENTIONS(json_string_value(SCHEDULE("outside", "problem")),
             "not available in the rooms of its owner olga");
}
END_TEST

/* What the account's stream said last about a preset. */
static const char *streamed(const char *account)
{
    const json_t *active = NULL;

    bar_pass(YK_SECOND);
    for (size_t i = 0; i < json_array_size(bar.events); i++) {
        const json_t *item = json_array_get(bar.events, i);
        const json_t *preset = json_object_get(json_array_get(item, 1), "salvo");

        if (yk_text_is(json_string_value(json_array_get(item, 0)), account) && preset != NULL) {
            active = json_object_get(preset, "active");
        }
    }
    return active == NULL ? "nothing" : json_is_true(active) ? "active" : "inactive";
}

START_TEST(each_account_is_told_whether_its_part_is_active)
{
    open_by_room();
    bar.watches = true;
    STATE("tom", "salvos", "active", "false");
    STATE("marc", "salvos", "active", "false");
    bar.watches = false;
    RUN("tom", "Open");
    ck_assert_str_eq(streamed("tom"), "active");
    ck_assert_str_eq(streamed("marc"), "nothing");
    RUN("anna", "Open");
    ck_assert_str_eq(streamed("marc"), "active");
    bar_pair("tv-2", "pc");
    ck_assert_str_eq(streamed("marc"), "inactive");
    ck_assert_str_eq(streamed("tom"), "active");
    bar_set("patio", YK_SETTING_VOLUME, "31");
    ck_assert_str_eq(streamed("tom"), "inactive");
}
END_TEST

START_TEST(defaults_count_as_values_and_a_message_until_it_ends)
{
    trace_open();
    PRESET("a", "{'screen':'tv-1','set':{'power':'on','volume':100,'mute':false,'rotate':0,"
                "'captions':false,'fallback':null,'message':null}}");
    PRESET("b", "{'screen':'tv-1','set':{'message':{'text':'Last orders','for':60}}}");
    PRESET("c", "{'screen':'tv-1','previous':true}");
    CALL("root PUT /salvos/d {'record':['*'],'settings':true}", "ok");
    ACTIVE("root", "true false false true");
    RUN("root", "b");
    ACTIVE("root", "false true false true");
    bar_pass(60 * YK_SECOND);
    ACTIVE("root", "true false false true");
    SET("tv-1", "'fallback':'news'");
    SET("tv-2", "'power':'off'");
    ACTIVE("root", "false false false false");
}
END_TEST

START_TEST(an_offline_screen_counts_as_it_will_be_and_a_refused_power_as_on)
{
    trace_open();
    PRESET("a", "{'screen':'room:Bar','source':'news','set':{'volume':7}}");
    PRESET("b", "{'screen':'patio','set':{'power':'off'}}");
    PRESET("c", "{'screen':'patio','set':{'power':'on'}}");
    trace_switch_off("tv-2");
    bar_node("tv-10")->traits.can = YK_SETTING_BIT(YK_SETTING_POWER);
    bar_describe("tv-10");
    RUN("root", "a");
    RUN("root", "b");
    ACTIVE("root", "true true false");
    bar_node("patio")->traits.can = YK_SETTING_BIT(YK_SETTING_MUTE);
    bar_describe("patio");
    bar_pass(3 * YK_SECOND);
    ACTIVE("root", "true false false");
    yk_traits_set_device(&bar_node("patio")->traits, yk_slice_of("10.0.0.9"));
    bar_describe("patio");
    bar_pass(3 * YK_SECOND);
    ACTIVE("root", "true false true");
    CALL("root PUT /rooms/Bar {'screens':['*']}", "ok");
    ACTIVE("root", "false false true");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        only_an_admin_of_all_rooms_lets_rooms_run_a_preset,
        a_room_runs_its_part_and_learns_nothing_of_the_rest,
        a_part_does_to_a_screen_what_the_whole_preset_does,
        a_locked_usb_port_of_another_room_is_not_named,
        a_room_cannot_change_such_a_preset,
        a_part_leaves_out_other_rooms_sources_and_unsupported_settings,
        a_part_has_a_wall_only_if_it_has_all_of_its_screens,
        a_room_sees_the_times_of_the_sites_schedule_and_delays_its_own_screens,
        each_account_is_told_whether_its_part_is_active,
        defaults_count_as_values_and_a_message_until_it_ends,
        an_offline_screen_counts_as_it_will_be_and_a_refused_power_as_on,
        NULL,
    };

    return suite_main("control presets", tests);
}
