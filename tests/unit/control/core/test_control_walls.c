/* Video walls through control: tiles in switches, presets, undo and Previous. */
#include "control/core/calls/log_search.h"
#include "control/core/model/tiles.h"
#include "unit/schedule_trace.h"

#define WALL(who, source)                                            \
    who " POST /switch {'screens':['tv-1','tv-2'],'source':'" source \
        "','wall':'1x2','partial':true}"
#define LINE(screen, source, column) \
    "{'screen':'" screen "','source':'" source "','tile':[1,2,1," #column "]}"
#define PAIR_OF_LINES(source) LINE("tv-1", source, 1) "," LINE("tv-2", source, 2)
#define LINES(lines) "marc POST /switch {'partial':true,'lines':[" lines "]}"
#define PREVIOUS(screens) \
    "marc POST /switch {'partial':true,'previous':true,'screens':[" screens "]}"
#define RUN "marc POST /salvos/Match/run {'partial':true}"
#define BOTH(source) "tv-1>" source " saved, tv-2>" source " saved"

/* The column that each of tv-1, tv-2, tv-10 and patio has saved, and that control reports. */
#define COLUMNS(wanted)                               \
    do {                                              \
        bar_pass(YK_SECOND);                          \
        ck_assert_str_eq(saved_columns(), wanted);    \
        ck_assert_str_eq(reported_columns(), wanted); \
    } while (0)
#define TEXT(object, part) MENTIONS(yk_text_of(object, "text"), part)
#define REFUSED(call, wanted, part)                       \
    do {                                                  \
        json_t *refusal = bar_wait(bar_call("%s", call)); \
                                                          \
        ck_assert_str_eq(trace_answer(refusal), wanted);  \
        TEXT(refusal, part);                              \
    } while (0)

static const char *const screens[] = {"tv-1", "tv-2", "tv-10", "patio"};
#define SCREEN_COUNT (sizeof screens / sizeof *screens)

static const char *saved_columns(void)
{
    static char text[SCREEN_COUNT + 1];

    for (size_t i = 0; i < SCREEN_COUNT; i++) {
        const struct bar_node *node = bar_node(screens[i]);

        text[i] = "-1234"[yk_settings_tile(&node->settings, &node->disk.pairing.version).column];
    }
    return text;
}

static json_t *screen_view(const char *id)
{
    json_t *list = trace_get("root GET /state", "screens"), *view;
    size_t i;

    json_array_foreach (list, i, view) {
        if (yk_text_is(yk_text_of(view, "id"), id)) {
            return view;
        }
    }
    return NULL;
}

static const char *reported_columns(void)
{
    static char text[SCREEN_COUNT + 1];

    for (size_t i = 0; i < SCREEN_COUNT; i++) {
        text[i] = "-1234"[yk_tile_from(json_object_get(screen_view(screens[i]), "tile")).column];
    }
    return text;
}

static json_t *result_of(const char *call, size_t index)
{
    return json_array_get(trace_get(call, "results"), index);
}

/* Whether a search finds the newest row of the log. */
static bool is_found(const char *text)
{
    struct yk_rights rights = yk_rights_of(bar.control, "marc");
    json_t *filter = yk_log_filter_new(&rights, text, false);
    bool matches = yk_log_filter_matches(filter, NEWEST_ROW("marc"));

    json_decref(filter);
    return matches;
}

static void make_old(const char *id)
{
    bar_node(id)->traits.can &= (yk_setting_set)~YK_SETTING_BIT(YK_SETTING_TILE);
    bar_describe(id);
    bar_pass(3 * YK_SECOND);
}

static struct yk_settings last_set[BAR_NODES];
static unsigned intents_with_tile, intents_without;

static void check_order(const struct yk_frame *frame)
{
    struct yk_settings values = {0};
    struct yk_id id;

    if (frame->type == YK_TYPE_EVT && yk_set_event_read(frame->as.evt.detail, &id, &values)) {
        last_set[bar_node(id.text) - bar.nodes] = values;
    } else if (frame->type == YK_TYPE_INTENT) {
        const struct yk_settings *set =
            &last_set[bar_node(frame->as.intent.consumer.text) - bar.nodes];
        bool has_tile = yk_tile_is_set(yk_settings_tile(set, &frame->as.intent.version));

        intents_with_tile += has_tile;
        intents_without += !has_tile;
    }
}

static void watch_order(void)
{
    intents_with_tile = intents_without = 0;
    bar.on_sent = check_order;
}

START_TEST(each_tile_is_sent_before_its_intent_and_an_ordinary_switch_ends_it)
{
    trace_open();
    watch_order();
    CALL("marc POST /switch {'screens':['tv-*','patio'],'source':'sat','wall':'2x2'}",
         BOTH("sat") ", tv-10>sat saved, patio>sat saved");
    COLUMNS("1212");
    ck_assert_str_eq(trace_members(json_object_get(NEWEST_ROW("marc"), "lines"), "tile"),
                     "[2,2,1,1] [2,2,1,2] [2,2,2,1] [2,2,2,2]");
    CALL(WALL("marc", "news"), BOTH("news"));
    COLUMNS("1212");
    ck_assert(intents_with_tile >= 6 && intents_without == 0);
    ck_assert(is_found("video wall"));
    CALL(SWITCH("marc", "tv-1", "news"), "tv-1>news saved");
    bar_pair("patio", "sat");
    COLUMNS("-21-");
    ck_assert(!is_found("video wall"));
}
END_TEST

START_TEST(a_version_that_is_retried_gets_a_new_tile)
{
    trace_open();
    bar_control(false);
    bar_pair("tv-1", "pc");
    bar_pass(YK_SECOND);
    bar_pair("tv-1", "news");
    bar_pass(10 * YK_SECOND);
    bar_control(true);
    watch_order();
    CALL(WALL("marc", "sat"), BOTH("sat"));
    SENT("tv-1>sat tv-2>sat tv-1>sat");
    ck_assert_uint_eq(intents_without, 0);
    COLUMNS("12--");
}
END_TEST

START_TEST(undo_previous_and_a_dry_run_know_the_tile)
{
    json_int_t request;

    trace_open();
    CALL(SWITCH("marc", "tv-*", "sat"), BOTH("sat") ", tv-10>sat saved");
    CALL("marc POST /switch {'dry':true,'lines':[" PAIR_OF_LINES("sat") "]}", BOTH("sat"));
    CALL(WALL("marc", "sat"), BOTH("sat"));
    CALL("marc POST /switch {'dry':true,'lines':[" PAIR_OF_LINES("sat") "]}",
         "tv-1>sat active, tv-2>sat active");
    CALL("marc POST /switch {'dry':true,'screens':['tv-1'],'source':'sat'}", "tv-1>sat saved");
    CALL(WALL("marc", "sat"), BOTH("sat")); /* shown already: nothing more to undo */
    CALL("marc POST /undo", BOTH("sat"));
    COLUMNS("----");
    CALL(WALL("marc", "sat"), BOTH("sat"));
    CALL(SWITCH("marc", "tv-?", "news"), BOTH("news"));
    bar_pass(YK_SECOND);
    bar_control(true);
    bar_pass(3 * YK_SECOND);
    REFUSED("marc POST /switch {'previous':true,'screens':['tv-1']}", "409 wall, tv-1>sat wall",
            "no screen for row 1, column 2");
    CALL(PREVIOUS("'tv-?'"), BOTH("sat"));
    COLUMNS("12--");
    CALL("marc POST /undo", BOTH("news"));
    CALL("marc POST /undo", BOTH("sat"));
    COLUMNS("12--");
    CALL(SWITCH("marc", "tv-2", "sat"), "tv-2>sat saved");
    CALL(PREVIOUS("'tv-2'"), "tv-2>sat saved"); /* it completes the wall */
    COLUMNS("12--");
    request = json_integer_value(trace_get(SWITCH("marc", "tv-?", "sat"), "request"));
    COLUMNS("----");
    ANSWER(bar_call("anna POST /undo {'request':%lld}", request), BOTH("sat"));
    COLUMNS("12--");
}
END_TEST

START_TEST(an_undo_makes_no_half_wall)
{
    trace_open();
    CALL(WALL("marc", "sat"), BOTH("sat"));
    CALL(SWITCH("marc", "tv-?", "news"), BOTH("news"));
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
    CALL("marc POST /undo", "tv-1>sat superseded, tv-2>sat superseded");
    COLUMNS("----");
}
END_TEST

START_TEST(a_wall_that_is_written_wrongly_is_refused)
{
    trace_open();
    REFUSED("marc POST /switch {'screens':['tv-*','tv-1'],'source':'sat','wall':'2x2'}",
            "400 syntax", "needs 4 different screens, but got 3: tv-1, tv-2, tv-10");
    REFUSED("marc POST /switch {'screens':['tv-1'],'source':'sat','wall':'1x1'}", "400 syntax",
            "ROWSxCOLUMNS");
    REFUSED("marc POST /switch {'screens':['tv-?'],'source':null,'wall':'1x2'}", "400 syntax",
            "requires a source");
    REFUSED("marc POST /switch {'screens':['tv-1','nobody'],'source':'sat','wall':'1x2'}",
            "404 unknown", "nobody");
    REFUSED(LINES(LINE("tv-1", "sat", 3)), "400 syntax", "line 1 (tv-1): invalid tile");
    REFUSED(LINES(LINE("tv-1", "sat", 257)), "400 syntax", "invalid tile");
    REFUSED(LINES("{'screen':'tv-1','source':'sat','tile':[1,2,1,1,1]}"), "400 syntax",
            "invalid tile");
    REFUSED(LINES("{'screen':'tv-1','source':'sat','tile':'1x2'}"), "400 syntax",
            "[rows, columns, row, column]");
    REFUSED(LINES(LINE("tv-*", "sat", 1)), "400 syntax", "one screen");
    REFUSED(LINES("{'screen':'tv-1','previous':true,'tile':[1,2,1,1]}"), "400 syntax",
            "requires a source");
    REFUSED(LINES(LINE("tv-1", "sat", 1) "," LINE("TV 1", "sat", 2)), "400 twice",
            "tv-1 is assigned two different tiles");
    REFUSED("root POST /switch {'screens':['tv-1'],'set':{'tile':null}}", "400 syntax", "beside");
    TEXT(result_of(LINES(LINE("tv-1", "sat", 1) "," LINE("tv-2", "sat", 1)), 0),
         "tv-1 and tv-2 both have row 1, column 1");
    CALL(LINES(LINE("tv-1", "sat", 1) "," LINE("tv-2", "news", 2)),
         "tv-1>sat wall, tv-2>news wall");
    SENT("");
    CALL(LINES("{'screen':'tv-1','source':'sat','tile':null}"), "tv-1>sat saved");
}
END_TEST

START_TEST(one_screen_that_cannot_join_stops_its_wall_and_nothing_else)
{
    trace_open();
    CALL("anna PUT /locks {'screens':['tv-2'],'minutes':5}", "ok");
    CALL(LINES(PAIR_OF_LINES("sat") "," LINE("tv-10", "sat", 1) "," LINE("patio", "sat", 2)),
         "tv-1>sat wall, tv-2>sat locked, tv-10>sat saved, patio>sat saved");
    TEXT(result_of(WALL("marc", "news"), 0), "because of tv-2: locked by anna");
    CALL(WALL("anna", "sat"), BOTH("sat"));
    CALL(WALL("marc", "sat"), "tv-1>sat saved, tv-2>sat locked"); /* it has its tile already */
    CALL("anna DELETE /locks/tv-2", "ok");
    CALL("root PUT /rooms/Yard {'screens':['patio'],'sources':['pc']}", "ok");
    CALL(LINES(LINE("tv-1", "pc", 1) "," LINE("patio", "pc", 2)),
         "tv-1>pc forbidden, patio>pc wall");
    trace_switch_off("tv-2");
    REFUSED("marc POST /switch {'lines':[" PAIR_OF_LINES("news") "]}",
            "409 wall, tv-1>news wall, tv-2>news wall", "tv-2: offline");
    COLUMNS("1212");
    make_old("patio");
    TEXT(result_of(LINES(LINE("tv-1", "news", 1) "," LINE("patio", "news", 2)), 0),
         "patio: does not support video walls");
    SHOWS("tv-1", "sat");
    ck_assert(json_is_null(json_object_get(screen_view("patio"), "tile")));
    bar_power("patio", false);
    bar_pass(YK_SECOND);
    bar_control(true);
    TEXT(result_of(LINES(LINE("tv-1", "news", 1) "," LINE("patio", "news", 2)), 1),
         "did not support video walls when it was last seen");
}
END_TEST

START_TEST(a_preset_keeps_only_whole_walls_and_waits_for_an_offline_screen)
{
    trace_open();
    REFUSED("marc PUT /salvos/Match {'lines':[" LINE("tv-1", "sat", 1) "]}", "400 syntax",
            "with TV 1 has no screen");
    REFUSED(
        "marc PUT /salvos/Match {'lines':[" LINE("tv-1", "sat", 1) "," LINE("tv-1", "sat", 2) "]}",
        "400 syntax", "tv-1 has two tiles");
    REFUSED("marc PUT /salvos/Match {'screens':['tv-1'],'source':'sat'}", "400 syntax",
            "only valid with");
    CALL("marc PUT /salvos/Match {'lines':[{'screen':'tv-1','source':'sat','tile':null}]}", "ok");
    CALL("marc PUT /salvos/Match {'screens':['tv-2','TV 1'],'source':'sat','wall':'1x2'}", "ok");
    trace_switch_off("tv-2");
    CALL(RUN, "tv-2>sat waiting, tv-1>sat saved");
    ck_assert_ptr_nonnull(json_object_get(json_object_get(screen_view("tv-2"), "asked"), "tile"));
    ck_assert_uint_eq(json_object_size(json_object_get(screen_view("tv-2"), "asked_settings")), 0);
    bar_pass(YK_SECOND);
    for (size_t i = 0; i < BAR_NODES; i++) { /* a power cut: only the database remembers */
        bar_power(bar.nodes[i].id, false);
    }
    bar_control(true);
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, true);
    }
    bar_pass(5 * YK_SECOND);
    COLUMNS("21--");
    REFUSED("marc PUT /salvos/Again {'record':['tv-1']}", "400 syntax", "record all screens");
    CALL("marc PUT /salvos/Again {'record':['tv-*']}", "ok");
    CALL(SWITCH("marc", "tv-?", "sat"), BOTH("sat"));
    CALL("marc POST /salvos/Again/run", BOTH("sat") ", tv-10> saved");
    COLUMNS("21--");
    CALL(SWITCH("marc", "tv-?", "news"), BOTH("news"));
    trace_switch_off("tv-2");
    CALL("root PUT /screens/tv-2 {'number':null}", "ok");
    CALL(RUN, "tv-2>sat unknown, tv-1>sat wall");
}
END_TEST

START_TEST(a_replacement_takes_over_the_tile)
{
    trace_open();
    CALL(WALL("marc", "sat"), BOTH("sat"));
    trace_switch_off("tv-2");
    trace_switch_off("sat");
    CALL("root PUT /sources/pc {'replaces':'sat'}", "ok");
    CALL("root PUT /screens/patio {'replaces':'tv-2'}", "ok");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(reported_columns(), "1--2");
    ck_assert_str_eq(saved_columns(), "12-2");
    SHOWS("tv-1", "pc");
    SHOWS("patio", "pc");
}
END_TEST

/* As `yoke pair --wall` does when the first copy of the tile is lost. */
static void pair_tile(const char *screen, const char *source, unsigned column)
{
    struct yk_settings settings = {0};
    char text[YK_SETTING_TEXT_MAX];

    bar_pair(screen, source);
    bar_pass(10 * YK_MS);
    yk_settings_set_tile(&settings, yk_tile_at(1, 2, column - 1),
                         &bar_node(screen)->disk.pairing.version);
    bar_set(screen, YK_SETTING_TILE, yk_setting_format(&settings, YK_SETTING_TILE, text));
}

START_TEST(a_tile_from_another_tool_is_adopted_and_a_lost_one_is_sent_again)
{
    trace_open();
    pair_tile("tv-1", "sat", 1);
    pair_tile("tv-2", "sat", 2);
    bar_pass(3 * YK_SECOND);
    COLUMNS("12--");
    for (size_t i = 0; i < BAR_NODES; i++) { /* so that no agent repeats it */
        bar_power(bar.nodes[i].id, false);
    }
    bar_node("tv-1")->settings = (struct yk_settings){0};
    bar_node("tv-1")->is_disk_full = true;
    bar_power("tv-1", true);
    bar_power("sat", true);
    bar_pass(3 * YK_SECOND);
    ck_assert_str_eq(yk_text_of(screen_view("tv-1"), "look"), "nostream");
    bar_node("tv-1")->is_disk_full = false;
    bar_pass(70 * YK_SECOND);
    COLUMNS("12--");
    ck_assert_str_eq(yk_text_of(screen_view("tv-1"), "look"), "ok");
}
END_TEST

START_TEST(a_follower_keeps_its_tile_in_its_leaders_wall)
{
    trace_open();
    CALL("root PUT /screens/tv-2 {'follows':'tv-1'}", "ok");
    CALL("root PUT /screens/patio {'follows':'tv-1'}", "ok");
    CALL(WALL("marc", "sat"), BOTH("sat") ", patio>sat saved");
    CALL(LINES(LINE("tv-1", "sat", 1)), "tv-1>sat saved, patio>sat saved");
    COLUMNS("12--");
}
END_TEST

START_TEST(only_an_admin_sets_the_bezel)
{
    trace_open();
    CALL("marc POST /switch {'screens':['tv-1'],'set':{'bezel':'12,20'},'partial':true}",
         "tv-1 bezel=12,20 forbidden");
    CALL("root POST /switch {'screens':['tv-1'],'set':{'bezel':'12,251'}}", "400 syntax");
    CALL("root POST /switch {'screens':['tv-1'],'set':{'bezel':'12,20'}}",
         "tv-1 bezel=12,20 saved");
    ck_assert_str_eq(yk_text_of(json_object_get(screen_view("tv-1"), "settings"), "bezel"),
                     "12,20");
}
END_TEST

START_TEST(catching_up_treats_a_wall_as_one)
{
    trace_open_venue();
    trace_reach("2027-01-15T11:00Z");
    CALL("root PUT /salvos/Close {'screens':['tv-?'],'source':'sat','wall':'1x2'}", "ok");
    trace_add_schedules();
    bar_control(false);
    trace_leap("2027-01-16T10:30Z");
    trace_restart();
    SENT("tv-1>sat tv-2>sat tv-10>sat"); /* only Open, although it has the same source */
    COLUMNS("----");
    CALL("root PUT /salvos/Open {'screens':['tv-2','tv-1'],'source':'news','wall':'1x2'}", "ok");
    trace_reach("2027-01-17T01:00Z");
    COLUMNS("12--");
    bar_control(false);
    trace_leap("2027-01-17T10:30Z");
    trace_restart();
    COLUMNS("21--");
    bar_control(false);
    trace_leap("2027-01-18T01:30Z");
    bar_pair("tv-2", "pc");
    trace_restart();
    ck_assert_str_eq(LAST("close", "text"), "0 of 2 screens; 2 changed since");
    SHOWS("tv-1", "news");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        each_tile_is_sent_before_its_intent_and_an_ordinary_switch_ends_it,
        a_version_that_is_retried_gets_a_new_tile,
        undo_previous_and_a_dry_run_know_the_tile,
        an_undo_makes_no_half_wall,
        a_wall_that_is_written_wrongly_is_refused,
        one_screen_that_cannot_join_stops_its_wall_and_nothing_else,
        a_preset_keeps_only_whole_walls_and_waits_for_an_offline_screen,
        a_replacement_takes_over_the_tile,
        a_tile_from_another_tool_is_adopted_and_a_lost_one_is_sent_again,
        a_follower_keeps_its_tile_in_its_leaders_wall,
        only_an_admin_sets_the_bezel,
        catching_up_treats_a_wall_as_one,
        NULL,
    };

    return suite_main("control walls", tests);
}
