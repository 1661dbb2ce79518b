/* A browser screen without a browser: schedules and alerts. */
#include "control/core/model/state.h"
#include "unit/alert_trace.h"

static void open_closed(void)
{
    open_site();
    bar_node("tv-1")->traits.decodes = YK_FORMAT_STREAM | YK_FORMAT_BROWSER;
    bar_node("tv-1")->trait_faults = YK_FAULTS(YK_FAULT_BROWSER_CLOSED);
    bar_describe("tv-1");
    pass(YK_SECOND);
}

START_TEST(a_scheduled_run_names_it_and_raises_no_alert)
{
    open_closed();
    CALL("root PUT /salvos/One {'lines':[{'screen':'tv-1','source':'sat'}]}", "ok");
    CALL("root PUT /schedules/one {'salvo':'One','times':['10:00']," DAILY "}", "ok");
    trace_reach("2027-01-15T10:00:00Z");
    pass(NOTICED);
    ck_assert_str_eq(LAST("one", "result"), "partial");
    MENTIONS(LAST("one", "text"), "1 with the browser closed");
    POSTED("");
}
END_TEST

START_TEST(a_dead_source_still_raises_one)
{
    open_closed();
    bar_wait(bar_call(SWITCH("root", "*", "news")));
    bar_wait(bar_call(SWITCH("root", "tv-1", "sat")));
    bar_power("sat", false);
    pass(NOTICED);
    POSTED("problem offline sat / tv-1");
}
END_TEST

#define CLOSED "browser-closed tv-1 / tv-1"

static void announce(yk_faults faults)
{
    bar_node("tv-1")->trait_faults = faults;
    bar_describe("tv-1");
    pass(NOTICED);
}

START_TEST(it_raises_an_alert_while_it_is_on_and_has_a_source)
{
    open_closed();
    pass(NOTICED);
    POSTED("");
    POWER("tv-1", "on");
    pass(NOTICED);
    POSTED("problem " CLOSED);
    MENTIONS(last_text(), "screen TV 1 in Bar: no browser is connected");

    const json_t *problem = json_object_get(NEWEST_ROW("root"), "problem");

    ck_assert(json_is_false(json_object_get(problem, "degraded")));
    trace_restart();
    pass(MINUTE);
    POSTED("");
    announce(YK_NO_FAULTS);
    POSTED("resolved " CLOSED);
}
END_TEST

START_TEST(a_connected_browser_or_a_screen_without_a_source_raises_none)
{
    open_closed();
    announce(YK_FAULTS(YK_FAULT_BROWSER_HIDDEN));
    POWER("tv-1", "on");
    pass(NOTICED);
    announce(YK_FAULTS(YK_FAULT_BROWSER_STALLED));
    announce(YK_FAULTS(YK_FAULT_BROWSER_SLOW));
    bar_wait(bar_call("root POST /switch {'screens':['tv-1'],'source':null}"));
    announce(YK_FAULTS(YK_FAULT_BROWSER_CLOSED));
    POSTED("");
}
END_TEST

START_TEST(a_closed_night_neither_raises_nor_ends_it)
{
    open_closed();
    POWER("tv-1", "off");
    pass(5 * MINUTE);
    POSTED("");
    POWER("tv-1", "on");
    pass(NOTICED);
    POSTED("problem " CLOSED);
    POWER("tv-1", "off");
    pass(5 * MINUTE);
    POWER("tv-1", "on");
    pass(NOTICED);
    POSTED("");
}
END_TEST

START_TEST(its_alert_neither_repeats_that_of_its_host_nor_hides_that_of_its_source)
{
    open_closed();
    bar_wait(bar_call(SWITCH("root", "tv-1", "news")));
    POWER("tv-1", "on");
    pass(NOTICED);
    POSTED("problem " CLOSED);
    bar_power("news", false);
    pass(NOTICED);
    POSTED("problem offline news / tv-1");
    bar_power("tv-1", false);
    pass(NOTICED);
    POSTED("");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_scheduled_run_names_it_and_raises_no_alert,
        a_dead_source_still_raises_one,
        it_raises_an_alert_while_it_is_on_and_has_a_source,
        a_connected_browser_or_a_screen_without_a_source_raises_none,
        a_closed_night_neither_raises_nor_ends_it,
        its_alert_neither_repeats_that_of_its_host_nor_hides_that_of_its_source,
        NULL};

    return suite_main("control browser", tests);
}
