/* What happens to a switch (docs/control/switching.md), rule by rule. */
#include "unit/control_trace.h"

static void open_desk(void)
{
    trace_open();
    CALL("root PUT /screens/seat {'follows':'tv-1'}", "ok");
    CALL("root PUT /sources/keys {'belongs':'pc'}", "ok");
}

START_TEST(role_and_rooms_decide_first)
{
    trace_open();
    CALL("root PUT /accounts/vera {'role':'viewer'}", "ok");
    CALL("marc PUT /locks {'screens':['patio']}", "ok");
    CALL(SWITCH("nobody", "tv-1", "sat"), "403 forbidden");
    CALL(SWITCH("vera", "tv-1", "sat"), "403 forbidden");
    CALL(SWITCH("anna", "patio", "keys"), "404 unknown");
    SENT("");
    CALL(SWITCH("anna", "*", "sat"), "tv-1>sat saved, tv-2>sat saved, tv-10>sat saved");
}
END_TEST

START_TEST(without_partial_one_line_stops_all)
{
    trace_open();
    CALL("root PUT /rooms/Bar {'sources':['news']}", "ok");
    CALL("marc PUT /locks {'screens':['tv-2']}", "ok");
    CALL("root POST /switch {'screens':['tv-*','patio'],'source':'news'}",
         "403 forbidden, patio>news forbidden, tv-2>news locked");
    CALL("root POST /switch {'screens':['seat','tv-*'],'source':'sat'}",
         "409 locked, seat>sat kind-mismatch, tv-2>sat locked");
    CALL("root POST /switch {'screens':['seat','tv-1'],'source':'sat'}",
         "409 kind-mismatch, seat>sat kind-mismatch");
    CALL("root POST /switch {'screens':['tv-1'],'previous':true}",
         "409 no-previous, tv-1> no-previous");
    SENT("");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("root"), "what"), "lock");
    CALL(SWITCH("anna", "room:bar", "sat"), "tv-1>sat saved, tv-2>sat locked, tv-10>sat saved");
}
END_TEST

START_TEST(what_is_unknown_stops_all_in_any_case)
{
    trace_open();
    CALL(SWITCH("marc", "tv-1','tv-3", "sat"), "404 unknown");
    CALL(SWITCH("marc", "tv-1','foyer-*", "sat"), "404 unknown");
    CALL(SWITCH("marc", "tv-1", "tv-1"), "404 unknown");
    ck_assert_str_eq(trace_members(trace_get(SWITCH("marc", "tv-1", "newz"), "near"), NULL),
                     "news");
    ck_assert_str_eq(trace_members(trace_get(SWITCH("anna", "patoi", "sat"), "near"), NULL), "");
    SENT("");
}
END_TEST

static void announce_name(const char *id, const char *name)
{
    bar_node(id)->name = name;
    bar_power(id, true);
    bar_pass(5 * YK_SECOND);
}

START_TEST(an_id_wins_over_a_name_and_equal_names_are_an_error)
{
    trace_open();
    announce_name("patio", "tv-1");
    CALL(SWITCH("marc", "TV-1", "satellite"), "tv-1>sat saved");
    announce_name("patio", "TV 2");
    ck_assert_str_eq(trace_members(trace_get(SWITCH("marc", "tv 2", "sat"), "near"), NULL),
                     "patio tv-2");
    CALL(SWITCH("anna", "tv 2", "sat"), "tv-2>sat saved");
    CALL("root PUT /screens/patio {'name':'TV [2]'}", "ok");
    CALL(SWITCH("marc", "TV [2]", "sat"), "patio>sat saved");
}
END_TEST

START_TEST(a_named_screen_is_no_part_of_the_patterns_beside_it)
{
    trace_open();
    CALL("marc POST /switch "
         "{'lines':[{'screen':'tv-*','source':'sat'},{'screen':'tv-2','source':null}]}",
         "tv-2> saved, tv-1>sat saved, tv-10>sat saved");
    CALL("marc POST /switch "
         "{'lines':[{'screen':'tv-*','source':'sat'},{'screen':'*','source':'news'}]}",
         "400 twice");
    CALL("marc POST /switch {'lines':[{'screen':'tv-1','source':'sat'},{'screen':'TV "
         "1','source':'news'}]}",
         "400 twice");
    CALL(SWITCH("marc", "*", "keys"), "seat>keys saved");
}
END_TEST

START_TEST(what_comes_after_the_answer_changes_the_row)
{
    trace_open();
    trace_switch_off("news");
    bar_node("tv-10")->driver = YK_REPORT_ERROR;
    CALL("marc POST /switch "
         "{'lines':[{'screen':'tv-*','source':'sat'},{'screen':'tv-2','source':'news'}]}",
         "tv-2>news saved, tv-1>sat saved, tv-10>sat saved");
    bar_pass(900 * YK_MS);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("marc")),
                     "tv-2>news pending, tv-1>sat active, tv-10>sat error");
    STATE("anna", "screens", "look", "ok nosource failed");
}
END_TEST

START_TEST(a_players_evidence_gives_the_look_and_its_time)
{
    json_t *screens;

    trace_open();
    bar_node("tv-10")->driver = YK_REPORT_PENDING;
    bar_node("tv-10")->fault = YK_FAULT_PLAYER_FAILED;
    CALL(SWITCH("anna", "tv-*", "sat"), "tv-1>sat saved, tv-2>sat saved, tv-10>sat saved");
    bar_pass(30 * YK_SECOND);
    bar_node("tv-2")->fault = YK_FAULT_PACKET_LOSS;
    bar_pass(10 * YK_SECOND);
    STATE("anna", "screens", "look", "ok broken failed");
    screens = trace_get("anna GET /state", "screens");
    ck_assert_double_gt(json_real_value(json_object_get(json_array_get(screens, 1), "since")),
                        json_real_value(json_object_get(json_array_get(screens, 0), "since")) + 25);
}
END_TEST

START_TEST(a_screen_that_is_off_holds_up_no_other_and_follows_when_it_is_back)
{
    yk_time start;

    trace_open();
    trace_switch_off("tv-2");
    start = bar.now;
    CALL(SWITCH("anna", "*", "sat"), "tv-1>sat saved, tv-2>sat waiting, tv-10>sat saved");
    ck_assert_uint_lt(bar.now - start, 10 * YK_MS);
    STATE("anna", "screens", "shows", "sat - sat");
    bar_pass(5 * YK_SECOND);
    for (size_t i = 0; i < BAR_NODES; i++) { /* nobody remembers it but control */
        bar_power(bar.nodes[i].id, true);
    }
    bar_pass(5 * YK_SECOND);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")),
                     "tv-1>sat active, tv-2>sat active, tv-10>sat active");
}
END_TEST

START_TEST(nothing_is_promised_without_an_answer_or_an_agent_that_remembers)
{
    trace_open();
    bar_node("tv-1")->is_deaf = true;
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat unanswered");
    for (size_t i = 0; i < BAR_NODES; i++) {
        trace_switch_off(bar.nodes[i].id);
    }
    CALL(SWITCH("anna", "tv-2", "sat"), "tv-2>sat unanswered");
    bar_step(
        (struct yk_control_input){.kind = YK_CONTROL_NETWORK, .as.network_problem = "no cable"});
    CALL(SWITCH("anna", "tv-2", "sat"), "503 network");
}
END_TEST

START_TEST(a_dry_run_says_what_would_come)
{
    open_desk();
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
    trace_switch_off("tv-10");
    CALL("anna POST /switch {'screens':['*'],'source':'pc','dry':true}",
         "tv-1>pc saved, tv-2>pc active, tv-10>pc waiting, seat>keys saved");
    SENT("tv-2>pc");
    ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")), "tv-2>pc active");
}
END_TEST

START_TEST(of_the_switches_that_come_meanwhile_only_the_newest_is_sent)
{
    uint64_t first;

    trace_open();
    first = bar_call(SWITCH("anna", "tv-1", "sat"));
    bar_call(SWITCH("anna", "tv-1", "news"));
    CALL(SWITCH("anna", "tv-1", "pc"), "tv-1>pc saved");
    ANSWER(first, "tv-1>sat saved");
    ANSWER(first + 1, "tv-1>news superseded");
    SENT("tv-1>sat tv-1>pc");
    CALL("anna POST /undo", "tv-1>sat saved");
    CALL("anna POST /undo", "tv-1> saved");
}
END_TEST

START_TEST(a_switch_without_an_answer_holds_up_the_next_for_500_ms)
{
    uint64_t first;

    trace_open();
    bar_node("tv-1")->is_deaf = true;
    first = bar_call(SWITCH("anna", "tv-1", "sat"));
    bar_call(SWITCH("anna", "tv-1", "news"));
    bar_pass(499 * YK_MS);
    SENT("tv-1>sat");
    ANSWER(first, "tv-1>sat superseded");
    SENT("tv-1>news");
    first = bar_call(SWITCH("anna", "tv-1", "pc"));
    CALL("marc PUT /locks {'screens':['tv-1']}", "ok");
    ANSWER(first, "tv-1>pc locked");
}
END_TEST

START_TEST(what_is_shown_is_sent_again_and_changes_neither_previous_nor_undo)
{
    trace_open();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    CALL(SWITCH("marc", "tv-1", "news"), "tv-1>news saved");
    SENT("tv-1>sat tv-1>news tv-1>news");
    STATE("anna", "screens", "before", "sat - -");
    ck_assert(!yk_flag_of(trace_get("marc GET /state", "me"), "may_undo"));
    ck_assert(yk_flag_of(trace_get("anna GET /state", "me"), "may_undo"));
    CALL("marc POST /undo", "409 nothing-to-undo");
    CALL("anna POST /undo", "tv-1>sat saved");
    CALL("anna POST /switch {'screens':['tv-1'],'previous':true}", "tv-1> saved");
    ck_assert_ptr_eq(trace_get(SWITCH("marc", "tv-2", "sat"), "may_undo"), json_true());
    ck_assert_ptr_eq(trace_get("marc POST /undo", "may_undo"), json_false());
}
END_TEST

START_TEST(a_screen_that_has_lost_its_state_is_believed)
{
    trace_open();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    bar_pass(YK_SECOND);
    bar_node("tv-1")->disk.pairing = (struct yk_pairing){.version.n = 0};
    bar_node("tv-1")->is_deaf = true;
    bar_power("tv-1", true);
    bar_pass(YK_SECOND);
    STATE("anna", "screens", "shows", "sat - -"); /* it may be an older announcement */
    bar_pass(10 * YK_SECOND);
    STATE("anna", "screens", "shows", "- - -");
}
END_TEST

START_TEST(a_version_that_was_guessed_is_written_again)
{
    trace_open();
    bar_pass(YK_SECOND);
    bar_control(false);
    bar_pair("tv-1", "news");
    bar_pass(YK_SECOND);
    bar_control(true);
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    CALL("anna POST /undo", "tv-1>news saved");
}
END_TEST

START_TEST(a_foreign_switch_supersedes_and_is_logged_with_its_sender)
{
    uint64_t ticket;

    trace_open();
    CALL("anna PUT /locks {'screens':['tv-1']}", "ok");
    bar_node("tv-1")->is_deaf = true;
    ticket = bar_call(SWITCH("anna", "tv-1", "sat"));
    bar_pass(5 * YK_MS);
    bar_node("tv-1")->is_deaf = false;
    bar_pair("tv-1", "news");
    bar_pair("tv-2", "news");
    ANSWER(ticket, "tv-1>sat superseded");
    bar_pass(YK_SECOND);
    ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")), "tv-1>news saved, tv-2>news saved");
    ck_assert_str_eq(yk_text_of(NEWEST_ROW("anna"), "sender"), "cli-desk");
    ck_assert(yk_flag_of(NEWEST_ROW("anna"), "past_lock"));
    ANSWER(
        bar_call("anna POST /undo {'request':%lld}", yk_integer_of(NEWEST_ROW("anna"), "request")),
        "tv-1> saved, tv-2> saved");
    CALL("anna POST /undo", "tv-1>news saved, tv-2>news saved");
}
END_TEST

/* The one sender that the rig lets a test name is an account. */
START_TEST(a_superseded_switch_names_no_node_or_desk)
{
    static const char *const senders[] = {"patio", "desk-a-0123456789abcdef"};

    trace_open();
    bar_node("tv-1")->is_deaf = true;
    for (size_t i = 0; i < sizeof senders / sizeof *senders; i++) {
        bar_wait(bar_call("root PUT /accounts/%s {'role':'staff'}", senders[i]));

        uint64_t ticket = bar_call(SWITCH("anna", "tv-1", "sat"));

        bar_wait(bar_call(SWITCH("%s", "tv-1", "news"), senders[i]));
        ck_assert_str_eq(
            yk_text_of(json_array_get(json_object_get(bar_wait(ticket), "results"), 0), "text"),
            "overridden by a later switch from somebody");
    }
}
END_TEST

START_TEST(a_follower_goes_after_its_leader_and_needs_no_right)
{
    open_desk();
    CALL(SWITCH("anna", "tv-1", "pc"), "tv-1>pc saved, seat>keys saved");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved, seat> saved");
    CALL("anna POST /undo", "tv-1>pc saved, seat>keys saved");
    CALL("anna POST /undo", "tv-1> saved, seat> saved");
    CALL("marc POST /switch "
         "{'lines':[{'screen':'tv-1','source':'sat'},{'screen':'seat','source':'keys'}]}",
         "tv-1>sat saved, seat>keys saved");
    CALL("marc PUT /locks {'screens':['seat']}", "ok");
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved, seat> locked");
}
END_TEST

START_TEST(a_follower_stays_until_its_leader_has_acknowledged)
{
    open_desk();
    trace_switch_off("tv-1");
    CALL(SWITCH("anna", "tv-1", "pc"), "tv-1>pc waiting");
    bar_pass(YK_SECOND);
    bar_control(true);
    bar_pass(60 * YK_SECOND);
    SHOWS("seat", "");
    bar_power("tv-1", true);
    bar_pass(5 * YK_SECOND);
    SHOWS("seat", "keys");
    CALL("anna POST /undo", "tv-1> saved, seat> saved");
}
END_TEST

START_TEST(a_follower_follows_foreign_switches_also_from_before_the_start)
{
    open_desk();
    bar_pair("tv-1", "pc");
    bar_pass(YK_SECOND);
    SENT("seat>keys");
    bar_control(false);
    bar_pair("tv-1", "sat");
    bar_pass(YK_SECOND);
    bar_control(true);
    bar_pass(10 * YK_SECOND);
    SENT("seat>");
    STATE("anna", "screens", "shows", "sat - -");
    bar_control(true);
    bar_pass(10 * YK_SECOND);
    SENT("");
}
END_TEST

START_TEST(a_follower_that_was_switched_in_the_outage_too_stays)
{
    for (int is_heard_first = 0; is_heard_first < 2; is_heard_first++) {
        trace_open();
        CALL("root PUT /screens/tv-2 {'follows':'tv-1'}", "ok");
        bar_control(false);
        bar_pair("tv-1", "sat");
        bar_pair("tv-2", "news");
        bar_pass(YK_SECOND);
        bar_power(is_heard_first ? "tv-1" : "tv-2", false);
        bar_control(true);
        bar_pass(10 * YK_SECOND);
        bar_power(is_heard_first ? "tv-1" : "tv-2", true);
        bar_pass(10 * YK_SECOND);
        SENT("");
    }
}
END_TEST

START_TEST(a_follower_catches_up_after_its_lock_unless_it_was_switched_by_name)
{
    for (int is_switched = 0; is_switched < 2; is_switched++) {
        trace_open();
        CALL("root PUT /screens/tv-2 {'follows':'tv-1'}", "ok");
        CALL("marc PUT /locks {'screens':['tv-2'],'minutes':1}", "ok");
        CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved, tv-2>sat locked");
        if (is_switched) {
            CALL(SWITCH("marc", "tv-2", "news"), "tv-2>news saved");
        }
        bar_pass(5 * YK_SECOND);
        trace_sent();
        bar_control(true);
        bar_pass(50 * YK_SECOND);
        SENT("");
        bar_pass(10 * YK_SECOND);
        SENT(is_switched ? "" : "tv-2>sat");
    }
}
END_TEST

START_TEST(a_chain_of_followers_is_refused)
{
    open_desk();
    CALL("root PUT /screens/tv-1 {'follows':'tv-2'}", "400 syntax");
    CALL("root PUT /screens/tv-2 {'follows':'seat'}", "400 syntax");
    CALL("root PUT /screens/tv-2 {'follows':'tv-2'}", "400 syntax");
    CALL("root PUT /sources/pc {'belongs':'keys'}", "409 kind-mismatch");
}
END_TEST

START_TEST(undo_leaves_what_others_have_switched_or_locked)
{
    trace_open();
    CALL(SWITCH("marc", "patio", "pc"), "patio>pc saved");
    CALL(SWITCH("marc", "tv-*", "sat"), "tv-1>sat saved, tv-2>sat saved, tv-10>sat saved");
    CALL(SWITCH("marc@2", "tv-1", "news"), "tv-1>news saved");
    CALL(SWITCH("marc@2", "tv-1", "sat"), "tv-1>sat saved");
    CALL("anna PUT /locks {'screens':['tv-2']}", "ok");
    trace_switch_off("tv-10");
    bar_pair("tv-10", "news");
    bar_pass(YK_SECOND);
    CALL("marc POST /undo", "tv-1> superseded, tv-2> locked, tv-10> superseded");
    CALL("anna DELETE /locks/tv-2", "ok");
    CALL("marc POST /undo", "tv-1> superseded, tv-2> saved, tv-10> superseded");
    CALL("marc POST /undo", "patio> saved");
}
END_TEST

START_TEST(undo_leaves_a_follower_that_somebody_else_has_switched)
{
    open_desk();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved, seat> saved");
    CALL(SWITCH("marc", "seat", "keys"), "seat>keys saved");
    CALL("anna POST /undo", "tv-1> saved, seat> superseded");
}
END_TEST

START_TEST(undo_goes_back_20_requests_and_12_hours)
{
    trace_open();
    for (int i = 0; i < 30; i++) {
        bar_wait(bar_call(SWITCH("anna", "tv-1", "%s"), i % 2 == 0 ? "sat" : "news"));
    }
    for (int i = 0; i < 20; i++) {
        CALL("anna POST /undo", i % 2 == 0 ? "tv-1>sat saved" : "tv-1>news saved");
    }
    CALL("anna POST /undo", "409 nothing-to-undo");
    CALL(SWITCH("anna", "tv-1", "pc"), "tv-1>pc saved");
    for (size_t i = 0; i < BAR_NODES; i++) { /* time passes faster without them */
        bar_power(bar.nodes[i].id, false);
    }
    bar_pass(12 * YK_HOUR);
    CALL("anna POST /undo", "409 nothing-to-undo");
}
END_TEST

START_TEST(a_row_is_put_back_with_the_rights_of_who_asks)
{
    json_int_t request;

    trace_open();
    request = json_integer_value(trace_get(SWITCH("marc", "*", "sat"), "request"));
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    CALL(SWITCH("marc", "tv-2", "news"), "tv-2>news saved");
    ANSWER(bar_call("anna POST /undo {'request':%lld}", request),
           "tv-1> superseded, tv-2> superseded, tv-10> saved");
    CALL("anna POST /undo {'request':5}", "404 unknown");
}
END_TEST

START_TEST(a_clock_that_was_ahead_does_not_leave_control_unheard)
{
    trace_open();
    bar.clock_ahead_ns = 5 * YK_HOUR;
    bar_control(true);
    bar_step_clock(-5 * 3600);
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        role_and_rooms_decide_first,
        without_partial_one_line_stops_all,
        what_is_unknown_stops_all_in_any_case,
        an_id_wins_over_a_name_and_equal_names_are_an_error,
        a_named_screen_is_no_part_of_the_patterns_beside_it,
        what_comes_after_the_answer_changes_the_row,
        a_players_evidence_gives_the_look_and_its_time,
        a_screen_that_is_off_holds_up_no_other_and_follows_when_it_is_back,
        nothing_is_promised_without_an_answer_or_an_agent_that_remembers,
        a_dry_run_says_what_would_come,
        of_the_switches_that_come_meanwhile_only_the_newest_is_sent,
        a_switch_without_an_answer_holds_up_the_next_for_500_ms,
        what_is_shown_is_sent_again_and_changes_neither_previous_nor_undo,
        a_screen_that_has_lost_its_state_is_believed,
        a_version_that_was_guessed_is_written_again,
        a_foreign_switch_supersedes_and_is_logged_with_its_sender,
        a_superseded_switch_names_no_node_or_desk,
        a_follower_goes_after_its_leader_and_needs_no_right,
        a_follower_stays_until_its_leader_has_acknowledged,
        a_follower_follows_foreign_switches_also_from_before_the_start,
        a_follower_that_was_switched_in_the_outage_too_stays,
        a_follower_catches_up_after_its_lock_unless_it_was_switched_by_name,
        a_chain_of_followers_is_refused,
        undo_leaves_what_others_have_switched_or_locked,
        undo_leaves_a_follower_that_somebody_else_has_switched,
        undo_goes_back_20_requests_and_12_hours,
        a_row_is_put_back_with_the_rights_of_who_asks,
        a_clock_that_was_ahead_does_not_leave_control_unheard,
        NULL,
    };

    return suite_main("control switch", tests);
}
