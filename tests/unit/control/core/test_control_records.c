/* What control keeps: locks, salvos, rooms, numbers and accounts (docs/control/switching.md). */
#include "unit/control_trace.h"

/* What one account was told since the last look: "what id", with "-" before what is gone. */
static const char *events_of(const char *account)
{
    json_t *item;
    size_t i;

    trace[0] = 0;
    json_array_foreach (bar.events, i, item) {
        const char *what = yk_text_of(json_array_get(item, 1), "what");
        const json_t *object = json_object_get(json_array_get(item, 1), what);

        if (yk_text_is(json_string_value(json_array_get(item, 0)), account)) {
            yk_append(trace, sizeof trace, ", ", "%s%s %s", yk_flag_of(object, "gone") ? "-" : "",
                      what != NULL ? what : "the",
                      what == NULL
                          ? "end"
                          : yk_text_of(object, yk_text_is(what, "switch") ? "what" : "id"));
        }
    }
    json_array_clear(bar.events);
    return trace;
}

START_TEST(locks_are_all_or_none_and_their_owner_switches)
{
    trace_open();
    CALL("marc PUT /locks {'screens':['tv-2'],'minutes':1}", "ok");
    CALL("anna PUT /locks {'screens':['*']}", "409 locked, tv-2> locked");
    CALL("anna PUT /locks {'screens':['tv-1','patio']}", "404 unknown");
    CALL("anna PUT /locks {'screens':['tv-1'],'minutes':1441}", "400 syntax");
    STATE("root", "locks", "screen", "tv-2");
    CALL(SWITCH("marc@2", "tv-2", "sat"), "tv-2>sat saved");
    CALL(SWITCH("root", "tv-2", "news"), "tv-2>news locked");
    bar_pass(60 * YK_SECOND);
    CALL(SWITCH("anna", "tv-2", "news"), "tv-2>news saved");
}
END_TEST

START_TEST(of_two_locks_at_one_instant_the_first_wins)
{
    trace_open();
    bar_call("marc PUT /locks {'screens':['tv-1']}");
    CALL("anna PUT /locks {'screens':['tv-1']}", "409 locked, tv-1> locked");
}
END_TEST

START_TEST(an_admin_ends_a_lock_with_a_reason_and_the_owner_is_told)
{
    trace_open();
    CALL("anna PUT /locks {'screens':['tv-1']}", "ok");
    CALL("anna GET /events", "ok");
    CALL("marc DELETE /locks/tv-1 {'reason':'mine'}", "409 locked, tv-1> locked");
    CALL("root DELETE /locks/tv-1", "400 reason-missing");
    CALL("root DELETE /locks/tv-1 {'reason':'fire drill'}", "ok");
    ck_assert_str_eq(events_of("anna"), "screen tv-1, -lock tv-1, switch unlock");
    bar_control(true);
    STATE("anna", "notes", "text", YK_CONTROL_OPEN " root removed anna's lock: fire drill");
    STATE("marc", "notes", "what", "open");
    CALL("anna DELETE /locks/tv-1", "404 unknown");
}
END_TEST

START_TEST(a_step_of_the_clock_moves_no_end_and_after_a_restart_until_counts)
{
    trace_open();
    bar_call("marc PUT /locks {'screens':['tv-1']}");
    bar_step_clock(3000);
    bar_pass(YK_SECOND);
    bar_step_clock(-1000);
    bar_pass(YK_SECOND);
    STATE("root", "locks", "left_ms", "1798000");
    bar.clock_ahead_ns += 1000 * YK_SECOND;
    bar_control(true);
    bar_pass(YK_SECOND);
    STATE("root", "locks", "left_ms", "797000");
    bar.clock_ahead_ns = -100000 * (int64_t)YK_HOUR; /* a board without a clock */
    bar_control(true);
    STATE("root", "locks", "left_ms", "1800000");
}
END_TEST

START_TEST(a_salvo_is_recorded_and_run)
{
    trace_open();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    CALL("anna PUT /salvos/Half%2Ftime {'record':['room:Bar']}", "ok");
    CALL("anna PUT /salvos/Half%2Ftime {'ask':true}", "ok");
    CALL(SWITCH("anna", "tv-2", "news"), "tv-2>news saved");
    CALL("anna POST /salvos/half%2ftime/run {'dry':true}",
         "tv-1>sat active, tv-2> saved, tv-10> active");
    CALL("anna POST /salvos/Half%2Ftime/run", "tv-1>sat saved, tv-2> saved, tv-10> saved");
    CALL("anna POST /undo", "tv-2>news saved");
    CALL("anna DELETE /salvos/Half%2Ftime", "ok");
    CALL("anna POST /salvos/Half%2Ftime/run", "404 unknown");
}
END_TEST

START_TEST(what_is_unknown_when_a_salvo_runs_has_a_line)
{
    trace_open();
    CALL("marc PUT /salvos/open "
         "{'lines':[{'screen':'room:Bar','source':'sat'},{'screen':'Patio','source':'News'}]}",
         "ok");
    CALL("root DELETE /rooms/Bar", "ok");
    CALL("marc POST /salvos/open/run", "404 unknown");
    CALL("marc POST /salvos/open/run {'partial':true}", "patio>news saved, room:Bar>sat unknown");
}
END_TEST

START_TEST(operators_keep_the_salvos_of_their_rooms)
{
    trace_open();
    CALL("anna PUT /salvos/close {'lines':[{'screen':'*','source':null}]}", "403 forbidden");
    CALL("marc PUT /salvos/close {'lines':[{'screen':'*','source':null}]}", "ok");
    CALL("marc PUT /salvos/outside {'record':['patio']}", "ok");
    STATE("anna", "salvos", "name", "close");
    CALL("anna PUT /salvos/outside {'record':['tv-1']}", "403 forbidden");
    CALL("anna DELETE /salvos/close", "403 forbidden");
    CALL("anna POST /salvos/outside/run", "404 unknown");
    CALL("anna POST /salvos/close/run", "tv-1> saved, tv-2> saved, tv-10> saved");
}
END_TEST

START_TEST(an_account_sees_its_rooms_in_state_stream_and_log)
{
    trace_open();
    CALL("anna GET /events", "ok");
    CALL("marc PUT /locks {'screens':['patio']}", "ok");
    CALL(SWITCH("marc", "patio", "sat"), "patio>sat saved");
    CALL("marc PUT /salvos/outside {'record':['patio']}", "ok");
    CALL("marc DELETE /salvos/outside", "ok");
    ck_assert_str_eq(events_of("anna"), "");
    STATE("anna", "locks", "screen", "");
    ck_assert_ptr_null(NEWEST_ROW("anna"));
    CALL("root PUT /rooms/Yard {'screens':['tv-1'],'sources':['pc'],'place':1}", "ok");
    ck_assert_str_eq(events_of("anna"),
                     "room Bar, -screen tv-1, screen tv-2, screen tv-10, -source pc");
    STATE("marc", "rooms", "name", "Yard Bar");
    CALL("root DELETE /accounts/anna", "ok");
    ck_assert_str_eq(events_of("anna"), "the end");
}
END_TEST

START_TEST(a_deleted_room_leaves_none_and_never_all)
{
    trace_open();
    CALL("root DELETE /rooms/Bar", "ok");
    CALL("root PUT /rooms/Bar {'screens':['tv-1']}", "ok");
    CALL("root PUT /accounts/anna {'role':'admin'}", "ok");
    STATE("anna", "screens", "id", "");
    CALL("anna PUT /accounts/anna {'rooms':null}", "403 forbidden");
}
END_TEST

START_TEST(a_source_in_rooms_is_shown_by_their_screens_only)
{
    trace_open();
    CALL("root PUT /rooms/Yard {'screens':['patio'],'sources':['pc']}", "ok");
    CALL(SWITCH("root", "tv-1','patio", "pc"), "tv-1>pc forbidden, patio>pc saved");
    CALL("root DELETE /rooms/Yard", "ok");
    CALL(SWITCH("anna", "tv-1", "pc"), "404 unknown");
    CALL(SWITCH("marc", "tv-1", "pc"), "tv-1>pc saved");
    CALL("root PUT /rooms/Yard {'sources':['pc']}", "ok");
    CALL("marc PUT /sources/pc {'everywhere':true}", "403 forbidden");
    CALL("root PUT /sources/pc {'everywhere':true}", "ok");
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
}
END_TEST

START_TEST(accounts_and_salvos_follow_a_room_to_its_new_name)
{
    trace_open();
    CALL("anna PUT /salvos/close {'lines':[{'screen':'room:Bar','source':null}]}", "ok");
    CALL("marc PUT /salvos/outside {'record':['patio']}", "ok");
    CALL("root PUT /rooms/Bar {'name':''}", "400 syntax");
    CALL("root PUT /rooms/Yard {'name':'Garden'}", "404 unknown");
    CALL("root PUT /rooms/Bar {'name':'Lounge'}", "ok");
    CALL("anna PUT /salvos/close {'name':'OUTSIDE'}", "400 twice");
    CALL("anna PUT /salvos/outside {'name':'mine'}", "400 syntax");
    CALL("anna PUT /salvos/close {'name':'Close'}", "ok");
    bar_control(true);
    bar_pass(10 * YK_SECOND);
    STATE("root", "rooms", "name", "Lounge");
    STATE("anna", "salvos", "name", "Close");
    CALL("anna POST /salvos/close/run", "tv-1> saved, tv-2> saved, tv-10> saved");
}
END_TEST

START_TEST(numbers_are_given_together_and_kept_before_they_are_shown)
{
    trace_open();
    bar.disk_problem = "full";
    bar_pass(15 * YK_SECOND);
    STATE("root", "screens", "number", "- - - - -");
    bar.disk_problem = "";
    bar_pass(15 * YK_SECOND);
    bar_control(true);
    STATE("root", "screens", "id", "patio seat tv-1 tv-2 tv-10");
    STATE("root", "screens", "number", "1 - 2 3 4");
    STATE("root", "sources", "number", "- 1 2 3");
    CALL("root PUT /screens/tv-1 {'number':1}", "ok");
    CALL("marc PUT /screens/tv-1 {'number':2}", "403 forbidden");
    CALL("marc PUT /sources/sat {'note':'Rovers v United'}", "ok");
    CALL("root PUT /screens/tv-2 {'number':null}", "400 syntax");
    trace_switch_off("tv-2");
    CALL("root PUT /screens/tv-2 {'number':null}", "ok");
    STATE("root", "screens", "number", "2 - 1 4");
}
END_TEST

START_TEST(a_successor_gets_the_place_of_a_dead_node)
{
    trace_open();
    CALL("root PUT /screens/seat {'follows':'tv-1'}", "ok");
    CALL("anna PUT /locks {'screens':['tv-1']}", "ok");
    CALL("anna PUT /salvos/one {'lines':[{'screen':'tv-1','source':'sat'}]}", "ok");
    bar_pass(10 * YK_SECOND);
    trace_switch_off("tv-1");
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news waiting");
    CALL("root PUT /screens/patio {'replaces':'tv-1'}", "ok");
    bar_control(true);
    STATE("anna", "screens", "number", "2 3 4");
    STATE("anna", "locks", "screen", "patio");
    CALL("anna POST /undo", "tv-1> unknown");
    CALL("anna POST /salvos/one/run", "patio>sat saved, seat> saved");
}
END_TEST

START_TEST(what_the_database_refuses_has_not_happened_and_switching_goes_on)
{
    trace_open();
    bar.disk_problem = "full";
    CALL("marc PUT /locks {'screens':['tv-1']}", "503 database");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    bar_pass(5 * YK_SECOND);
    bar.disk_problem = "";
    bar_pass(5 * YK_SECOND);
    bar_control(true);
    ck_assert_str_eq(trace_members(trace_get("anna GET /log", "rows"), "what"), "switch");
    CALL("anna POST /undo", "tv-1> saved");
}
END_TEST

START_TEST(a_disk_that_hangs_holds_up_no_switch)
{
    uint64_t first;

    trace_open();
    bar.disk_time = 60 * YK_SECOND;
    first = bar_call("marc PUT /locks {'screens':['tv-2']}");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    CALL("anna POST /undo", "tv-1> saved");
    CALL("anna PUT /locks {'screens':['tv-1']}", "503 database");
    ANSWER(first, "ok");
}
END_TEST

START_TEST(without_its_database_control_works_for_root_alone)
{
    trace_open();
    bar.disk_problem = "damaged";
    bar_control(true);
    CALL(SWITCH("anna", "tv-1", "sat"), "503 database");
    CALL(SWITCH("root", "tv-1", "sat"), "tv-1>sat saved");
    CALL("root PUT /locks {'screens':['tv-1']}", "503 database");
    bar.disk_problem = "";
    bar_pass(5 * YK_SECOND);
    STATE("anna", "screens", "shows", "sat - -");
}
END_TEST

START_TEST(a_database_that_comes_late_still_has_previous_and_undo)
{
    trace_open();
    CALL(SWITCH("anna", "tv-1','tv-2", "pc"), "tv-1>pc saved, tv-2>pc saved");
    CALL(SWITCH("marc", "tv-1", "sat"), "tv-1>sat saved");
    CALL(SWITCH("marc", "tv-1", "pc"), "tv-1>pc saved");
    bar_pass(YK_SECOND);
    bar.disk_problem = "locked";
    bar_control(true);
    bar_pass(5 * YK_SECOND);
    bar.disk_problem = "";
    bar_pass(5 * YK_SECOND);
    STATE("anna", "screens", "before", "sat - -");
    CALL("anna POST /undo", "tv-1> superseded, tv-2> saved");
}
END_TEST

START_TEST(what_is_forgotten_takes_no_salvo_with_it_and_is_not_switched_to)
{
    trace_open();
    CALL("anna PUT /salvos/dark {'record':['*']}", "ok");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    trace_switch_off("tv-2");
    trace_switch_off("sat");
    CALL("root PUT /screens/tv-2 {'number':null}", "ok");
    CALL("root PUT /sources/sat {'number':null}", "ok");
    CALL("anna POST /salvos/dark/run {'partial':true}", "tv-1> saved, tv-2> unknown, tv-10> saved");
    CALL("anna POST /undo", "tv-1>sat unknown");
    CALL("anna DELETE /salvos/dark", "ok");
}
END_TEST

START_TEST(an_id_that_comes_back_in_another_role_has_neither_room_nor_number)
{
    trace_open();
    CALL("root PUT /rooms/Bar {'sources':['pc']}", "ok");
    bar_pass(10 * YK_SECOND);
    bar_node("pc")->role = YK_ROLE_CONSUMER;
    bar_power("pc", true);
    bar_pass(15 * YK_SECOND);
    CALL(SWITCH("anna", "pc", "sat"), "404 unknown");
    STATE("root", "screens", "number", "5 1 - 2 3 4");
}
END_TEST

START_TEST(patterns_are_few_and_short)
{
    char words[512] = "";

    trace_open();
    for (int i = 0; i < 65; i++) {
        yk_append(words, sizeof words, "','", "*");
    }
    ANSWER(bar_call(SWITCH("anna", "%s", "sat"), words), "413 too-large");
    ANSWER(bar_call("anna PUT /locks {'screens':['%s']}", words), "413 too-large");
    ANSWER(bar_call("marc PUT /salvos/long {'lines':[{'screen':'*%064d','source':null}]}", 0),
           "413 too-large");
}
END_TEST

START_TEST(calls_of_the_wrong_form_change_nothing)
{
    static const char *const wrong[] = {
        "POST /switch [",
        "POST /switch []",
        "POST /switch",
        "POST /switch {'screens':['tv-1']}",
        "POST /switch {'screens':'tv-1','source':null}",
        "POST /switch {'screens':[1],'source':null}",
        "POST /switch {'lines':[1]}",
        "POST /switch {'screens':['tv-1'],'source':null,'partal':true}",
        "POST /switch {'screens':['tv-1'],'source':null,'timeout_ms':60001}",
        "PUT /rooms/a%0Ab",
        "PUT /salvos/empty",
        "PUT /accounts/a@b {'role':'admin'}",
        "PUT /accounts/b {'role':'boss'}",
        "PUT /screens/tv-1 {'note':'fine','name':'\\u001b[2J'}",
        "GET /log {'limit':'nan'}"};

    trace_open();
    for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++) {
        ck_assert_msg(
            yk_text_is(trace_answer(bar_wait(bar_call("root %s", wrong[i]))), "400 syntax"), "%s",
            wrong[i]);
    }
    CALL("root PUT /rooms/%00", "404 unknown");
    CALL("root PUT /rooms/%ff", "404 unknown");
    CALL("root GET /switch", "404 unknown");
    STATE("anna", "screens", "note", "- - -");
    SENT("");
}
END_TEST

START_TEST(accounts_take_turns_at_the_store)
{
    uint64_t first;

    trace_open();
    first = bar_call("anna GET /log");
    for (int i = 0; i < 20; i++) {
        bar_call("anna GET /log");
    }
    bar_wait(bar_call("root DELETE /accounts/anna"));
    ck_assert_int_eq(yk_integer_of(bar_wait(first), "status"), 200);
    ck_assert_int_eq(yk_integer_of(bar_wait(first + 3), "status"), 403);
}
END_TEST

START_TEST(edits_that_waited_are_refused_one_at_a_time)
{
    uint64_t first, second;

    trace_open();
    bar.disk_time = YK_SECOND;
    bar_call("anna GET /log");
    first = bar_call("anna PUT /locks {'screens':['nothing']}");
    second = bar_call("anna PUT /locks {'screens':['nothing']}");
    bar_wait(first);
    ck_assert(json_is_null(json_array_get(bar.answers, (size_t)second - 1)));
    ck_assert_int_eq(yk_integer_of(bar_wait(second), "status"), 404);
}
END_TEST

/* Returns the status with which it is refused at once; 0: it waits. */
static json_int_t guess_from(const char *address)
{
    struct yk_control_input input = {
        .kind = YK_CONTROL_CALL,
        .as.call = {.ticket = 1,
                    .caller = {.surface = "http", .address = address},
                    .method = "POST",
                    .path = "/session",
                    .body = json_pack("{s:s, s:s}", "name", "anna", "password", "x")}};
    const struct yk_control_effect *effect = yk_control_step(bar.control, &input);

    json_decref(input.as.call.body);
    return effect != NULL ? effect->status : 0;
}

START_TEST(few_strangers_wait_and_one_address_does_not_take_all_places)
{
    trace_open();
    for (int i = 0; i < 300; i++) {
        ck_assert_int_eq(guess_from("10.0.0.1"), i < 128 ? 0 : 429);
    }
    for (int i = 0; i < 300; i++) {
        char address[32];

        snprintf(address, sizeof address, "2001:db8::%d", i);
        ck_assert_int_eq(guess_from(address), i < 128 ? 0 : 429);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        locks_are_all_or_none_and_their_owner_switches,
        of_two_locks_at_one_instant_the_first_wins,
        an_admin_ends_a_lock_with_a_reason_and_the_owner_is_told,
        a_step_of_the_clock_moves_no_end_and_after_a_restart_until_counts,
        a_salvo_is_recorded_and_run,
        what_is_unknown_when_a_salvo_runs_has_a_line,
        operators_keep_the_salvos_of_their_rooms,
        an_account_sees_its_rooms_in_state_stream_and_log,
        a_deleted_room_leaves_none_and_never_all,
        a_source_in_rooms_is_shown_by_their_screens_only,
        accounts_and_salvos_follow_a_room_to_its_new_name,
        numbers_are_given_together_and_kept_before_they_are_shown,
        a_successor_gets_the_place_of_a_dead_node,
        what_the_database_refuses_has_not_happened_and_switching_goes_on,
        a_disk_that_hangs_holds_up_no_switch,
        without_its_database_control_works_for_root_alone,
        a_database_that_comes_late_still_has_previous_and_undo,
        what_is_forgotten_takes_no_salvo_with_it_and_is_not_switched_to,
        an_id_that_comes_back_in_another_role_has_neither_room_nor_number,
        patterns_are_few_and_short,
        accounts_take_turns_at_the_store,
        edits_that_waited_are_refused_one_at_a_time,
        few_strangers_wait_and_one_address_does_not_take_all_places,
        calls_of_the_wrong_form_change_nothing,
        NULL,
    };

    return suite_main("control records", tests);
}
