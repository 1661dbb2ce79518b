/* A screen that is off for days gets what was last asked of it. */
#include "unit/alert_trace.h"

#define MONDAY "2027-01-18T08:00Z"
#define ASKED() trace_get("root GET /screens/tv-1", "asked")

static void call(const char *text)
{
    ck_assert_pstr_eq(yk_text_of(bar_wait(bar_call("%s", text)), "error"), nullptr);
}

static void bring_back(const char *id)
{
    bar_power(id, true);
    pass(SETTLED);
}

static json_t *stored_screen(void)
{
    return json_object_get(json_object_get(json_object_get(bar.disk, "records"), "devices"),
                           "tv-1");
}

START_TEST(a_switch_and_its_settings_wait_but_power_and_a_message_end)
{
    for (int restarts = 0; restarts < 3; restarts++) {
        open_site();
        bar.on_post = nullptr; /* a restart repeats the alert */
        trace_switch_off("tv-1");
        call("anna POST /switch "
             "{'screens':['tv-1'],'source':'news','set':{'volume':30,'power':'off'}}");
        call("anna POST /switch {'screens':['tv-1'],'set':{'message':{'text':'Hello','for':60}}}");

        double at = json_number_value(json_object_get(ASKED(), "at"));

        trace_reach("2027-01-17T08:00Z");
        if (restarts > 0) {
            trace_restart();
        }
        call("anna POST /switch {'screens':['tv-1'],'set':{'mute':true}}"); /* saves it again */
        trace_reach(MONDAY);
        if (restarts > 1) {
            trace_restart();
        }
        ck_assert_double_eq(json_number_value(json_object_get(ASKED(), "at")), at);
        bring_back("tv-1");
        SHOWS("tv-1", "news");
        ck_assert_int_eq(bar_node("tv-1")->settings.volume, 30);
        ck_assert_int_eq(bar_node("tv-1")->settings.power, YK_POWER_UNSET);
        STATE("root", "screens", "settings", "{} {} {\"mute\":true,\"volume\":30} {} {}");
        ck_assert(json_is_null(ASKED()));
    }
}
END_TEST

START_TEST(the_log_does_not_claim_the_power_that_has_expired)
{
    open_site();
    trace_switch_off("tv-1");

    json_int_t request = yk_integer_of(
        bar_wait(
            bar_call("anna POST /switch {'screens':['tv-1'],'set':{'volume':30,'power':'off'}}")),
        "request");

    trace_reach(MONDAY);
    bring_back("tv-1");

    const json_t *rows = json_object_get(bar_wait(bar_call("root GET /log")), "rows"),
                 *row = nullptr;

    for (size_t i = 0; yk_integer_of(row = json_array_get(rows, i), "request") != request; i++) {
        ck_assert_ptr_nonnull(row);
    }
    ck_assert_str_eq(trace_answer(row), "tv-1 volume=30 saved, tv-1 power=off unanswered");
}
END_TEST

START_TEST(a_newer_intent_ends_the_waiting_switch_at_once)
{
    for (int is_late = 0; is_late < 2; is_late++) {
        open_site();
        call("marc POST /switch {'screens':['tv-1','tv-2'],'source':'sat','wall':'1x2'}");
        call("root PUT /walls/Big {'layout':'1x2','screens':['tv-2','tv-1']}");
        trace_switch_off("tv-1");
        CALL(SWITCH("anna", "Big", "news"), "tv-2>news saved, tv-1>news waiting");
        bar_pair("tv-1", "pc");
        pass(YK_SECOND);
        ck_assert(json_is_null(ASKED()));
        ck_assert_str_eq(trace_answer(NEWEST_ROW("anna")),
                         "tv-2>news active, tv-1>news superseded");
        if (is_late) {
            trace_reach("2027-01-16T14:00Z"); /* 30 hours */
        }
        bring_back("tv-1");
        SHOWS("tv-1", is_late ? "sat" : "pc");
        if (is_late) {
            ck_assert_int_eq(bar_node("tv-1")->settings.tile.column, 1);
        }
    }
}
END_TEST

/* As when a timer cuts the socket just before Close. */
START_TEST(a_switch_waits_for_a_screen_that_goes_offline_instead_of_responding)
{
    for (int crashes = 0; crashes < 2; crashes++) {
        open_site();
        bar_power("tv-1", false);
        if (crashes) {
            bar_call(SWITCH("anna", "tv-1", "news"));
            pass(3 * YK_SECOND);
            trace_restart();
        } else {
            CALL("anna POST /switch {'screens':['tv-1'],'source':'news','timeout_ms':500}",
                 "tv-1>news unanswered");
        }
        pass(SETTLED);
        trace_reach(MONDAY);
        bring_back("tv-1");
        SHOWS("tv-1", "news");
    }
}
END_TEST

START_TEST(a_screen_that_confirms_after_days_is_no_longer_unanswered)
{
    open_site();
    call("root PUT /salvos/Sale "
         "{'lines':[{'screen':'room:Bar','source':'news','set':{'volume':30,'power':'on'}}]}");
    call("marc PUT /schedules/sale {'salvo':'Sale','times':['06:00'],'days':['sat']}");
    trace_switch_off("tv-1");
    trace_reach("2027-01-16T06:00Z");
    pass(2 * MINUTE);
    trace_reach(MONDAY);
    bring_back("tv-1");
    SHOWS("tv-1", "news");
    pass(2 * NOTICED);
    ck_assert_ptr_null(strstr(list_posts(), "schedule-failed"));
    ck_assert_uint_eq(json_array_size(trace_get("root GET /alerts", "alerts")), 0);
}
END_TEST

/* 0.11.0 stored no `at_ms`, and left the record as it was when its switch expired. */
START_TEST(the_upgrade_keeps_a_waiting_switch_but_revives_no_expired_one)
{
    for (int has_expired = 0; has_expired < 2; has_expired++) {
        open_site();
        trace_switch_off("tv-1");
        CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news waiting");
        pass(NOTICED);
        bar_control(false);
        ck_assert_int_eq(json_object_del(json_object_get(stored_screen(), "asked"), "at_ms"), 0);
        trace_leap(has_expired ? "2027-01-16T09:00Z" : "2027-01-16T07:00Z");
        trace_restart();
        trace_reach(MONDAY);
        bring_back("tv-1");
        SHOWS("tv-1", has_expired ? "sat" : "news");
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_switch_and_its_settings_wait_but_power_and_a_message_end,
        the_log_does_not_claim_the_power_that_has_expired,
        a_newer_intent_ends_the_waiting_switch_at_once,
        a_switch_waits_for_a_screen_that_goes_offline_instead_of_responding,
        a_screen_that_confirms_after_days_is_no_longer_unanswered,
        the_upgrade_keeps_a_waiting_switch_but_revives_no_expired_one,
        nullptr};

    return suite_main("control long absence", tests);
}
