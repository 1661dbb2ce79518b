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

int main(void)
{
    const TTest *const tests[] = {a_scheduled_run_names_it_and_raises_no_alert,
                                  a_dead_source_still_raises_one, NULL};

    return suite_main("control browser", tests);
}
