/* A USB source moves from one port to the next (docs/control/switching.md#usb-sources). */
#include "unit/control_trace.h"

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
    ck_assert_str_eq(view_of("anna", "tv-10", "why"), "busy");
}
END_TEST

START_TEST(an_older_port_is_told_to_upgrade_only_for_an_encrypted_source)
{
    open_office();
    fail_with("patio", YK_FAULT_BAD_MEDIA, "media.port: missing; add the TCP port of usbipd");
    ck_assert_ptr_null(strstr(view_of("root", "patio", "why"), "0.3.0"));
    bar_node("keys")->media = "{\"busids\":[\"1-1\"],\"host\":\"10.0.0.9\",\"tls_port\":3240}";
    bar_power("keys", true);
    bar_pass(10 * YK_SECOND);
    ck_assert_ptr_nonnull(strstr(view_of("root", "patio", "why"), "needs yoke 0.3.0 or later"));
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
        an_offline_holder_is_unpaired_when_it_returns_after_a_restart,
        the_last_of_two_quick_moves_wins,
        followers_move_and_swap_sources,
        the_holder_is_named_within_the_rooms_of_the_account,
        an_older_port_is_told_to_upgrade_only_for_an_encrypted_source,
        a_source_without_devices_is_no_fault,
        NULL,
    };

    return suite_main("control moves", tests);
}
