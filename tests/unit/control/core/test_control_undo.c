/* The rule of undo (docs/reference/switching.md#undo). The simulator has the general law. */
#include "unit/control_trace.h"

#define SET(who, screens, set) \
    who " POST /switch {'partial':true,'screens':['" screens "'],'set':{" set "}}"
#define UNDO(who, request, wanted) \
    ANSWER(bar_call(who " POST /undo {'request':%lld}", request), wanted)
#define NO_STEP "409 nothing-to-undo"

/* Makes a call, and returns its number. It is too late to continue a slider. */
static json_int_t request_of(const char *call)
{
    bar_pass(3 * YK_SECOND);

    json_int_t request = json_integer_value(trace_get(call, "request"));

    ck_assert_int_ne(request, 0);
    return request;
}

static void open_bar(void)
{
    trace_open();
    request_of("root POST /switch {'screens':['*'],'source':'news','set':{'volume':10}}");
}

START_TEST(an_older_request_leaves_the_callers_own_later_changes)
{
    open_bar();

    json_int_t own = request_of(SWITCH("anna", "tv-1", "pc"));
    json_int_t colleagues = request_of(SET("marc", "tv-2", "'volume':20,'mute':true"));

    request_of(SWITCH("anna", "tv-1", "sat"));
    request_of(SET("anna", "tv-2", "'volume':30"));
    UNDO("anna", own, "tv-1>news superseded");
    UNDO("anna", colleagues, "tv-2 mute=null saved, tv-2 volume=10 superseded");
}
END_TEST

START_TEST(the_callers_own_changes_do_not_count_once_the_value_is_back)
{
    open_bar();

    json_int_t first =
        request_of("anna POST /switch {'screens':['tv-1'],'source':'pc','set':{'volume':20}}");

    request_of("anna POST /switch {'screens':['tv-1'],'source':'sat','set':{'volume':30}}");
    request_of("anna POST /switch {'screens':['tv-1'],'source':'pc','set':{'volume':20}}");
    UNDO("anna", first, "tv-1>news saved, tv-1 volume=10 saved");
}
END_TEST

START_TEST(a_second_ring_does_not_hide_that_somebody_has_switched_the_tv_on)
{
    open_bar();
    request_of(SET("root", "tv-1", "'power':'off'"));

    json_int_t ring = request_of(SET("anna", "tv-1", "'power':'on'"));

    request_of(SET("marc", "tv-1", "'power':'on'"));
    request_of(SET("anna", "tv-1", "'power':'on'"));
    UNDO("anna", ring, "tv-1 power=off superseded");
}
END_TEST

START_TEST(a_colleagues_undo_does_not_hide_their_earlier_change)
{
    open_bar();

    json_int_t first = request_of(SET("anna", "tv-1", "'volume':20"));

    request_of(SET("marc", "tv-1", "'volume':50"));
    request_of(SET("anna", "tv-1", "'volume':20"));
    request_of(SET("marc", "tv-1", "'volume':70"));
    CALL("marc POST /undo", "tv-1 volume=20 saved");
    UNDO("anna", first, "tv-1 volume=10 superseded");
}
END_TEST

START_TEST(a_lock_keeps_the_step_for_after_the_unlock)
{
    static const struct {
        const char *call, *locked, *undone;
    } steps[] = {
        {SWITCH("anna", "tv-1", "pc"), "tv-1>news locked", "tv-1>news saved"},
        {SET("anna", "tv-1", "'volume':20"), "tv-1 volume=10 locked", "tv-1 volume=10 saved"}};

    open_bar();
    request_of(SWITCH("anna", "tv-2", "sat"));
    for (size_t i = 0; i < sizeof steps / sizeof *steps; i++) {
        json_int_t request = request_of(steps[i].call);

        CALL("marc PUT /locks {'screens':['tv-1']}", "ok");
        CALL("anna POST /undo", steps[i].locked);
        UNDO("anna", request, steps[i].locked);
        CALL("marc DELETE /locks/tv-1", "ok");
        CALL("anna POST /undo", steps[i].undone);
    }
    SHOWS("tv-2", "sat");
}
END_TEST

START_TEST(a_lock_on_one_tile_keeps_the_step_of_a_wall)
{
    open_bar();
    request_of("anna POST /switch {'screens':['tv-1','tv-2'],'source':'sat','wall':'1x2'}");
    request_of("anna POST /switch {'screens':['tv-1','tv-2'],'source':'pc','wall':'1x2'}");
    CALL("marc PUT /locks {'screens':['tv-1']}", "ok");
    CALL("anna POST /undo", "tv-1>sat locked, tv-2>sat wall");
    CALL("marc DELETE /locks/tv-1", "ok");
    CALL("anna POST /undo", "tv-1>sat saved, tv-2>sat saved");
}
END_TEST

START_TEST(a_step_that_is_overridden_or_partly_undone_is_used_up)
{
    open_bar();
    request_of(SWITCH("anna", "tv-10", "pc"));
    request_of(SWITCH("marc", "tv-10", "sat"));
    CALL("anna POST /undo", "tv-10>news superseded");
    CALL("anna POST /undo", NO_STEP);

    json_int_t both = request_of("anna POST /switch {'screens':['tv-1','tv-2'],'source':'pc'}");

    CALL("marc PUT /locks {'screens':['tv-1']}", "ok");
    CALL("anna POST /undo", "tv-1>news locked, tv-2>news saved");
    CALL("anna POST /undo", NO_STEP);
    CALL("marc DELETE /locks/tv-1", "ok");
    UNDO("anna", both, "tv-1>news saved, tv-2>news saved");
}
END_TEST

START_TEST(a_number_takes_its_step_out_of_the_history_and_can_be_repeated)
{
    open_bar();
    request_of(SWITCH("anna", "tv-1", "sat"));

    json_int_t mistake = request_of(SWITCH("anna", "tv-1", "pc"));

    request_of(SWITCH("anna", "tv-2", "pc"));
    UNDO("anna", mistake, "tv-1>sat saved");
    UNDO("anna", mistake, "tv-1>sat saved");
    bar_pass(YK_SECOND);
    bar_control(true); /* now only the log knows it */
    UNDO("anna", mistake, "tv-1>sat saved");
    CALL("anna POST /undo", "tv-2>news saved");
    CALL("anna POST /undo", "tv-1>news saved");
    CALL("anna POST /undo", NO_STEP);
}
END_TEST

START_TEST(a_repeat_leaves_what_an_earlier_request_has_asked_of_an_offline_screen)
{
    open_bar();
    trace_switch_off("tv-1");
    request_of(SWITCH("anna", "tv-1", "pc"));

    json_int_t both = request_of("anna POST /switch {'screens':['tv-1','tv-2'],'source':'pc'}");

    UNDO("anna", both, "tv-2>news saved");
    UNDO("anna", both, "tv-2>news saved");
}
END_TEST

START_TEST(reverting_a_colleagues_request_is_one_step_however_often_it_is_sent)
{
    open_bar();

    json_int_t colleagues = request_of(SWITCH("marc", "tv-1", "pc"));

    UNDO("anna", colleagues, "tv-1>news saved");
    UNDO("anna", colleagues, "tv-1>news saved");
    CALL("anna POST /undo", "tv-1>pc saved");
    CALL("anna POST /undo", NO_STEP);
}
END_TEST

START_TEST(what_its_author_has_undone_does_not_count_as_a_later_change)
{
    open_bar();

    json_int_t talk =
        request_of("anna POST /switch {'screens':['tv-1'],'source':'pc','set':{'volume':20}}");
    json_int_t ring =
        request_of("marc POST /switch {'screens':['tv-1'],'source':'sat','set':{'volume':90}}");

    UNDO("marc", ring, "tv-1>pc saved, tv-1 volume=20 saved");
    UNDO("marc", ring, "tv-1>pc saved, tv-1 volume=20 saved");
    UNDO("anna", talk, "tv-1>news saved, tv-1 volume=10 saved");
}
END_TEST

START_TEST(a_step_does_not_wait_for_a_disk_that_hangs)
{
    open_bar();

    json_int_t colleagues = request_of(SWITCH("marc", "tv-2", "pc"));

    bar.disk_time = YK_HOUR;

    json_int_t own = request_of(SWITCH("anna", "tv-1", "pc"));

    bar_pass(YK_SECOND);
    UNDO("anna", own, "tv-1>news saved");
    UNDO("anna", own, "tv-1>news saved");
    UNDO("anna", colleagues, "503 database");
}
END_TEST

START_TEST(a_slider_goes_back_to_what_somebody_else_has_set_between_its_steps)
{
    open_bar();
    CALL(SET("anna", "tv-1", "'volume':20"), "tv-1 volume=20 saved");
    CALL(SET("marc", "tv-1", "'volume':50"), "tv-1 volume=50 saved");
    CALL(SET("anna", "tv-1", "'volume':50"), "tv-1 volume=50 saved");
    CALL(SET("anna", "tv-1", "'volume':30"), "tv-1 volume=30 saved");
    CALL("anna POST /undo", "tv-1 volume=50 saved");

    CALL(SET("anna", "tv-2", "'volume':20"), "tv-2 volume=20 saved");
    bar_set("tv-2", YK_SETTING_VOLUME, "60");
    bar_pass(YK_SECOND);
    CALL(SET("anna", "tv-2", "'volume':30"), "tv-2 volume=30 saved");
    CALL("anna POST /undo", "tv-2 volume=60 saved");
}
END_TEST

START_TEST(a_slider_that_ends_at_a_colleagues_volume_has_set_it)
{
    open_bar();
    CALL(SET("anna", "tv-1", "'volume':20"), "tv-1 volume=20 saved");
    CALL(SET("marc", "tv-1", "'volume':50"), "tv-1 volume=50 saved");
    CALL(SET("anna", "tv-1", "'volume':50"), "tv-1 volume=50 saved");
    CALL("marc POST /undo", "tv-1 volume=20 superseded");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_older_request_leaves_the_callers_own_later_changes,
        the_callers_own_changes_do_not_count_once_the_value_is_back,
        a_second_ring_does_not_hide_that_somebody_has_switched_the_tv_on,
        a_colleagues_undo_does_not_hide_their_earlier_change,
        a_lock_keeps_the_step_for_after_the_unlock,
        a_lock_on_one_tile_keeps_the_step_of_a_wall,
        a_step_that_is_overridden_or_partly_undone_is_used_up,
        a_number_takes_its_step_out_of_the_history_and_can_be_repeated,
        a_repeat_leaves_what_an_earlier_request_has_asked_of_an_offline_screen,
        reverting_a_colleagues_request_is_one_step_however_often_it_is_sent,
        what_its_author_has_undone_does_not_count_as_a_later_change,
        a_step_does_not_wait_for_a_disk_that_hangs,
        a_slider_goes_back_to_what_somebody_else_has_set_between_its_steps,
        a_slider_that_ends_at_a_colleagues_volume_has_set_it,
        NULL,
    };

    return suite_main("control undo", tests);
}
