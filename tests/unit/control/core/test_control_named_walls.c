/* Named video walls: their records, names and states, and the walls that have no name. */
#include "unit/schedule_trace.h"

#define BOTH(source) "tv-2>" source " saved, tv-1>" source " saved"
#define UNNAMED(screens, source) \
    "marc POST /switch {'screens':[" screens "],'source':'" source "','wall':'1x2'}"
#define SPLIT "anna POST /switch {'screens':['Main'],'split':true}"
#define WALLS(who, wanted) ck_assert_str_eq(describe_walls(who), wanted)
#define TILES(wanted) ck_assert_str_eq(saved_columns(), wanted)
#define PRESET(member, wanted) \
    ck_assert_str_eq(trace_members(trace_get("root GET /salvos/Match", "lines"), member), wanted)
#define REFUSED(call, wanted, part)                       \
    do {                                                  \
        json_t *refusal = bar_wait(bar_call("%s", call)); \
                                                          \
        ck_assert_str_eq(trace_answer(refusal), wanted);  \
        MENTIONS(yk_text_of(refusal, "text"), part);      \
    } while (0)

/* "ID SCREEN... STATE SOURCE MISSING...", for each wall that the account sees. */
static const char *describe_walls(const char *who)
{
    static char text[512];
    json_t *walls = json_object_get(bar_wait(bar_call("%s GET /state", who)), "walls"), *wall;
    size_t i;

    text[0] = 0;
    json_array_foreach (walls, i, wall) {
        const char *shows = yk_text_of(wall, "shows");

        yk_append(text, sizeof text, "; ", "%s %s %s %s", yk_text_of(wall, "id"),
                  trace_members(json_object_get(wall, "screens"), NULL), yk_text_of(wall, "state"),
                  shows != NULL ? shows : "-");
        if (trace_members(json_object_get(wall, "missing"), NULL)[0] != 0) {
            yk_append(text, sizeof text, " ", "%s", trace);
        }
    }
    return text;
}

/* The column that each of tv-1, tv-2, tv-10 and patio has saved. */
static const char *saved_columns(void)
{
    static const char *const screens[] = {"tv-1", "tv-2", "tv-10", "patio"};
    static char text[5];

    bar_pass(YK_SECOND);
    for (size_t i = 0; i < 4; i++) {
        const struct bar_node *node = bar_node(screens[i]);

        text[i] = "-1234"[yk_settings_tile(&node->settings, &node->disk.pairing.version).column];
    }
    return text;
}

/* tv-2 is on the left, so that the wall's order is not that of the names. */
static void open_with_wall(void)
{
    trace_open();
    CALL("anna PUT /walls/Main {'layout':'1x2','screens':['TV 2','tv-1']}", "ok");
}

START_TEST(a_wall_is_switched_by_name_until_it_is_split)
{
    open_with_wall();
    WALLS("anna", "Main tv-2 tv-1 joined -");
    CALL(SWITCH("anna", "main", "sat"), BOTH("sat"));
    CALL(SWITCH("anna", "wall:Main", "news"), BOTH("news"));
    TILES("21--");
    WALLS("anna", "Main tv-2 tv-1 joined news");
    CALL(SPLIT, BOTH("news"));
    TILES("----");
    WALLS("anna", "Main tv-2 tv-1 split -");
    REFUSED(SPLIT, "409 wall", "nothing to split");
    CALL("anna POST /undo", BOTH("news"));
    CALL("anna POST /switch {'screens':['Main'],'previous':true}", BOTH("sat"));
    TILES("21--");
    CALL("anna POST /switch {'screens':['tv-*','Main'],'source':'sat'}",
         BOTH("sat") ", tv-10>sat saved");
    TILES("21--");
    CALL("anna POST /switch {'screens':['Main'],'source':null}", BOTH(""));
    WALLS("anna", "Main tv-2 tv-1 joined -");
    CALL("anna POST /switch {'screens':['Main'],'split':true,'source':'pc'}", BOTH("pc"));
    CALL("anna POST /switch {'lines':[{'screen':'Main','source':'sat','tile':null}]}", BOTH("sat"));
    TILES("----");
    bar_control(true);
    WALLS("anna", "Main tv-2 tv-1 split -");
}
END_TEST

START_TEST(a_screen_that_is_switched_by_id_leaves_a_gap)
{
    open_with_wall();
    CALL(SWITCH("anna", "Main", "sat"), BOTH("sat"));
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    TILES("-1--");
    WALLS("anna", "Main tv-2 tv-1 incomplete sat 1");
    STATE("anna", "walls", "affected", "[\"tv-2\"]");
    CALL("anna POST /switch {'screens':['tv-2'],'set':{'power':'off'}}", "tv-2 power=off saved");
    bar_pass(YK_SECOND);
    STATE("anna", "walls", "affected", "[]");
    CALL(SWITCH("anna", "Main", "sat"), BOTH("sat"));
    WALLS("anna", "Main tv-2 tv-1 joined sat");
}
END_TEST

START_TEST(a_lock_stops_the_wall_but_a_dead_screen_does_not)
{
    open_with_wall();
    CALL(SWITCH("anna", "Main", "sat"), BOTH("sat"));
    CALL("marc PUT /locks {'screens':['Main']}", "ok");
    STATE("anna", "locks", "screen", "tv-1 tv-2");
    CALL("marc DELETE /locks/tv-2", "ok");
    CALL(SWITCH("anna", "Main", "news"), "tv-2>news wall, tv-1>news locked");
    CALL(SPLIT, "409 locked, tv-1>sat locked");
    CALL("anna POST /switch {'screens':['Main'],'source':null,'partial':true}",
         "tv-2> wall, tv-1> locked");
    CALL("marc DELETE /locks/Main", "ok");
    trace_switch_off("tv-1");
    CALL(SWITCH("anna", "Main", "news"), "tv-2>news saved, tv-1>news waiting");
    WALLS("anna", "Main tv-2 tv-1 joined news");
    CALL("root PUT /screens/tv-1 {'number':null}", "ok");
    CALL(SWITCH("anna", "Main", "pc"), "tv-2>pc saved");
    WALLS("anna", "Main tv-2 - incomplete pc 1");
}
END_TEST

START_TEST(a_replacement_takes_the_place_in_the_wall)
{
    open_with_wall();
    CALL("root PUT /rooms/Bar {'screens':['tv-?']}", "ok");
    CALL(SWITCH("anna", "Main", "news"), BOTH("news"));
    CALL(SWITCH("anna", "Main", "sat"), BOTH("sat"));
    trace_switch_off("tv-1");
    CALL("root PUT /screens/patio {'replaces':'tv-1'}", "ok");
    CALL("anna POST /undo", "tv-2>news wall, tv-1>news unknown");
    WALLS("anna", "Main tv-2 patio joined sat");
    trace_switch_off("patio");
    CALL("root PUT /screens/tv-2 {'replaces':'patio'}", "ok");
    WALLS("anna", "Main - tv-2 incomplete sat 0");
}
END_TEST

START_TEST(names_and_screens_are_not_shared)
{
    open_with_wall();
#define SECOND(name) "marc PUT /walls/" name " {'layout':'1x2','screens':['tv-10','patio']}"
    REFUSED(SECOND("tv%201"), "400 twice", "in use by screen TV 1 (tv-1)");
    REFUSED(SECOND("TV-2"), "400 twice", "in use by screen TV 2 (tv-2)");
    REFUSED(SECOND("tv-*"), "400 syntax", "cannot contain");
    REFUSED(SECOND("room:Bar"), "400 syntax", "cannot contain");
    REFUSED(SECOND("Wall:Main"), "400 syntax", "cannot contain");
    REFUSED(SECOND("%20wall:Main"), "400 syntax", "cannot contain");
    REFUSED(SECOND("12"), "400 syntax", "a number selects a screen");
    REFUSED("anna PUT /walls/Main {'name':'patio'}", "400 twice", "already in use; choose");
    REFUSED("root PUT /screens/patio {'name':'MAIN'}", "400 twice", "by the video wall Main");
    CALL("root PUT /sources/sat {'name':'Main'}", "ok");
    REFUSED("marc PUT /walls/B {'layout':'1x2','screens':['tv-1','patio']}", "409 wall",
            "TV 1 is already part of the video wall Main");
    REFUSED("marc PUT /walls/B {'layout':'1x2','screens':['seat','patio']}", "409 wall", "USB");
    REFUSED("marc PUT /walls/B {'screens':['patio']}", "400 syntax", "requires \"layout\"");
    REFUSED("marc PUT /walls/Main {'layout':'2x2'}", "400 syntax", "needs 4 different screens");
    REFUSED("marc PUT /walls/Main {'layout':'1x1'}", "400 syntax", "layout: invalid value");
    REFUSED("marc PUT /walls/B {'name':'C'}", "404 unknown", "unknown wall");
    REFUSED(SWITCH("anna", "Mian", "sat"), "404 unknown", "did you mean Main?");
    REFUSED("root PUT /screens/patio {'follows':'Main'}", "404 unknown", "Main is a video wall");
    REFUSED("anna POST /switch {'lines':[{'screen':'Main','source':'sat','tile':[1,2,1,1]}]}",
            "400 syntax", "or a wall");
    REFUSED("anna POST /switch {'screens':['Main'],'split':true,'previous':true}", "400 syntax",
            "split");
    bar_set("patio", YK_SETTING_NAME, "Main"); /* past control */
    bar_pass(3 * YK_SECOND);
    REFUSED(SWITCH("marc", "Main", "news"), "404 unknown", "matches patio and wall:Main; use");
    CALL(SWITCH("marc", "patio", "news"), "patio>news saved");
    CALL("root PUT /screens/patio {'name':'wall:Main'}", "ok");
    CALL(SWITCH("marc", "wall:Main", "news"), BOTH("news"));
    CALL(SWITCH("marc", "Wall:main", "sat"), BOTH("sat"));
}
END_TEST

START_TEST(a_wall_takes_over_no_room_and_no_line_of_a_preset)
{
    open_with_wall();
    CALL("root PUT /salvos/Match {'lines':[{'screen':'patio','source':'sat','set':{'mute':true}}]}",
         "ok");
    trace_switch_off("patio");
    CALL("root PUT /screens/patio {'number':null}", "ok");
    CALL("root PUT /walls/Main {'name':'Patio'}", "ok");
    REFUSED("root POST /salvos/Match/run", "404 unknown", "patio: no such screen");
    CALL("root POST /salvos/Match/run {'partial':true}", "patio>sat unknown");
    CALL("root PUT /walls/Patio {'name':'Bar'}", "ok");
    CALL(SWITCH("anna", "Bar", "sat"), BOTH("sat"));
    CALL(SWITCH("anna", "room:Bar", "pc"), "tv-1>pc saved, tv-2>pc saved, tv-10>pc saved");
}
END_TEST

START_TEST(a_wall_with_a_screen_of_another_room_is_hidden)
{
    trace_open();
    CALL("marc PUT /walls/Main {'layout':'1x2','screens':['tv-1','patio']}", "ok");
    CALL(SWITCH("marc", "Main", "sat"), "tv-1>sat saved, patio>sat saved");
    WALLS("anna", "");
    REFUSED(SWITCH("anna", "Main", "sat"), "404 unknown", "no such screen; check");
    CALL("anna GET /walls/Main", "404 unknown");
    CALL("anna DELETE /walls/Main", "404 unknown");
    CALL("anna PUT /walls/Main {'screens':['tv-?']}", "403 forbidden");
    REFUSED("anna PUT /walls/Own {'layout':'1x2','screens':['tv-?']}", "409 wall",
            "part of another video wall");
    CALL("root PUT /accounts/marc {'role':'staff'}", "ok");
    CALL("marc DELETE /walls/Main", "403 forbidden");
}
END_TEST

START_TEST(presets_store_the_tiles_and_follow_the_wall)
{
    open_with_wall();
    CALL("anna PUT /salvos/Match {'lines':[{'screen':'Main','source':'sat','set':{'mute':true}},"
         "{'screen':'tv-10','source':'news'}]}",
         "ok");
    PRESET("tile", "[1,2,1,1] [1,2,1,2] -");
    CALL("anna PUT /walls/Main {'name':'Big','layout':'2x1','screens':['tv-1','tv-10']}", "ok");
    PRESET("screen", "tv-1 tv-10 tv-2 tv-1 tv-10");
    PRESET("tile", "[2,1,1,1] [2,1,2,1] - - -");
    PRESET("source", "sat sat - - -");
    PRESET("set", "- - {\"mute\":true} {\"mute\":true} {\"mute\":true}");
    bar_wait(bar_call("anna POST /salvos/Match/run"));
    WALLS("anna", "Big tv-1 tv-10 joined sat");
    ck_assert_str_eq(trace_members(trace_get("anna GET /log {'screen':'Big'}", "screens"), NULL),
                     "tv-1 tv-10");
    CALL("anna DELETE /walls/Big", "ok");
    WALLS("anna", "wall:tv-1 tv-1 tv-10 joined sat");
    PRESET("tile", "[2,1,1,1] [2,1,2,1] - - -");
}
END_TEST

START_TEST(a_new_screen_gets_what_a_preset_gives_to_the_whole_wall)
{
    open_with_wall();
    CALL("anna PUT /salvos/Match {'lines':[{'screen':'Main','source':null,'set':{'power':'off',"
         "'mute':true}},{'screen':'tv-2','set':{'volume':5}},{'screen':'tv-10','set':{'mute':false}"
         "}]}",
         "ok");
    CALL("anna PUT /salvos/One {'lines':[{'screen':'tv-2','source':'sat'}]}", "ok");
    CALL("anna PUT /walls/Main {'screens':['tv-2','tv-10']}", "ok");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"),
                     "updated wall Main: screens, 1 preset");
    PRESET("screen", "tv-2 tv-1 tv-2 tv-10 tv-10");

    const json_t *added = json_array_get(trace_get("root GET /salvos/Match", "lines"), 4);

    ck_assert(json_is_null(json_object_get(added, "source")));
    ck_assert_uint_eq(json_object_size(json_object_get(added, "set")), 1);
    ck_assert_str_eq(yk_text_of(json_object_get(added, "set"), "power"), "off");
}
END_TEST

START_TEST(a_room_only_rearranges_a_wall_that_is_in_a_preset_of_the_site)
{
    open_with_wall();
    CALL("root PUT /salvos/Match {'lines':[{'screen':'Main','source':'sat'},"
         "{'screen':'tv-10','source':'news'},{'screen':'patio','source':'news'}]}",
         "ok");
    REFUSED("anna PUT /walls/Main {'screens':['tv-2','tv-10']}", "403 forbidden",
            "Main is in a preset that anna cannot edit");
    WALLS("anna", "Main tv-2 tv-1 joined -");
    PRESET("screen", "tv-2 tv-1 tv-10 patio");
    CALL("anna PUT /walls/Main {'screens':['tv-1','tv-2']}", "ok");
    PRESET("screen", "tv-1 tv-2 tv-10 patio");
}
END_TEST

START_TEST(the_halves_of_two_shared_walls_are_no_part_of_a_room)
{
    trace_open();
    CALL("root PUT /rooms/Bar {'screens':['tv-?']}", "ok");
    CALL("root PUT /walls/A {'layout':'1x2','screens':['tv-1','patio']}", "ok");
    CALL("root PUT /walls/B {'layout':'1x2','screens':['tv-10','tv-2']}", "ok");
    CALL("root PUT /salvos/Match {'by_room':true,'lines':[{'screen':'A','source':'sat'},"
         "{'screen':'B','source':'sat'}]}",
         "ok");
    CALL("anna POST /salvos/Match/run", "404 unknown");
}
END_TEST

START_TEST(walls_without_a_name_are_told_apart)
{
    trace_open();
    CALL(UNNAMED("'tv-10','tv-1'", "sat"), "tv-10>sat saved, tv-1>sat saved");
    CALL(UNNAMED("'tv-2','patio'", "sat"), "tv-2>sat saved, patio>sat saved");
    WALLS("marc", "wall:tv-2 tv-2 patio joined sat; wall:tv-10 tv-10 tv-1 joined sat");
    CALL(SWITCH("marc", "tv-10", "news"), "tv-10>news saved");
    WALLS("marc", "wall:tv-2 tv-2 patio joined sat; wall:tv-10 tv-10 tv-1 incomplete sat 0");
    CALL(SWITCH("anna", "wall:tv-10", "pc"), "tv-10>pc saved, tv-1>pc saved");
    CALL("anna PUT /walls/Main {'layout':'1x2','screens':['wall:tv-10']}", "ok");
    WALLS("anna", "Main tv-10 tv-1 joined pc");
    CALL(UNNAMED("'tv-10','tv-2'", "news"), "tv-10>news saved, tv-2>news saved");
    WALLS("marc", "Main tv-10 tv-1 incomplete pc 0; wall:patio - patio incomplete sat 0; "
                  "wall:tv-10 tv-10 tv-2 joined news");
    STATE("marc", "walls", "overlaps", "false false true");
}
END_TEST

START_TEST(a_switch_is_one_event_without_an_incomplete_state)
{
    json_t *walls = json_array(), *event;
    size_t i;

    open_with_wall();
    bar.watches = true;
    bar_wait(bar_call("anna GET /state"));
    bar.watches = false;
    json_array_clear(bar.events);
    CALL(SWITCH("anna", "Main", "sat"), BOTH("sat"));
    CALL(SWITCH("anna", "Main", "news"), BOTH("news"));
    bar_pair("tv-1", "pc");
    bar_pass(YK_SECOND);
    json_array_foreach (bar.events, i, event) {
        json_array_append(walls, json_object_get(json_array_get(event, 1), "wall"));
    }
    ck_assert_str_eq(trace_members(walls, "state"), "joined joined incomplete");
    ck_assert_str_eq(trace_members(walls, "shows"), "sat news news");
    json_decref(walls);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_wall_is_switched_by_name_until_it_is_split,
                                  a_screen_that_is_switched_by_id_leaves_a_gap,
                                  a_lock_stops_the_wall_but_a_dead_screen_does_not,
                                  a_replacement_takes_the_place_in_the_wall,
                                  names_and_screens_are_not_shared,
                                  a_wall_takes_over_no_room_and_no_line_of_a_preset,
                                  a_wall_with_a_screen_of_another_room_is_hidden,
                                  presets_store_the_tiles_and_follow_the_wall,
                                  a_new_screen_gets_what_a_preset_gives_to_the_whole_wall,
                                  a_room_only_rearranges_a_wall_that_is_in_a_preset_of_the_site,
                                  the_halves_of_two_shared_walls_are_no_part_of_a_room,
                                  walls_without_a_name_are_told_apart,
                                  a_switch_is_one_event_without_an_incomplete_state,
                                  NULL};

    return suite_main("control named walls", tests);
}
