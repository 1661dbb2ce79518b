/* What alerts and the log say about a device that was removed. */
#include "unit/alert_trace.h"

START_TEST(the_end_of_its_alert_says_that_it_was_removed)
{
    open_site();
    trace_switch_off("patio");
    pass(NOTICED);
    POSTED("problem offline patio / patio");
    bar_wait(bar_call("root PUT /screens/patio {'number':null}"));
    pass(NOTICED);
    POSTED("resolved offline patio / patio");
    MENTIONS(last_text(), "offline; Patio was removed");
}
END_TEST

START_TEST(its_older_edits_keep_its_name)
{
    trace_open();
    CALL("root PUT /screens/tv-2 {'note':'Dim'}", "ok");
    trace_switch_off("tv-2");
    bar_wait(bar_call("root PUT /screens/patio {'replaces':'tv-2'}"));
    bar_pass(YK_SECOND);
    MENTIONS(trace_members(trace_get("root GET /log {'problems':'false'}", "rows"), "summary"),
             "updated device TV 2: note");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_end_of_its_alert_says_that_it_was_removed,
                                  its_older_edits_keep_its_name, nullptr};

    return suite_main("control removed", tests);
}
