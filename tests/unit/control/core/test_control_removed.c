/* What alerts and the log say about a device that was removed or replaced. */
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

START_TEST(the_end_of_its_alert_says_that_it_was_replaced)
{
    open_site();
    trace_switch_off("tv-2");
    pass(NOTICED);
    POSTED("problem offline tv-2 / tv-2");
    bar_wait(bar_call("root PUT /screens/patio {'replaces':'tv-2'}"));
    trace_restart();
    pass(NOTICED);
    POSTED("resolved offline tv-2 / tv-2");
    MENTIONS(last_text(), "offline; TV 2 was replaced");
}
END_TEST

START_TEST(a_replaced_screen_returns_without_its_name_room_and_tile)
{
    open_site();
    CALL("marc POST /switch {'screens':['tv-1','tv-2'],'source':'news','wall':'1x2'}",
         "tv-1>news saved, tv-2>news saved");
    pass(YK_SECOND);
    trace_switch_off("tv-2");
    bar_wait(bar_call("root PUT /screens/patio {'replaces':'tv-2'}"));
    pass(NOTICED);
    list_posts();
    bar_power("tv-2", true);
    for (int restarts = 0; restarts < 2; restarts++) {
        pass(2 * NOTICED);
        POSTED("");
        STATE("root", "screens", "id", "seat tv-1 patio tv-10 tv-2");
        STATE("root", "screens", "name", "Seat TV 1 TV 2 TV 10 tv-2");
        STATE("root", "screens", "room", "- Bar Bar Bar -");
        STATE("root", "walls", "screens", "[\"tv-1\",\"patio\"]");
        ck_assert(!yk_setting_in(bar_node("tv-2")->settings.has_value, YK_SETTING_TILE));
        trace_restart();
    }
    CALL(SWITCH("root", "TV 2", "news"), "patio>news saved");
}
END_TEST

START_TEST(a_replaced_screen_that_was_set_up_again_keeps_its_new_name)
{
    trace_open();
    trace_switch_off("tv-2");
    bar_wait(bar_call("root PUT /screens/patio {'replaces':'tv-2'}"));
    bar_node("tv-2")->name = "Kitchen";
    bar_power("tv-2", true);
    bar_pass(NOTICED);
    STATE("root", "screens", "name", "Kitchen Seat TV 1 TV 2 TV 10");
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
                                  the_end_of_its_alert_says_that_it_was_replaced,
                                  a_replaced_screen_returns_without_its_name_room_and_tile,
                                  a_replaced_screen_that_was_set_up_again_keeps_its_new_name,
                                  its_older_edits_keep_its_name,
                                  nullptr};

    return suite_main("control removed", tests);
}
