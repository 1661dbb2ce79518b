/* A desk's USB devices follow its screen (docs/reference/switching.md#desks). */
#include "control/core/model/hosts.h"
#include "unit/schedule_trace.h"

#define DESKS(who, wanted) ck_assert_str_eq(desks(who " GET /state"), wanted)
#define INPUT_MEDIA(host) "{\"host\":\"10.0.0." #host "\",\"input_port\":9758}"
#define NAMED(path, wanted) \
    ck_assert_pstr_eq(json_string_value(trace_get("root GET " path, "name")), wanted)
#define SETTLE() bar_pass(YK_SECOND)

/* The first four nodes are consumers. An ID with a hyphen is a USB node's. Anna has only desk a. */
static void open_site(const char *const ids[BAR_NODES])
{
    bar_open(1);
    bar_control(false);
    for (size_t i = 0; i < BAR_NODES; i++) {
        struct bar_node *node = &bar.nodes[i];

        node->id = node->name = ids[i];
        node->role = i < 4 ? YK_ROLE_CONSUMER : YK_ROLE_PRODUCER;
        node->kind = strchr(ids[i], '-') != NULL ? YK_KIND_USB : YK_KIND_HDMI;
        node->media = yk_text_is(ids[i], "a-input")   ? INPUT_MEDIA(1)
                      : yk_text_is(ids[i], "b-input") ? INPUT_MEDIA(2)
                                                      : NULL;
        bar_power(ids[i], true);
    }
    SETTLE();
    bar_offer_sources();
    bar_control(true);
    bar_pass(5 * YK_SECOND);
    CALL("root PUT /rooms/A {'screens':['a'],'sources':['a-usb']}", "ok");
    CALL("root PUT /accounts/anna {'role':'operator','rooms':['A']}", "ok");
    CALL("root PUT /accounts/marc {'role':'operator'}", "ok");
    CALL("root PUT /sources/a-usb {'belongs':'a'}", "ok");
    CALL("root PUT /sources/b-usb {'belongs':'b'}", "ok");
    CALL("root PUT /screens/x-usb {'belongs':'x'}", "ok");
    CALL("root PUT /sources/x {'everywhere':true}", "ok");
}

/* The desks a and b, and the computers x and y. Desk a uses x. */
static void open_office(void)
{
    open_site((const char *[]){"a", "b", "x-usb", "y-usb", "a-usb", "b-usb", "x", "y", "z"});
    CALL("root PUT /screens/y-usb {'belongs':'y'}", "ok");
    CALL("root PUT /sources/y {'everywhere':true}", "ok");
    CALL(SWITCH("anna", "a", "x"), "a>x saved, x-usb>a-usb saved");
    SENT("a>x x-usb>a-usb");
}

static void open_with_keyboards(void)
{
    open_site((const char *[]){"a", "b", "x-usb", "x-input", "a-usb", "b-usb", "a-input", "b-input",
                               "x"});
}

static const char *desks(const char *call)
{
    static const char *const members[] = {"devices", "state", "computer", "holder"};
    json_t *screen = NULL;
    size_t i = 0;

    SETTLE();

    const json_t *screens = trace_get(call, "screens");

    trace[0] = 0;
    json_array_foreach (screens, i, screen) {
        for (size_t j = 0; j < sizeof members / sizeof *members; j++) {
            const char *text = yk_text_of(json_object_get(screen, "desk"), members[j]);

            if (text != NULL) {
                yk_append(trace, sizeof trace, j == 0 ? ", " : " ", "%s", text);
            }
        }
    }
    return trace;
}

START_TEST(the_previous_port_is_unpaired_first)
{
    open_office();
    CALL("anna POST /switch {'screens':['a'],'source':'y','dry':true}",
         "a>y saved, x-usb> saved, y-usb>a-usb saved");
    CALL(SWITCH("anna", "a", "y"), "a>y saved, x-usb> saved, y-usb>a-usb saved");
    SENT("a>y x-usb> y-usb>a-usb");
    DESKS("root", "usb connected y, usb no-keyboard");
    CALL(SWITCH("anna", "a", "z"), "a>z saved, y-usb> saved");
    CALL(SWITCH("marc", "b", "y"), "b>y saved, y-usb>b-usb saved");
    CALL(SWITCH("marc", "b", "x"), "b>x saved, y-usb> saved, x-usb>b-usb saved");
    CALL("anna POST /undo", "a>y saved, y-usb>a-usb saved");
    CALL("anna POST /undo", "a>x saved, y-usb> saved");
}
END_TEST

START_TEST(a_second_desk_watches_until_the_first_leaves)
{
    open_office();
    CALL(SWITCH("marc", "b", "x"), "b>x saved");
    DESKS("root", "usb connected x, usb watching a");
    CALL(SWITCH("anna", "a", "z"), "a>z saved, x-usb> saved");
    DESKS("root", "usb no-keyboard, usb connected x");
    ck_assert_ptr_null(yk_text_of(NEWEST_ROW("root"), "account"));
    CALL("anna POST /undo", "a>x saved");
    DESKS("anna", "usb watching");
    trace_switch_off("b-usb");
    CALL(SWITCH("anna", "a", "x"), "a>x saved, x-usb>a-usb saved");
    DESKS("root", "usb connected x, usb fault");
}
END_TEST

START_TEST(a_port_that_another_tool_frees_goes_to_the_watcher)
{
    open_office();
    CALL(SWITCH("marc", "b", "x"), "b>x saved");
    bar_pair("x-usb", NULL);
    DESKS("root", "usb watching b, usb connected x");
    ck_assert_str_eq(
        yk_text_of(json_array_get(json_object_get(NEWEST_ROW("root"), "lines"), 0), "outcome"),
        "active");
}
END_TEST

START_TEST(a_node_that_was_removed_from_its_host_is_not_paired)
{
    open_office();
    bar_stop("b-usb");
    yk_host_set_removed(bar.control, yk_device_find(bar.control, "b-usb"), true);
    CALL(SWITCH("marc", "b", "y"), "b>y saved");
    bar_stop("y-usb");
    yk_host_set_removed(bar.control, yk_device_find(bar.control, "y-usb"), true);
    CALL(SWITCH("anna", "a", "y"), "a>y saved, x-usb> saved");
}
END_TEST

START_TEST(a_schedule_swaps_two_desks)
{
    open_office();
    CALL(SWITCH("marc", "b", "y"), "b>y saved, y-usb>b-usb saved");
    CALL(
        "marc PUT /salvos/Open {'lines':[{'screen':'a','source':'y'},{'screen':'b','source':'x'}]}",
        "ok");
    CALL("marc PUT /schedules/open {'salvo':'Open','times':['10:00']," DAILY "}", "ok");
    trace_reach("2027-01-15T10:00Z");
    DESKS("root", "usb connected y, usb connected x");
}
END_TEST

START_TEST(presets_record_no_port_but_may_assign_one)
{
    open_office();
    ck_assert_str_eq(
        trace_members(trace_get("marc PUT /salvos/p {'record':['a','x-usb']}", "lines"), "screen"),
        "a");
    CALL("marc POST /switch {'screens':['*'],'source':'y','dry':true}",
         "a>y saved, b>y saved, x-usb> saved, y-usb>a-usb saved");
    CALL("marc POST /switch {'lines':[{'screen':'a','source':'y'},"
         "{'screen':'x-usb','source':'a-usb'}]}",
         "a>y saved, x-usb>a-usb saved");
    DESKS("anna", "usb elsewhere x");
}
END_TEST

START_TEST(a_locked_port_stays_as_it_is)
{
    open_office();
    CALL("marc PUT /locks {'screens':['y-usb']}", "ok");
    CALL(SWITCH("anna", "a", "y"), "a>y saved, x-usb> saved, y-usb>a-usb locked");
    CALL(SWITCH("marc", "a", "y"), "a>y saved, y-usb>a-usb saved");
    CALL(SWITCH("anna", "a", "x"), "a>x saved, y-usb> locked, x-usb>a-usb locked");
    DESKS("anna", "usb elsewhere y");
}
END_TEST

START_TEST(a_restart_keeps_the_links_and_moves_nothing)
{
    open_office();
    SETTLE();
    bar_control(false);
    bar_pair("a", "y");
    bar_pass(10 * YK_SECOND);
    bar_control(true);
    bar_pass(10 * YK_SECOND);
    SENT("");
    DESKS("anna", "usb elsewhere x");
    CALL("marc PUT /locks {'screens':['a']}", "ok");
    bar_pair("a", "y");
    DESKS("anna", "usb connected y");
}
END_TEST

START_TEST(an_offline_computer_does_not_hold_the_desk)
{
    open_office();
    trace_switch_off("x-usb");
    DESKS("anna", "usb fault");
    CALL(SWITCH("anna", "a", "y"), "a>y saved, x-usb> waiting, y-usb>a-usb saved");
    DESKS("anna", "usb connected y");
}
END_TEST

START_TEST(links_pass_to_a_replacement_and_end_with_a_removal)
{
    open_office();
    trace_switch_off("x");
    CALL("root PUT /sources/z {'replaces':'x'}", "ok");
    DESKS("anna", "usb connected z");
    trace_switch_off("a");
    CALL("root PUT /screens/b {'replaces':'a'}", "ok");
    STATE("root", "sources", "belongs", "b - - -");
    DESKS("anna", "usb connected z");
    trace_switch_off("y");
    CALL("root PUT /sources/y {'number':null}", "ok");
    STATE("root", "screens", "belongs", "- z -");
}
END_TEST

START_TEST(a_node_has_one_link_of_a_fitting_kind)
{
    open_office();
    CALL("marc PUT /screens/x-usb {'belongs':'y'}", "403 forbidden");
    CALL("root PUT /screens/x-usb {'belongs':'a'}", "409 kind-mismatch");
    CALL("root PUT /screens/a {'belongs':'x'}", "409 kind-mismatch");
    CALL("root PUT /sources/a-usb {'belongs':'x-usb'}", "409 kind-mismatch");
    CALL("root PUT /screens/x-usb {'belongs':'x','follows':'a'}", "400 syntax");
    CALL("root PUT /screens/y-usb {'belongs':'x'}", "ok");
    STATE("root", "screens", "belongs", "- - - x");
    CALL("root PUT /screens/y-usb {'follows':'b'}", "ok");
    STATE("root", "screens", "desk_part", "- - - -");
}
END_TEST

START_TEST(usb_devices_go_with_a_keyboard_that_switches_itself)
{
    open_with_keyboards();
    STATE("root", "sources", "desk_part", "true true true true -");
    bar_pair("a", "x");
    bar_pair("x-input", "a-input");
    SETTLE();
    bar_pair("b", "x");
    DESKS("root", "keyboard connected x, keyboard watching a");
    SENT("x-usb>a-usb");
    bar_pair_as("agent-take-", "x-input", "b-input");
    DESKS("anna", "keyboard watching");
    SENT("x-usb>b-usb");
    trace_switch_off("b-usb");
    DESKS("root", "keyboard watching b, usb fault");
}
END_TEST

static size_t port_log_size(void)
{
    const json_t *rows, *row, *line;
    size_t count = 0, i, j;

    SETTLE();
    rows = trace_get("root GET /log", "rows");
    json_array_foreach (rows, i, row) {
        json_array_foreach (json_object_get(row, "lines"), j, line) {
            count += yk_text_is(yk_text_of(line, "screen"), "x-input");
        }
    }
    return count;
}

START_TEST(a_keyboard_that_follows_its_screen_is_logged_only_past_a_lock)
{
    open_with_keyboards();
    bar_pair_as("agent-take-", "x-input", "a-input");
    bar_pair_as("agent-take-", "a", "x");
    ck_assert_uint_eq(port_log_size(), 0);
    ck_assert_ptr_nonnull(yk_text_of(NEWEST_ROW("anna"), "sender"));
    DESKS("anna", "keyboard connected x");
    bar_pair_as("agent-drop-", "x-input", NULL);
    ck_assert_uint_eq(port_log_size(), 0);
    bar_pair("x-input", "a-input");
    ck_assert_uint_eq(port_log_size(), 1);
    CALL("marc PUT /locks {'screens':['x-input']}", "ok");
    bar_pair_as("agent-drop-", "x-input", NULL);
    SETTLE();
    ck_assert(yk_flag_of(NEWEST_ROW("root"), "past_lock"));
}
END_TEST

START_TEST(control_pairs_a_keyboard_only_if_both_ends_are_linked)
{
    open_with_keyboards();
    CALL("root PUT /sources/a-input {'belongs':'b'}", "409 kind-mismatch");
    CALL("root PUT /sources/a-input {'belongs':'a'}", "ok");
    CALL(SWITCH("anna", "a", "x"), "a>x saved, x-usb>a-usb saved");
    CALL("root PUT /screens/x-input {'belongs':'x'}", "ok");
    CALL(SWITCH("anna", "a", "x"), "a>x saved, x-input>a-input saved");
}
END_TEST

START_TEST(an_id_alone_makes_no_desk)
{
    open_site((const char *[]){"a", "b", "x-usb", "x-input", "a-usb", "b-usb", "x", "y", "z"});
    bar_stop("z");
    *bar_node("z") = (struct bar_node){
        .id = "a-input", .name = "a-input", .role = YK_ROLE_PRODUCER, .kind = YK_KIND_USB};
    bar_power("a-input", true);
    trace_switch_off("x-usb");
    STATE("root", "sources", "desk_part", "- true true - - -");
    STATE("root", "screens", "desk_part", "- - - true");
    STATE("root", "screens", "spares", "[] [] [] [\"x-input\"]");
    CALL("marc PUT /salvos/p {'record':['x-input']}", "ok");

    bar_node("a-input")->media = INPUT_MEDIA(1);
    bar_power("a-input", true);
    bar_pass(5 * YK_SECOND);
    trace_switch_off("a-input");
    bar_control(true);
    bar_pass(10 * YK_SECOND);
    DESKS("anna", "keyboard fault");
    STATE("root", "screens", "spares", "[] [] [] []");
    CALL("marc PUT /salvos/p {'record':['x-input']}", "400 syntax");
}
END_TEST

START_TEST(a_keyboard_is_named_after_its_owner_unless_it_was_renamed)
{
    open_with_keyboards();
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar.nodes[i].traits.can |= YK_SETTING_BIT(YK_SETTING_NAME);
        bar_describe(bar.nodes[i].id);
    }
    CALL("root PUT /screens/a {'name':'Front desk'}", "ok");
    CALL("root PUT /sources/x {'name':'Till'}", "ok");
    NAMED("/sources/a-input", "Front desk keyboard");
    NAMED("/screens/x-input", "Till keyboard");
    SETTLE();
    ck_assert_str_eq(bar_node("x-input")->settings.name, "Till keyboard");

    bar_set("x", YK_SETTING_NAME, "Edit PC");
    SETTLE();
    NAMED("/screens/x-input", "Edit PC keyboard");

    CALL("root PUT /sources/a-input {'name':'Red keyboard'}", "ok");
    CALL("root PUT /screens/a {'name':'Back desk'}", "ok");
    trace_restart();
    NAMED("/sources/a-input", "Red keyboard");
    CALL("root PUT /sources/a-input {'name':null}", "ok");
    bar_pass(10 * YK_SECOND);
    NAMED("/sources/a-input", "Back desk keyboard");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_previous_port_is_unpaired_first,
        a_second_desk_watches_until_the_first_leaves,
        a_port_that_another_tool_frees_goes_to_the_watcher,
        a_node_that_was_removed_from_its_host_is_not_paired,
        a_schedule_swaps_two_desks,
        presets_record_no_port_but_may_assign_one,
        a_locked_port_stays_as_it_is,
        a_restart_keeps_the_links_and_moves_nothing,
        an_offline_computer_does_not_hold_the_desk,
        links_pass_to_a_replacement_and_end_with_a_removal,
        a_node_has_one_link_of_a_fitting_kind,
        usb_devices_go_with_a_keyboard_that_switches_itself,
        control_pairs_a_keyboard_only_if_both_ends_are_linked,
        a_keyboard_that_follows_its_screen_is_logged_only_past_a_lock,
        an_id_alone_makes_no_desk,
        a_keyboard_is_named_after_its_owner_unless_it_was_renamed,
        NULL,
    };

    return suite_main("control desks", tests);
}
