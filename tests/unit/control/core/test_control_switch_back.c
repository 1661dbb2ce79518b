/* Screens go back when a presentation is over. The source pc stands in for a Laptop source. */
#include "control/core/calls/presentations.h"
#include "control/core/model/state.h"
#include "unit/alert_trace.h"

#define WALL(source) \
    "marc POST /switch {'screens':['tv-1','tv-2'],'source':'" source "','wall':'1x2'}"
#define ALL_SHOW(wanted) ck_assert_str_eq(list_shown(), wanted)

static json_int_t number;

/* Returns the number of the request. */
static json_int_t call(const char *text)
{
    const json_t *answer = bar_wait(bar_call("%s", text));

    ck_assert_msg(yk_text_of(answer, "error") == nullptr, "%s: %s", text,
                  yk_text_of(answer, "text"));
    return yk_integer_of(answer, "request");
}

static const char *list_shown(void)
{
    static char text[256];

    pass(2 * YK_SECOND);
    text[0] = 0;
    for (size_t i = 0; i < 3; i++) {
        const struct yk_position *shown = &yk_device_find(bar.control, bar.nodes[i].id)->position;

        yk_append(text, sizeof text, " ", "%s%s", bar.nodes[i].disk.pairing.producer.text,
                  yk_tile_is_set(shown->tile) ? "#" : "");
    }
    return text;
}

static void report(struct yk_laptop_report what)
{
    what.source = yk_id_from("pc");
    what.presentation = number;
    bar_step(
        (struct yk_control_input){.kind = YK_CONTROL_LAPTOP_REPORT, .as.laptop_report = &what});
}

/* It needs no batches. */
static void present(const char *who, const char *body)
{
    number = yk_integer_of(bar_wait(bar_call("%s POST /sources/pc/presentation %s", who, body)),
                           "presentation");
    ck_assert_int_gt(number, 0);
    yk_presentation_find(bar.control, number)->ends_at = bar.now + 24 * YK_HOUR;
}

static void open_room(void)
{
    open_site();
    report((struct yk_laptop_report){.kind = YK_LAPTOP_CONNECTED});
}

/* Anna presents on tv-1. Returns the request of her switch. */
static json_int_t open_talk(void)
{
    open_room();
    present("anna", "{}");
    return call(SWITCH("anna", "tv-1", "pc"));
}

static void stop(void)
{
    call("anna DELETE /sources/pc/presentation");
}

static void close_lid(void)
{
    report((struct yk_laptop_report){.kind = YK_LAPTOP_ENDED, .end = YK_ENDED_SILENT});
}

static void restart(void)
{
    pass(2 * YK_SECOND);
    trace_restart();
    pass(YK_LISTEN_TIME);
}

static void check_row(const char *lines)
{
    const json_t *row = NEWEST_ROW("root"), *talk = json_object_get(row, "presentation");

    ck_assert_str_eq(trace_answer(row), lines);
    ck_assert(json_is_null(json_object_get(row, "account")));
    ck_assert_str_eq(yk_text_of(row, "surface"), "presentation");
    ck_assert_str_eq(yk_text_of(talk, "presenter"), "anna");
    ck_assert_int_eq(yk_integer_of(talk, "number"), number);
}

START_TEST(one_request_takes_back_whatever_was_switched_to_it)
{
    open_talk();
    call(SWITCH("marc", "tv-2", "pc"));
    bar_pair("tv-10", "pc");
    ALL_SHOW("pc pc pc");
    stop();
    ALL_SHOW("sat sat sat");
    check_row("tv-1>sat active, tv-2>sat active, tv-10>sat active");
    call("anna POST /switch {'screens':['tv-1'],'previous':true}");
    ALL_SHOW("pc sat sat");
}
END_TEST

START_TEST(a_screen_that_had_no_source_has_none_again)
{
    open_talk();
    call("marc POST /switch {'screens':['tv-10'],'source':null}");
    call(SWITCH("marc", "tv-10", "pc"));
    ALL_SHOW("pc sat pc");
    stop();
    ALL_SHOW("sat sat ");
}
END_TEST

START_TEST(screens_that_were_there_or_have_left_stay)
{
    open_room();
    call(SWITCH("anna", "tv-1", "pc"));
    present("anna", "{}");
    call(SWITCH("anna", "tv-*", "pc"));
    bar_pair("tv-1", "pc");
    call(SWITCH("marc", "tv-2", "news"));
    stop();
    ALL_SHOW("pc news sat");
}
END_TEST

START_TEST(a_preset_puts_screens_there_for_good)
{
    open_talk();
    call("root PUT /salvos/Talks {'lines':[{'screen':'room:Bar','source':'pc'}]}");
    call("marc POST /salvos/Talks/run {}");
    stop();
    ALL_SHOW("pc pc pc");
}
END_TEST

START_TEST(screens_wait_while_it_can_be_resumed)
{
    open_talk();
    /* The answer to a batch would have told her that. */
    json_object_set_new(yk_presentation_find(bar.control, number)->known_audience, "screens",
                        json_pack("[s]", "tv-1"));
    close_lid();
    pass(YK_RESUME_TIME - 3 * YK_SECOND);
    ALL_SHOW("pc sat sat");

    char body[64] = "";

    yk_append(body, sizeof body, "", "{'resume':%lld}", number);
    present("anna", body);
    pass(MINUTE);
    ALL_SHOW("pc sat sat");
    close_lid();
    pass(YK_RESUME_TIME + YK_SECOND);
    ALL_SHOW("sat sat sat");
    check_row("tv-1>sat active");
}
END_TEST

START_TEST(a_stop_after_the_outage_ends_the_wait)
{
    open_talk();
    close_lid();
    stop();
    ALL_SHOW("sat sat sat");
}
END_TEST

START_TEST(the_next_presenter_inherits_them)
{
    open_talk();
    close_lid();
    present("marc", "{}");
    call("marc PUT /locks {'screens':['tv-1']}");
    pass(MINUTE);
    ALL_SHOW("pc sat sat");
    call("marc DELETE /sources/pc/presentation");
    ALL_SHOW("sat sat sat");
}
END_TEST

START_TEST(a_restart_ends_it_and_knows_the_presenters_lock)
{
    open_talk();
    call("anna PUT /locks {'screens':['tv-1']}");
    restart();
    ALL_SHOW("sat sat sat");
    check_row("tv-1>sat active");
}
END_TEST

START_TEST(a_switch_while_the_server_is_down_stays)
{
    open_talk();
    pass(2 * YK_SECOND);
    bar_control(false);
    bar_pair("tv-1", "news");
    bar_pass(YK_SECOND);
    bar_control(true);
    pass(YK_LISTEN_TIME);
    ALL_SHOW("news sat sat");
}
END_TEST

START_TEST(the_presenter_needs_no_account_any_more)
{
    open_talk();
    call("root DELETE /accounts/anna");
    ALL_SHOW("sat sat sat");
}
END_TEST

START_TEST(an_offline_screen_goes_back_when_it_returns)
{
    open_talk();
    trace_switch_off("tv-1");
    stop();
    restart();
    bar_power("tv-1", true);
    pass(MINUTE);
    ALL_SHOW("sat sat sat");
}
END_TEST

START_TEST(an_undo_does_not_return_to_a_finished_presentation)
{
    const json_int_t own = open_talk();

    call(SWITCH("marc", "tv-1", "news"));
    stop();
    restart();
    ALL_SHOW("news sat sat");
    CALL("marc POST /undo {}", "tv-1>sat saved");
    ALL_SHOW("sat sat sat");
    ANSWER(bar_call("anna POST /undo {'request':%lld}", own), "tv-1>sat saved");
    ALL_SHOW("sat sat sat");
}
END_TEST

START_TEST(an_undo_returns_to_a_presentation_that_goes_on)
{
    open_talk();
    call(SWITCH("marc", "tv-1", "news"));
    CALL("marc POST /undo {}", "tv-1>pc saved");
    ALL_SHOW("pc sat sat");
    stop();
    ALL_SHOW("sat sat sat");
}
END_TEST

START_TEST(a_second_switch_to_it_keeps_the_way_back)
{
    open_talk();
    call(WALL("pc"));
    ALL_SHOW("pc# pc# sat");
    close_lid();
    call("marc POST /switch {'screens':['tv-1','tv-2'],'split':true}");
    ALL_SHOW("pc pc sat");
    stop();
    ALL_SHOW("sat sat sat");
}
END_TEST

START_TEST(another_accounts_lock_holds_its_screen_until_it_ends)
{
    open_talk();
    call(SWITCH("anna", "tv-2", "pc"));
    call("marc PUT /locks {'screens':['tv-1'],'minutes':1}");
    stop();
    ALL_SHOW("pc sat sat");
    check_row("tv-2>sat active");
    pass(MINUTE);
    ALL_SHOW("sat sat sat");
}
END_TEST

START_TEST(a_lock_holds_a_whole_wall)
{
    for (int is_before = 0; is_before < 2; is_before++) {
        open_room();
        present("anna", "{}");
        call(is_before ? WALL("sat") : WALL("pc"));
        call(is_before ? SWITCH("anna", "tv-*", "pc") : SWITCH("anna", "tv-10", "pc"));
        call("marc PUT /locks {'screens':['tv-2']}");
        stop();
        ALL_SHOW(is_before ? "pc pc sat" : "pc# pc# sat");
        call("marc DELETE /locks/tv-2");
        ALL_SHOW(is_before ? "sat# sat# sat" : "sat sat sat");
    }
}
END_TEST

START_TEST(followers_go_back_and_keep_their_locks)
{
    open_room();
    call("root PUT /screens/tv-2 {'follows':'tv-1'}");
    call("root PUT /screens/tv-10 {'follows':'tv-1'}");
    present("anna", "{}");
    call(SWITCH("anna", "tv-1", "pc"));
    ALL_SHOW("pc pc pc");
    call("marc PUT /locks {'screens':['tv-10']}");
    stop();
    ALL_SHOW("sat sat pc");
    call("marc DELETE /locks/tv-10");
    ALL_SHOW("sat sat sat");
}
END_TEST

/* Anna has locked tv-1 until 08:30, so the run of 08:10, with news, waits. */
static void open_wait(const char *lines)
{
    open_room();
    ANSWER(bar_call("root PUT /salvos/News {'lines':[%s]}", lines), "ok");
    call("marc PUT /schedules/news {'salvo':'News','times':['08:10']," DAILY "}");
    call("anna PUT /locks {'screens':['tv-1'],'minutes':30}");
    trace_reach("2027-01-15T08:10Z");
}

START_TEST(going_back_is_no_change_that_a_late_run_spares)
{
    for (int restarts = 0; restarts < 2; restarts++) {
        open_wait("{'screen':'room:Bar','source':'news'}");
        present("anna", "{}");
        call(SWITCH("anna", "tv-1", "pc"));
        stop();
        ALL_SHOW("sat news news");
        if (restarts) {
            restart();
        }
        trace_reach("2027-01-15T08:31Z");
        ALL_SHOW("news news news");
        ck_assert_str_eq(LAST("news", "result"), "ok");
    }
}
END_TEST

START_TEST(a_choice_before_the_talk_is_still_spared)
{
    open_wait("{'screen':'room:Bar','source':'news'}");
    call("anna POST /switch {'screens':['tv-1'],'source':null}");
    present("anna", "{}");
    call(SWITCH("anna", "tv-1", "pc"));
    stop();
    trace_reach("2027-01-15T08:31Z");
    SHOWS("tv-1", "");
    ck_assert_str_eq(LAST("news", "text"), "2 of 3 screens; 1 changed since");
}
END_TEST

START_TEST(a_talk_on_any_screen_of_a_waiting_wall_extends_the_wait)
{
    for (int is_locked = 0; is_locked < 2; is_locked++) {
        open_wait("{'screen':'tv-1','source':'news','tile':[1,2,1,1]},"
                  "{'screen':'tv-2','source':'news','tile':[1,2,1,2]}");
        present("anna", "{}");
        call(is_locked ? SWITCH("anna", "tv-1", "pc") : SWITCH("anna", "tv-2", "pc"));
        pass_from("2027-01-15T08:31Z");
        ALL_SHOW(is_locked ? "pc sat sat" : "sat pc sat");
        stop();
        pass(10 * YK_SECOND);
        ALL_SHOW("news# news# sat");
    }
}
END_TEST

START_TEST(an_offline_screen_goes_back_to_the_switch_that_waited_for_it)
{
    for (int returns_in_talk = 0; returns_in_talk < 2; returns_in_talk++) {
        open_room();
        trace_switch_off("tv-1");
        call(SWITCH("anna", "tv-1", "news"));
        present("anna", "{}");
        call(SWITCH("anna", "tv-1", "pc"));
        bar_power("tv-1", returns_in_talk);
        ALL_SHOW(returns_in_talk ? "pc sat sat" : "sat sat sat");
        stop();
        bar_power("tv-1", true);
        pass(SETTLED);
        ALL_SHOW("news sat sat");
    }
}
END_TEST

START_TEST(a_locked_follower_still_catches_up_after_a_talk_on_its_leader)
{
    open_room();
    call("root PUT /screens/tv-2 {'follows':'tv-1'}");
    call("anna PUT /locks {'screens':['tv-2']}");
    call(SWITCH("marc", "tv-1", "news"));
    present("anna", "{}");
    call(SWITCH("anna", "tv-1", "pc"));
    stop();
    ALL_SHOW("news sat sat");
    call("anna DELETE /locks/tv-2");
    pass(SETTLED);
    ALL_SHOW("news news sat");
}
END_TEST

START_TEST(a_refused_way_back_is_logged_once)
{
    open_talk();
    trace_switch_off("sat");
    call("root PUT /sources/sat {'number':null}");
    pass(MINUTE);
    stop();
    ALL_SHOW("pc sat sat");

    const json_int_t request = yk_integer_of(NEWEST_ROW("root"), "request");

    check_row("tv-1>sat unknown");
    restart();
    ck_assert_int_eq(yk_integer_of(NEWEST_ROW("root"), "request"), request);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {one_request_takes_back_whatever_was_switched_to_it,
                                  a_screen_that_had_no_source_has_none_again,
                                  screens_that_were_there_or_have_left_stay,
                                  a_preset_puts_screens_there_for_good,
                                  screens_wait_while_it_can_be_resumed,
                                  a_stop_after_the_outage_ends_the_wait,
                                  the_next_presenter_inherits_them,
                                  a_restart_ends_it_and_knows_the_presenters_lock,
                                  a_switch_while_the_server_is_down_stays,
                                  the_presenter_needs_no_account_any_more,
                                  an_offline_screen_goes_back_when_it_returns,
                                  an_undo_does_not_return_to_a_finished_presentation,
                                  an_undo_returns_to_a_presentation_that_goes_on,
                                  a_second_switch_to_it_keeps_the_way_back,
                                  another_accounts_lock_holds_its_screen_until_it_ends,
                                  a_lock_holds_a_whole_wall,
                                  followers_go_back_and_keep_their_locks,
                                  going_back_is_no_change_that_a_late_run_spares,
                                  a_choice_before_the_talk_is_still_spared,
                                  a_talk_on_any_screen_of_a_waiting_wall_extends_the_wait,
                                  an_offline_screen_goes_back_to_the_switch_that_waited_for_it,
                                  a_locked_follower_still_catches_up_after_a_talk_on_its_leader,
                                  a_refused_way_back_is_logged_once,
                                  nullptr};

    return suite_main("control switch back", tests);
}
