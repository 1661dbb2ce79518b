/* Appliances in control: what they can decode, when they are unplugged, their replacement, and
 * the call that an import makes. */
#include "control/core/matrix.h"
#include "control/core/model/devices.h"
#include "unit/control_trace.h"

#define CHANNEL(number) "{\"channel\":" #number ",\"group\":\"239.92.0." #number "\"}"
#define RESULTS(call, member, wanted) \
    ck_assert_str_eq(trace_members(trace_get(call, "results"), member), wanted)
#define NEEDS_PLAYER                                                                             \
    "the source is encrypted, and the screen does not use yoke's own player; run \"yoke change " \
    "pc --plain\" on its host, or on a box set \"Who can watch\" to \"Anyone on the network\"; " \
    "anyone on the network can then watch"
#define DEVICES(items) "root PUT /devices {'devices':[" items "]}"
#define SCREEN(id, more) "{'id':'" id "','role':'screen'," more "}"
/* Two screens in the room Deck show the source. */
#define SHOWN(id, more)                                                  \
    DEVICES(SCREEN("tv-1", "'room':'Deck','shows':'" id "'") "," SCREEN( \
        "patio", "'room':'deck','shows':'" id "'") ",{'id':'" id "','role':'source'," more "}")

static void make_appliance(const char *id, const char *address, const char *media)
{
    struct bar_node *node = bar_node(id);

    yk_traits_set_device(&node->traits, yk_slice_of(address));
    node->traits.decodes = media == NULL ? YK_FORMAT_CHANNEL : 0;
    node->media = media;
    bar_power(id, true);
}

/* tv-1 and patio are receivers, sat and news transmitters. pc streams, and tv-2 plays streams. */
static void open_rack(void)
{
    trace_open();
    make_appliance("tv-1", "10.0.5.1", NULL);
    make_appliance("patio", "10.0.5.2", NULL);
    make_appliance("sat", "10.0.5.3", CHANNEL(1));
    make_appliance("news", "10.0.5.4", CHANNEL(2));
    bar_node("pc")->media = "{\"group\":\"239.10.0.5\",\"port\":5004}";
    bar_node("tv-2")->traits.decodes = YK_FORMAT_STREAM;
    bar_power("pc", true);
    bar_power("tv-2", true);
    bar_pass(15 * YK_SECOND);
}

static void plug(const char *id, bool is_plugged)
{
    struct bar_node *node = bar_node(id);

    node->driver = is_plugged ? 0 : YK_REPORT_ERROR;
    node->fault = is_plugged ? YK_FAULT_NONE : YK_FAULT_DEVICE_OFFLINE;
    bar_power(id, true);
    bar_pass(5 * YK_SECOND);
}

static const char *spares_of(const char *list, const char *id)
{
    const json_t *device;
    size_t i;

    json_array_foreach (trace_get("root GET /state", list), i, device) {
        if (yk_text_is(yk_text_of(device, "id"), id)) {
            return trace_members(json_object_get(device, "spares"), NULL);
        }
    }
    return "gone";
}

START_TEST(no_path_sends_a_source_that_a_screen_cannot_decode)
{
    open_rack();
    STATE("anna", "screens", "decodes", "[\"channel\"] [\"stream\"] -");
    STATE("anna", "sources", "formats", "- [\"channel\"] [\"stream\"] [\"channel\"]");
    STATE("anna", "screens", "device", "10.0.5.1 - -");
    CALL("anna POST /switch {'screens':['*'],'source':'pc'}",
         "409 cannot-decode, tv-1>pc cannot-decode");
    CALL(SWITCH("anna", "*", "sat"), "tv-1>sat saved, tv-2>sat cannot-decode, tv-10>sat saved");
    CALL("root PUT /salvos/pc {'lines':[{'screen':'tv-1','source':'pc','set':{'fallback':'pc'}}]}",
         "ok");
    CALL("root POST /salvos/pc/run {'partial':true}",
         "tv-1>pc cannot-decode, tv-1 fallback=pc cannot-decode");
    CALL("root PUT /screens/tv-1 {'follows':'tv-10'}", "ok");
    CALL(SWITCH("anna", "tv-10", "pc"), "tv-10>pc saved, tv-1>pc cannot-decode");
    SENT("tv-1>sat tv-10>sat tv-10>pc");
    bar_pair("tv-1", "pc");
    bar_pass(YK_SECOND);
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    CALL("anna POST /switch {'screens':['tv-1'],'previous':true,'partial':true}",
         "tv-1>pc cannot-decode");
    CALL("anna POST /undo", "tv-1>pc cannot-decode");
    SHOWS("tv-1", "news");
}
END_TEST

START_TEST(formats_are_remembered_while_both_are_offline)
{
    open_rack();
    bar_power("tv-1", false);
    bar_power("pc", false);
    bar_control(true);
    bar_pass(10 * YK_SECOND);
    RESULTS(SWITCH("anna", "tv-1", "pc"), "text",
            "cannot show PC: a Just Add Power receiver can show only Just Add Power transmitters");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat waiting");
}
END_TEST

START_TEST(an_encrypted_source_goes_only_to_screens_that_announce_decryption)
{
    open_rack();
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
    bar_node("pc")->media = "{\"group\":\"239.10.0.5\",\"port\":5004,\"seal\":\"x\"}";
    bar_power("pc", true);
    bar_pass(15 * YK_SECOND);
    STATE("anna", "screens", "look", "ok failed ok");
    ck_assert_pstr_eq(json_string_value(trace_get("root GET /screens/tv-2", "why")),
                      "cannot decode pc \"PC\": " NEEDS_PLAYER);
    CALL(SWITCH("anna", "*", "pc"),
         "tv-1>pc cannot-decode, tv-2>pc cannot-decode, tv-10>pc cannot-decode");
    CALL("root PUT /salvos/pc {'lines':[{'screen':'tv-2','source':'pc','set':{'fallback':'pc'}}]}",
         "ok");
    CALL("root POST /salvos/pc/run {'partial':true}",
         "tv-2>pc cannot-decode, tv-2 fallback=pc cannot-decode");
    bar_node("tv-2")->traits.decodes |= YK_FORMAT_SEALED;
    bar_describe("tv-2");
    bar_pass(5 * YK_SECOND);
    STATE("anna", "screens", "look", "ok ok ok");
    trace_sent();
    CALL("anna POST /switch {'screens':['tv-2','tv-10'],'source':'pc','wall':'1x2','partial':true}",
         "tv-2>pc wall, tv-10>pc cannot-decode");
    SENT("");
    bar_power("pc", false);
    bar_control(true);
    bar_pass(10 * YK_SECOND);
    RESULTS(SWITCH("anna", "tv-10", "pc"), "text", "cannot show PC: " NEEDS_PLAYER);
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
}
END_TEST

static bool says_offline(const char *call, const char *member)
{
    char *text = json_dumps(trace_get(call, member), 0);
    bool is_found = strstr(text, "offline") != NULL;

    free(text);
    return is_found;
}

static void expect_offline(bool is_offline)
{
    ck_assert(says_offline(SWITCH("anna", "tv-2", "pc"), "results") == is_offline);
    bar_pass(YK_SECOND);
    ck_assert(says_offline("root GET /state", "screens") == is_offline);
    ck_assert(says_offline("root GET /state", "sources") == is_offline);

    const char *flags = trace_members(trace_get("root GET /state", "sources"), "discovering");

    ck_assert((strstr(flags, "true") == NULL) == is_offline);
}

START_TEST(nothing_is_called_offline_before_it_had_time_to_announce_itself)
{
    open_rack();
    bar_power("pc", false);
    bar_node("tv-2")->driver = YK_REPORT_PENDING;
    bar_control(true);
    expect_offline(false);
    ck_assert(!says_offline("root GET /log", "rows"));
    bar_pass(YK_LISTEN_TIME);
    expect_offline(true);

    bar_power("pc", true);
    bar_pass(5 * YK_SECOND);
    bar_power("pc", false);
    bar_step((struct yk_control_input){.kind = YK_CONTROL_NETWORK, .as.network_problem = "down"});
    bar_pass(2 * YK_PEER_TIMEOUT);
    bar_step((struct yk_control_input){.kind = YK_CONTROL_NETWORK, .as.network_problem = ""});
    expect_offline(false);
    bar_pass(YK_LISTEN_TIME);
    expect_offline(true);
}
END_TEST

START_TEST(nothing_goes_back_to_a_channel_that_yoke_did_not_set)
{
    json_int_t request;

    open_rack();
    CALL("anna PUT /salvos/now {'record':['tv-1']}", "400 syntax");
    ck_assert_str_eq(
        trace_members(trace_get("anna PUT /salvos/now {'record':['tv-1','tv-2']}", "lines"),
                      "screen"),
        "tv-2");
    request = json_integer_value(trace_get(SWITCH("anna", "tv-1", "sat"), "request"));
    bar_pass(YK_SECOND);
    bar_control(true);
    CALL("anna POST /switch {'screens':['tv-1'],'previous':true}",
         "409 no-previous, tv-1> no-previous");
    ANSWER(bar_call("anna POST /undo {'request':%lld}", request), "tv-1> no-previous");
    ANSWER(bar_call("marc POST /undo {'request':%lld}", request), "tv-1> no-previous");
    CALL("anna POST /undo", "409 nothing-to-undo");
    SHOWS("tv-1", "sat");
    CALL("anna POST /switch {'screens':['tv-1'],'source':null}", "tv-1> saved");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    CALL("anna POST /undo", "tv-1> saved");
    CALL("root POST /switch {'screens':['patio'],'source':null}", "patio> saved");
}
END_TEST

START_TEST(that_holds_for_a_follower_and_for_an_older_agent)
{
    open_rack();
    CALL(SWITCH("anna", "tv-10", "sat"), "tv-10>sat saved");
    CALL("anna POST /undo", "tv-10> no-previous");
    open_rack();
    bar_node("tv-10")->traits.decodes = YK_FORMAT_CHANNEL | YK_FORMAT_STREAM;
    bar_describe("tv-10");
    CALL("root PUT /screens/tv-1 {'follows':'tv-10'}", "ok");
    CALL(SWITCH("anna", "tv-10", "sat"), "tv-10>sat saved, tv-1>sat saved");
    CALL("anna POST /undo", "tv-10> saved, tv-1> no-previous");
}
END_TEST

START_TEST(an_unplugged_receiver_is_waiting_and_keeps_its_route_on_panels)
{
    static struct yk_matrix matrix = {.account = "marc"};

    open_rack();
    matrix.control = bar.control;
    CALL("root PUT /screens/tv-1 {'number':1}", "ok");
    CALL("root PUT /sources/sat {'number':1}", "ok");
    CALL("root PUT /sources/news {'number':2}", "ok");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    bar_pass(YK_SECOND);
    plug("tv-1", false);
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news waiting");
    RESULTS("anna POST /switch {'screens':['tv-1'],'set':{'power':'on'}}", "text",
            "the device at 10.0.5.1 is offline; the change applies when it reconnects");
    yk_matrix_update(&matrix);
    ck_assert_uint_eq(yk_matrix_input(&matrix, 0), 1);
    plug("tv-1", true);
    yk_matrix_update(&matrix);
    ck_assert_uint_eq(yk_matrix_input(&matrix, 0), 2);
}
END_TEST

START_TEST(the_answer_names_a_failed_transmitter)
{
    open_rack();
    plug("sat", false);
    RESULTS(SWITCH("anna", "tv-1", "sat"), "text",
            "Satellite at 10.0.5.3: the device does not respond, or its response is invalid");
    bar_node("sat")->fault = YK_FAULT_NO_SIGNAL;
    bar_power("sat", true);
    bar_pass(YK_SECOND);
    RESULTS(SWITCH("anna", "tv-1", "sat"), "text",
            "Satellite at 10.0.5.3: the source's input has no signal");
}
END_TEST

START_TEST(a_spare_receiver_gets_all_that_the_dead_one_had)
{
    open_rack();
    CALL("root PUT /screens/tv-1 {'number':9}", "ok");
    CALL("root PUT /salvos/day {'lines':[{'screen':'tv-1','source':'news'}]}", "ok");
    CALL("root POST /switch {'screens':['tv-1'],'source':'sat','set':{'rotate':90}}",
         "tv-1>sat saved, tv-1 rotate=90 saved");
    CALL("marc PUT /locks {'screens':['tv-1']}", "ok");
    CALL("root PUT /screens/patio {'replaces':'tv-1'}", "400 syntax");
    ck_assert_str_eq(spares_of("screens", "tv-1"), "");
    plug("tv-1", false);
    ck_assert_str_eq(spares_of("screens", "tv-1"), "patio");
    CALL("root PUT /screens/patio {'replaces':'tv-1'}", "ok");
    bar_pass(YK_SECOND);
    SHOWS("patio", "sat");
    ck_assert_uint_eq(bar_node("patio")->settings.rotate, 90);
    ck_assert_str_eq(bar_node("patio")->settings.name, "TV 1");
    STATE("anna", "screens", "id", "patio tv-2 tv-10");
    STATE("anna", "screens", "number", "9 3 4");
    CALL("marc POST /salvos/day/run", "patio>news saved");
    CALL(SWITCH("anna", "TV 1", "sat"), "patio>sat locked");
    bar_control(true);
    plug("tv-1", false);
    ck_assert_str_eq(spares_of("screens", "tv-1"), "gone");
    plug("tv-1", true);
    ck_assert_str_eq(spares_of("screens", "tv-1"), "");
    STATE("anna", "screens", "id", "patio tv-2 tv-10");
}
END_TEST

START_TEST(a_spare_transmitter_gets_the_screens_of_the_dead_one)
{
    open_rack();
    CALL("root PUT /salvos/day "
         "{'lines':[{'screen':'patio','source':'sat','set':{'fallback':'sat'}}]}",
         "ok");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    CALL("root POST /switch {'screens':['tv-10'],'set':{'fallback':'sat'}}",
         "tv-10 fallback=sat saved");
    CALL("anna PUT /locks {'screens':['tv-1']}", "ok");
    plug("sat", false);
    ck_assert_str_eq(spares_of("sources", "sat"), "news");
    CALL("root PUT /sources/news {'replaces':'sat'}", "ok");
    bar_pass(10 * YK_SECOND);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("root")),
                     "tv-1>news active, tv-10 fallback=news saved");
    STATE("root", "sources", "name", "Keys PC Satellite");
    STATE("root", "sources", "look", "ok ok ok");
    STATE("anna", "screens", "look", "ok ok ok");
    CALL("root POST /salvos/day/run", "patio>news saved, patio fallback=news saved");
}
END_TEST

START_TEST(a_spare_source_is_for_the_same_screens_as_the_dead_one)
{
    static const char *const media[] = {
        "{\"group\":\"239.10.0.5\",\"port\":5004}",
        "{\"group\":\"239.10.0.5\",\"port\":5004,\"seal\":\"x\"}",
        "{\"browsers\":true,\"group\":\"239.10.0.5\",\"port\":5004,\"seal\":\"x\"}"};

    open_rack();
    for (size_t dead = 0; dead < 3; dead++) {
        for (size_t spare = 0; spare < 3; spare++) {
            bar_node("sat")->media = media[dead];
            bar_node("pc")->media = media[spare];
            plug("sat", true);
            plug("pc", true);
            trace_switch_off("sat");
            ck_assert_str_eq(spares_of("sources", "sat"), dead == spare ? "pc" : "");
        }
    }
}
END_TEST

START_TEST(nothing_is_replaceable_until_a_new_server_has_listened)
{
    open_rack();
    trace_switch_off("tv-1");
    bar_control(true);
    STATE("anna", "screens", "replaceable", "false false false");
    CALL("root PUT /screens/patio {'replaces':'tv-1'}", "400 syntax");
    bar_pass(YK_LISTEN_TIME);
    STATE("anna", "screens", "replaceable", "true false false");
    CALL("root PUT /screens/patio {'replaces':'tv-1'}", "ok");
}
END_TEST

START_TEST(a_stream_learns_of_a_new_spare)
{
    const json_t *screen;

    open_rack();
    trace_switch_off("patio");
    trace_switch_off("tv-1");
    CALL("root GET /events", "ok");
    ck_assert_str_eq(spares_of("screens", "tv-1"), "");
    json_array_clear(bar.events);
    bar_power("patio", true);
    bar_pass(YK_SECOND);
    screen = json_object_get(json_array_get(json_array_get(bar.events, 1), 1), "screen");
    ck_assert_str_eq(yk_text_of(screen, "id"), "tv-1");
    ck_assert_str_eq(trace_members(json_object_get(screen, "spares"), NULL), "patio");
}
END_TEST

START_TEST(an_import_sets_rooms_and_numbers_and_can_be_repeated)
{
    static const char call[] = DEVICES(SCREEN("tv-1", "'room':' deck ','number':4") "," SCREEN(
        "tv-10",
        "'room':'Deck'") "," SCREEN("tv-2",
                                    "'room':'bar','number':2") "," SCREEN("tv-99",
                                                                          "'room':'Deck','number':"
                                                                          "7") ","
                                                                               "{'id':'sat','role':"
                                                                               "'source','room':'"
                                                                               "Deck','number':7}");

    open_rack();
    ck_assert_int_eq(json_integer_value(trace_get(call, "changed")), 5);
    bar_pass(YK_SECOND);
    ck_assert_int_eq(json_integer_value(trace_get(call, "changed")), 0);
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "summary"),
                     "updated rooms and numbers of 5 devices");
    bar_control(true);
    STATE("root", "screens", "id", "patio seat tv-1 tv-2 tv-10 tv-99");
    STATE("root", "screens", "number", "1 - 4 2 3 7");
    STATE("root", "screens", "room", "- - deck Bar deck deck");
    STATE("root", "rooms", "sources", "[] [\"sat\"]");
}
END_TEST

START_TEST(an_import_that_limits_a_source_to_a_room_adds_those_that_show_it)
{
    open_rack();
    CALL(SHOWN("sat", "'everywhere':true"), "ok");
    CALL(SHOWN("sky", "'room':null"), "ok");
    STATE("root", "rooms", "sources", "[] []");
    CALL(SHOWN("sky", "'room':'Bar'"), "ok");
    STATE("root", "rooms", "sources", "[\"sky\"] [\"sky\"]");
    CALL("root PUT /rooms/Deck {'sources':[]}", "ok");
    CALL(SHOWN("sky", "'room':'Bar'"), "ok");
    STATE("root", "rooms", "sources", "[\"sky\"] []");
}
END_TEST

START_TEST(an_import_lists_all_problems_and_changes_nothing)
{
    const json_t *problems;
    json_t *before;

    open_rack();
    before = json_deep_copy(bar.disk);
    problems = trace_get(
        DEVICES(SCREEN("tv-1", "'room':'Deck','number':1") "," SCREEN("new", "'number':8") "," SCREEN("tv-2", "'number':8,'room':''") "," SCREEN(
            "new",
            "'number':9") "," SCREEN("sat",
                                     "'number':9") "," SCREEN("a b",
                                                              "'number':9") "," SCREEN("seat",
                                                                                       "'number':"
                                                                                       "10") "," SCREEN("tv-10",
                                                                                                        "'number':0") ",{'id':'x'},{}"),
        "problems");
    ck_assert_str_eq(trace_members(problems, "index"), "0 2 2 3 4 5 6 7 8 9");
    ck_assert_str_eq(trace_members(problems, "member"),
                     "number room number id role id number number role id");
    CALL("root PUT /devices {'dry':true,'devices':[" SCREEN("new", "'room':'Deck'") "]}", "ok");
    CALL("marc PUT /devices {'devices':[]}", "403 forbidden");
    bar.disk_problem = "full";
    CALL(DEVICES(SCREEN("new", "'room':'Deck'")), "503 database");
    STATE("root", "screens", "room", "- - Bar Bar Bar");
    ck_assert(json_equal(before, bar.disk));
    json_decref(before);
}
END_TEST

START_TEST(a_list_of_devices_gives_names_that_only_other_rooms_may_share)
{
    open_rack();
    bar_node("patio")->traits.can |= YK_SETTING_BIT(YK_SETTING_NAME);
    bar_power("patio", true);
    bar_pass(15 * YK_SECOND);
    CALL(DEVICES(SCREEN("tv-1", "'room':'Bar','name':'TV'")), "ok");
    CALL(DEVICES(SCREEN("new", "'room':'bar','name':'TV'")), "400 syntax");
    CALL(DEVICES(SCREEN("new", "'name':'*'")), "400 syntax");
    CALL(DEVICES(SCREEN("a", "'room':'Deck','name':'Big'") "," SCREEN(
             "b", "'room':'deck','name':'big'")),
         "400 syntax");

#define THREE                                    \
    SCREEN("patio", "'room':'Deck','name':'TV'") \
    "," SCREEN("a", "'room':'Hall','name':'Big'") "," SCREEN("b", "'room':'Deck','name':'Big'")
    ck_assert_str_eq(trace_members(trace_get("root PUT /devices {'dry':true,'devices':[" THREE "]}",
                                             "shared_names"),
                                   nullptr),
                     "TV Big");
    CALL(DEVICES(THREE), "ok");
    ck_assert_str_eq(json_string_value(trace_get("root GET /screens/b", "name")), "Big");
    ck_assert_int_eq(json_integer_value(trace_get(DEVICES(THREE), "changed")), 0);
    bar_pass(5 * YK_SECOND);
    ck_assert_str_eq(yk_device_find(bar.control, "patio")->announced_name, "TV");
}
END_TEST

START_TEST(a_device_that_is_in_use_is_no_spare)
{
    open_rack();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    plug("sat", false);
    plug("tv-1", false);
    CALL("root PUT /salvos/a {'lines':[{'screen':'patio','source':'news'}]}", "ok");
    ck_assert_str_eq(spares_of("sources", "sat"), "");
    ck_assert_str_eq(spares_of("screens", "tv-1"), "");
    CALL("root DELETE /salvos/a", "ok");
    ck_assert_str_eq(spares_of("sources", "sat"), "news");
    ck_assert_str_eq(spares_of("screens", "tv-1"), "patio");
    bar_pair("patio", "news");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(spares_of("sources", "sat"), "");
    ck_assert_str_eq(spares_of("screens", "tv-1"), "");
}
END_TEST

START_TEST(an_adopted_receiver_is_a_spare_only_for_a_screen_in_a_room)
{
    open_rack();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    bar_node("patio")->disk.pairing =
        (struct yk_pairing){yk_id_from("sat"), {.n = 1, .author = yk_id_from("0-adopt-1")}};
    plug("patio", true);
    plug("tv-1", false);
    STATE("root", "screens", "shows", "sat - sat - -");
    ck_assert_str_eq(spares_of("screens", "tv-1"), "patio");
    CALL("root DELETE /rooms/Bar", "ok");
    ck_assert_str_eq(spares_of("screens", "tv-1"), "tv-10"); /* it shows nothing */
}
END_TEST

START_TEST(a_switch_to_a_receiver_that_was_just_unplugged_is_logged_with_that_reason)
{
    open_rack();
    bar_node("tv-1")->driver = YK_REPORT_ERROR;
    bar_node("tv-1")->fault = YK_FAULT_DEVICE_OFFLINE;
    bar_wait(bar_call(SWITCH("anna", "tv-1", "sat")));
    bar_pass(YK_SECOND);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("root")), "tv-1>sat error");
    ck_assert_str_eq(trace_members(json_object_get(NEWEST_ROW("root"), "lines"), "reason"),
                     "device-offline");
    plug("tv-1", true);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("root")), "tv-1>sat active");
}
END_TEST

START_TEST(a_switch_names_a_fault_of_the_screen_itself)
{
    open_rack();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    bar_node("tv-1")->driver = YK_REPORT_ERROR;
    bar_node("tv-1")->fault = YK_FAULT_WRONG_DEVICE;
    bar_power("tv-1", true);
    bar_pass(5 * YK_SECOND);
    RESULTS(SWITCH("anna", "tv-1", "news"), "text",
            "TV 1 at 10.0.5.1: another device answers at this address");
    plug("tv-1", true);
    RESULTS(SWITCH("anna", "tv-1", "sat"), "text", "-");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        no_path_sends_a_source_that_a_screen_cannot_decode,
        formats_are_remembered_while_both_are_offline,
        an_encrypted_source_goes_only_to_screens_that_announce_decryption,
        nothing_is_called_offline_before_it_had_time_to_announce_itself,
        nothing_goes_back_to_a_channel_that_yoke_did_not_set,
        that_holds_for_a_follower_and_for_an_older_agent,
        an_unplugged_receiver_is_waiting_and_keeps_its_route_on_panels,
        the_answer_names_a_failed_transmitter,
        a_spare_receiver_gets_all_that_the_dead_one_had,
        a_spare_transmitter_gets_the_screens_of_the_dead_one,
        a_spare_source_is_for_the_same_screens_as_the_dead_one,
        nothing_is_replaceable_until_a_new_server_has_listened,
        a_stream_learns_of_a_new_spare,
        an_import_sets_rooms_and_numbers_and_can_be_repeated,
        an_import_that_limits_a_source_to_a_room_adds_those_that_show_it,
        an_import_lists_all_problems_and_changes_nothing,
        a_list_of_devices_gives_names_that_only_other_rooms_may_share,
        a_device_that_is_in_use_is_no_spare,
        an_adopted_receiver_is_a_spare_only_for_a_screen_in_a_room,
        a_switch_to_a_receiver_that_was_just_unplugged_is_logged_with_that_reason,
        a_switch_names_a_fault_of_the_screen_itself,
        NULL,
    };

    return suite_main("control appliances", tests);
}
