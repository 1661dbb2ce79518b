/* A USB source moves from one port to the next (docs/control/switching.md#usb-sources). */
#include "unit/schedule_trace.h"

/* The ports are seat, patio and tv-10 (in Anna's room), and the sources keys and news. */
static void open_office(void)
{
    static const char *const ids[] = {"patio", "tv-10", "news"};

    trace_open();
    for (size_t i = 0; i < sizeof ids / sizeof *ids; i++) {
        bar_node(ids[i])->kind = YK_KIND_USB;
        bar_power(ids[i], true);
    }
    bar_pass(5 * YK_SECOND);
    CALL(SWITCH("marc", "seat", "keys"), "seat>keys saved");
    SENT("seat>keys");
}

START_TEST(the_holder_is_unpaired_first_and_undo_reverts_both)
{
    open_office();
    CALL("marc POST /switch {'screens':['patio'],'source':'keys','dry':true}",
         "patio>keys saved, seat> saved");
    CALL(SWITCH("marc", "patio", "keys"), "patio>keys saved, seat> saved");
    SENT("seat> patio>keys");
    ck_assert_str_eq(trace_members(json_object_get(NEWEST_ROW("root"), "lines"), "released"),
                     "- true");
    CALL("marc POST /undo {}", "patio> saved, seat>keys saved");
    SENT("patio> seat>keys");
}
END_TEST

START_TEST(locks_and_rooms_protect_the_holder)
{
    open_office();
    CALL(SWITCH("anna", "tv-10", "keys"), "tv-10>keys in-use");
    CALL("marc PUT /locks {'screens':['seat']}", "ok");
    CALL("anna POST /switch {'screens':['tv-10'],'source':'keys'}",
         "409 in-use, tv-10>keys in-use");
    CALL(SWITCH("root", "tv-10", "keys"), "tv-10>keys locked");
    ck_assert_str_eq(trace_members(json_object_get(NEWEST_ROW("root"), "lines"), "holder"), "seat");
    char *row = json_dumps(NEWEST_ROW("anna"), 0);

    ck_assert(strstr(row, "in-use") != NULL && strstr(row, "seat") == NULL &&
              strstr(row, "marc") == NULL);
    free(row);
    SENT("");
}
END_TEST

START_TEST(several_ports_are_refused_but_a_swap_works)
{
    open_office();
    CALL("marc POST /switch {'screens':['patio','tv-10'],'source':'keys'}",
         "409 several-ports, patio>keys several-ports, tv-10>keys several-ports");
    SENT("");
    CALL(SWITCH("marc", "patio", "news"), "patio>news saved");
    CALL("marc PUT /salvos/swap "
         "{'lines':[{'screen':'seat','source':'news'},{'screen':'patio','source':'keys'}]}",
         "ok");
    CALL("marc POST /salvos/swap/run {}", "seat>news saved, patio>keys saved");
}
END_TEST

START_TEST(a_schedule_moves_a_source)
{
    open_office();
    CALL("marc PUT /salvos/Open {'lines':[{'screen':'patio','source':'keys'}]}", "ok");
    CALL("marc PUT /schedules/open {'salvo':'Open','times':['10:00']," DAILY "}", "ok");
    trace_reach("2027-01-15T10:00Z");
    RAN("open@10:00");
    SENT("seat> patio>keys");
    ck_assert_str_eq(trace_answer(NEWEST_ROW("root")), "patio>keys active, seat> active");

    CALL(SWITCH("root", "seat", "keys"), "seat>keys saved, patio> saved");
    trace_leap("2027-01-16T09:59Z");
    CALL("root PUT /locks {'screens':['seat']}", "ok");
    trace_reach("2027-01-16T10:00Z");
    RAN("open@10:00");
    ck_assert_str_eq(trace_answer(NEWEST_ROW("root")), "patio>keys locked");
    SHOWS("seat", "keys");
}
END_TEST

#define NOTES(lines, wanted)                                                                   \
    ck_assert_str_eq(                                                                          \
        trace_members(trace_get("marc PUT /salvos/a {'lines':[" lines "]}", "notes"), "what"), \
        wanted)

START_TEST(a_preset_for_several_ports_is_saved_with_a_warning)
{
    open_office();
    NOTES("{'screen':'seat','source':'keys'},{'screen':'patio','source':'keys'}", "several-ports");
    NOTES("{'screen':'*','source':'keys'},{'screen':'seat','source':null}", "several-ports");
    NOTES("{'screen':'*','source':'keys'},{'screen':'seat','source':null},"
          "{'screen':'patio','source':'news'}",
          "");
    NOTES("{'screen':'*','source':'sat'},{'screen':'room:Bar','source':'keys'}", "");
    NOTES("{'screen':'seat','source':'keys'},{'screen':'s*','source':'keys'}", "");
}
END_TEST

START_TEST(an_older_preset_for_two_ports_still_switches_its_screens)
{
    open_office();
    bar_control(false);
    json_object_set_new(yk_object_in(json_object_get(bar.disk, "records"), "salvos"), "old",
                        json_pack("{s:b, s:[{s:s, s:s}, {s:s, s:s}, {s:s, s:s}]}", "ask", false,
                                  "lines", "screen", "patio", "source", "keys", "screen", "tv-10",
                                  "source", "keys", "screen", "tv-1", "source", "sat"));
    trace_restart();
    CALL("marc POST /salvos/old/run {'partial':true}",
         "patio>keys several-ports, tv-10>keys several-ports, tv-1>sat saved");
    SENT("tv-1>sat");
    MENTIONS(trace_members(trace_get("marc PUT /salvos/old {'name':'new'}", "notes"), "text"),
             "gives keys to 2 USB ports");
}
END_TEST

START_TEST(an_offline_holder_is_unpaired_when_it_returns_after_a_restart)
{
    open_office();
    trace_switch_off("seat");
    CALL(SWITCH("marc", "patio", "keys"), "patio>keys saved, seat> waiting");
    bar_pass(2 * YK_SECOND);
    bar_control(false);
    bar_control(true);
    bar_power("seat", true);
    bar_pass(10 * YK_SECOND);
    SHOWS("seat", "");
    SHOWS("patio", "keys");
}
END_TEST

START_TEST(an_offline_port_takes_the_source_when_it_returns)
{
    open_office();
    trace_switch_off("patio");
    CALL(SWITCH("marc", "patio", "keys"), "patio>keys waiting, seat> saved");
    CALL(SWITCH("marc", "tv-10", "keys"), "tv-10>keys saved, patio> waiting");
    bar_power("patio", true);
    bar_pass(10 * YK_SECOND);
    SHOWS("patio", "");
    SHOWS("tv-10", "keys");
}
END_TEST

START_TEST(a_replacement_takes_over_from_a_locked_port)
{
    open_office();
    CALL("marc PUT /locks {'screens':['seat']}", "ok");
    trace_switch_off("seat");
    CALL("root PUT /screens/patio {'replaces':'seat'}", "ok");
    bar_pass(5 * YK_SECOND);
    SHOWS("patio", "keys");
    trace_switch_off("keys");
    CALL("root PUT /sources/news {'replaces':'keys'}", "ok");
    bar_pass(5 * YK_SECOND);
    SHOWS("patio", "news");
}
END_TEST

START_TEST(the_last_of_two_quick_moves_wins)
{
    open_office();
    bar_call(SWITCH("marc", "patio", "keys"));
    CALL(SWITCH("root", "tv-10", "keys"), "tv-10>keys saved, patio> saved");
    SHOWS("seat", "");
    SHOWS("patio", "");
}
END_TEST

START_TEST(followers_move_and_swap_sources)
{
    open_office();
    CALL("root PUT /screens/seat {'follows':'tv-1'}", "ok");
    CALL("root PUT /screens/patio {'follows':'tv-2'}", "ok");
    CALL("root PUT /sources/keys {'belongs':'pc'}", "ok");
    CALL("root PUT /sources/news {'belongs':'sat'}", "ok");
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved, patio>keys saved, seat> saved");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved, seat>news saved");
    bar_wait(
        bar_call("anna POST /switch "
                 "{'lines':[{'screen':'tv-1','source':'pc'},{'screen':'tv-2','source':'sat'}]}"));
    SHOWS("seat", "keys");
    SHOWS("patio", "news");
}
END_TEST

static const char *view_of(const char *who, const char *id, const char *member)
{
    json_t *screens = json_object_get(bar_wait(bar_call("%s GET /state", who)), "screens"), *screen;
    size_t i;

    json_array_foreach (screens, i, screen) {
        if (yk_text_is(yk_text_of(screen, "id"), id)) {
            return yk_text_of(screen, member);
        }
    }
    ck_abort_msg("%s is not in the state", id);
}

static void fail_with(const char *id, enum yk_fault fault, const char *text)
{
    bar_node(id)->driver = YK_REPORT_ERROR;
    bar_node(id)->fault = fault;
    bar_node(id)->evidence = text;
    bar_pair(id, "keys");
    bar_pass(5 * YK_SECOND);
}

START_TEST(the_holder_is_named_within_the_rooms_of_the_account)
{
    open_office();
    fail_with("tv-10", YK_FAULT_USB_FAILED, "busy");
    ck_assert_ptr_nonnull(strstr(view_of("root", "tv-10", "why"), "in use at seat"));
    ck_assert_ptr_nonnull(strstr(view_of("anna", "tv-10", "why"), "in use at another port"));
    trace_switch_off("seat");
    ck_assert_ptr_nonnull(strstr(view_of("root", "tv-10", "why"), "which is offline"));
    ck_assert_ptr_nonnull(
        strstr(view_of("anna", "tv-10", "why"), yk_fault_info(YK_FAULT_USB_FAILED)->detail));
    ck_assert_ptr_null(strstr(view_of("anna", "tv-10", "why"), "seat"));
}
END_TEST

START_TEST(a_kept_disk_is_named_at_both_ports)
{
    static const char text[] = "disk 2-4 at /mnt is in use; close its files, or unmount it";

    open_office();
    bar_node("seat")->traits.keeps = yk_id_from("keys");
    bar_node("seat")->driver = YK_REPORT_ERROR;
    bar_node("seat")->fault = YK_FAULT_USB_DISK_BUSY;
    bar_node("seat")->evidence = text;
    bar_pair("seat", "news");
    bar_describe("seat");
    fail_with("tv-10", YK_FAULT_USB_FAILED, "busy");
    trace_switch_off("news"); /* the disk matters more */
    ck_assert_ptr_nonnull(strstr(view_of("root", "seat", "why"), "at /mnt is in use"));
    ck_assert_str_eq(view_of("root", "tv-10", "why"),
                     "the disk is still at Seat: disk 2-4 at /mnt is in use; close its "
                     "files, or unmount it");
    ck_assert_ptr_nonnull(
        strstr(view_of("anna", "tv-10", "why"), yk_fault_info(YK_FAULT_USB_DISK_BUSY)->detail));
    ck_assert_ptr_null(strstr(view_of("anna", "tv-10", "why"), "/mnt"));
    bar_node("keys")->driver = YK_REPORT_ERROR; /* it lacks another device */
    bar_node("keys")->fault = YK_FAULT_USB_FAILED;
    bar_pass(5 * YK_SECOND);
    ck_assert_ptr_nonnull(strstr(view_of("root", "tv-10", "why"), "the disk is still at Seat"));
    bar_node("keys")->driver = 0;
    bar_node("keys")->fault = YK_FAULT_NONE;
    bar_node("seat")->traits.keeps = yk_id_from("other");
    bar_describe("seat");
    bar_pass(5 * YK_SECOND);
    ck_assert_str_eq(view_of("root", "tv-10", "why"), "busy");
}
END_TEST

START_TEST(a_server_that_stops_leaves_no_source_without_a_port)
{
    open_office();
    bar_node("seat")->is_deaf = true;
    bar_call(SWITCH("marc", "patio", "keys"));
    bar_pass(500 * YK_MS);
    SENT("seat>");
    bar_step((struct yk_control_input){.kind = YK_CONTROL_STOP});
    bar_pass(100 * YK_MS);
    SENT("patio>keys");
}
END_TEST

START_TEST(a_source_without_devices_is_no_fault)
{
    open_office();
    bar_node("keys")->media = "";
    bar_power("keys", true);
    bar_pass(10 * YK_SECOND);
    const struct yk_id seat = yk_id_from("seat");

    ck_assert_int_eq(yk_peers_find(&yk_control_observer(bar.control)->site.peers, &seat)->state,
                     YK_STATE_PENDING);
    ck_assert_str_eq(view_of("root", "seat", "look"), "ok");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        the_holder_is_unpaired_first_and_undo_reverts_both,
        locks_and_rooms_protect_the_holder,
        several_ports_are_refused_but_a_swap_works,
        a_schedule_moves_a_source,
        a_preset_for_several_ports_is_saved_with_a_warning,
        an_older_preset_for_two_ports_still_switches_its_screens,
        an_offline_holder_is_unpaired_when_it_returns_after_a_restart,
        an_offline_port_takes_the_source_when_it_returns,
        a_replacement_takes_over_from_a_locked_port,
        the_last_of_two_quick_moves_wins,
        followers_move_and_swap_sources,
        the_holder_is_named_within_the_rooms_of_the_account,
        a_kept_disk_is_named_at_both_ports,
        a_server_that_stops_leaves_no_source_without_a_port,
        a_source_without_devices_is_no_fault,
        NULL,
    };

    return suite_main("control moves", tests);
}
