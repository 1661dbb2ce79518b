/* Settings that a device refuses after its node has saved them, and settings that a node loses. */
#include "unit/schedule_trace.h"

#define SET(screens, set) "root POST /switch {'screens':['" screens "'],'set':{" set "}}"
#define LOGGED(wanted) ck_assert_str_eq(trace_answer(NEWEST_ROW("root")), wanted)
#define RECEIVER (YK_SETTING_BIT(YK_SETTING_POWER) | YK_SETTING_BIT(YK_SETTING_ROTATE))

static void describe(const char *id, yk_setting_set can, enum yk_display display,
                     enum yk_fault fault)
{
    struct bar_node *node = bar_node(id);

    node->traits.can = can | YK_SETTING_BIT(YK_SETTING_NAME);
    node->traits.display = display;
    node->traits.is_applying = display == YK_DISPLAY_CHANGING;
    node->trait_faults = YK_FAULTS(fault);
    bar_describe(id);
    bar_pass(YK_SECOND);
}

/* tv-1 is a receiver. The schedule "close" switches the bar off at 01:00. */
static void open_bar(void)
{
    trace_open();
    yk_traits_set_device(&bar_node("tv-1")->traits, yk_slice_of("10.0.5.1"));
    describe("tv-1", RECEIVER, YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
    CALL("root PUT /salvos/Close {'lines':[{'screen':'room:Bar','set':{'power':'off'}}]}", "ok");
    CALL("marc PUT /schedules/close {'salvo':'Close','times':['01:00']," DAILY "}", "ok");
}

static const char *logged_fault(size_t line)
{
    const json_t *lines = json_object_get(NEWEST_ROW("root"), "lines");
    const char *code = yk_text_of(json_object_get(json_array_get(lines, line), "verdict"), "code");

    return code != NULL ? code : "";
}

START_TEST(a_display_that_responds_after_a_later_part_still_corrects_the_run)
{
    open_bar();
    CALL("anna PUT /locks {'screens':['tv-2'],'minutes':1440}", "ok");
    trace_leap("2027-01-16T00:59Z");
    describe("tv-1", RECEIVER, YK_DISPLAY_CHANGING, YK_FAULT_NONE);
    trace_reach("2027-01-16T01:00Z");
    bar_pass(SETTLED);
    CALL("anna DELETE /locks/tv-2", "ok");
    bar_pass(SETTLED);
    ck_assert_str_eq(LAST("close", "text"), "2 of 3 screens; 1 not confirmed by the device");
    describe("tv-1", RECEIVER, YK_DISPLAY_OFF, YK_FAULT_NONE);
    ck_assert_str_eq(LAST("close", "text"), "3 of 3 screens");
    ck_assert_str_eq(LAST("close", "result"), "ok");
}
END_TEST

START_TEST(a_model_without_cec_makes_every_run_partial)
{
    open_bar();
    trace_reach("2027-01-16T01:00Z");
    ck_assert_str_eq(LAST("close", "result"), "ok");
    describe("tv-1", 0, YK_DISPLAY_UNKNOWN, YK_FAULT_POWER_UNSUPPORTED);
    for (int night = 1; night <= 2; night++) {
        trace_restart();
        ck_assert_str_eq(LAST("close", "result"), "partial");
        MENTIONS(LAST("close", "text"), "2 of 3 screens; 1 refused (does not support power)");
        LOGGED("tv-1 power=off unsupported, tv-2 power=off saved, tv-10 power=off saved");
        trace_reach(night == 1 ? "2027-01-17T01:00Z" : "2027-01-18T01:00Z");
    }
}
END_TEST

START_TEST(a_refused_setting_that_is_offered_again_is_not_logged_as_saved)
{
    size_t rows;

    open_bar();
    bar_set("tv-1", YK_SETTING_POWER, "off");
    bar_pass(YK_SECOND);
    describe("tv-1", 0, YK_DISPLAY_UNKNOWN, YK_FAULT_POWER_UNSUPPORTED);
    rows = json_array_size(trace_get("root GET /log", "rows"));
    for (int restarts = 0; restarts <= 1; restarts++) {
        if (restarts) {
            trace_restart();
        }
        describe("tv-1", RECEIVER, YK_DISPLAY_UNKNOWN, YK_FAULT_POWER_UNSUPPORTED);
        describe("tv-1", 0, YK_DISPLAY_UNKNOWN, YK_FAULT_POWER_UNSUPPORTED);
        ck_assert_uint_eq(json_array_size(trace_get("root GET /log", "rows")), rows);
    }
}
END_TEST

START_TEST(a_display_that_does_not_follow_corrects_log_and_run_for_a_while)
{
    open_bar();
    trace_reach("2027-01-16T01:00Z");
    bar_pass(30 * YK_SECOND);
    describe("tv-2", RECEIVER, YK_DISPLAY_ON, YK_FAULT_DISPLAY_NOT_SWITCHED);
    ck_assert_str_eq(logged_fault(1), "display-not-switched");
    ck_assert_str_eq(LAST("close", "text"), "2 of 3 screens; 1 with a fault");
    describe("tv-2", RECEIVER, YK_DISPLAY_OFF, YK_FAULT_NONE);
    ck_assert_str_eq(logged_fault(1), "");
    ck_assert_str_eq(LAST("close", "result"), "ok");
    bar_pass(150 * YK_SECOND);
    describe("tv-2", RECEIVER, YK_DISPLAY_UNKNOWN, YK_FAULT_DISPLAY_UNREACHABLE);
    ck_assert_str_eq(LAST("close", "result"), "ok");
}
END_TEST

START_TEST(a_command_that_expires_for_an_offline_receiver_is_never_a_success)
{
    open_bar();
    describe("tv-1", RECEIVER, YK_DISPLAY_UNKNOWN, YK_FAULT_DEVICE_OFFLINE);
    CALL(SET("tv-1", "'power':'off'"), "tv-1 power=off waiting");
    bar_pass(400 * YK_SECOND);
    ck_assert_str_eq(logged_fault(0), "device-offline");
    describe("tv-1", RECEIVER, YK_DISPLAY_UNKNOWN, YK_FAULT_DISPLAY_NOT_SWITCHED);
    ck_assert_str_eq(logged_fault(0), "display-not-switched");
}
END_TEST

START_TEST(the_answer_waits_for_a_receiver_but_not_for_ever)
{
    uint64_t ticket;
    yk_time began;

    open_bar();
    describe("tv-1", RECEIVER, YK_DISPLAY_CHANGING, YK_FAULT_NONE);
    began = bar.now;
    CALL(SET("tv-1", "'power':'on'"), "tv-1 power=on saved");
    ck_assert_uint_eq((bar.now - began) / YK_SECOND, 5);
    ticket = bar_call(SET("tv-1", "'power':'off','rotate':90"));
    bar_pass(YK_SECOND);
    describe("tv-1", YK_SETTING_BIT(YK_SETTING_ROTATE), YK_DISPLAY_CHANGING, YK_FAULT_NONE);
    describe("tv-1", 0, YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
    ANSWER(ticket, "tv-1 rotate=90 unsupported, tv-1 power=off unsupported");
    LOGGED("tv-1 rotate=90 unsupported, tv-1 power=off unsupported");
}
END_TEST

/* For each line of the row, 0 being the newest. */
static const char *logged_unconfirmed(size_t row)
{
    return trace_members(
        json_object_get(json_array_get(trace_get("root GET /log", "rows"), row), "lines"),
        "unconfirmed");
}

START_TEST(a_run_is_partial_until_the_device_accepts_the_command)
{
    open_bar();
    describe("tv-1", RECEIVER, YK_DISPLAY_CHANGING, YK_FAULT_NONE);
    trace_reach("2027-01-16T01:00Z");
    bar_pass(10 * YK_SECOND);
    ck_assert_str_eq(LAST("close", "result"), "partial");
    ck_assert_str_eq(LAST("close", "text"), "2 of 3 screens; 1 not confirmed by the device");
    ck_assert_str_eq(logged_unconfirmed(0), "true - -");
    describe("tv-1", RECEIVER, YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
    ck_assert_str_eq(LAST("close", "result"), "ok");
    ck_assert_str_eq(logged_unconfirmed(0), "- - -");
    describe("tv-1", RECEIVER, YK_DISPLAY_CHANGING, YK_FAULT_NONE); /* for another command */
    ck_assert_str_eq(logged_unconfirmed(0), "- - -");
}
END_TEST

START_TEST(a_command_that_is_replaced_before_its_response_stays_unconfirmed)
{
    open_bar();
    describe("tv-1", RECEIVER, YK_DISPLAY_CHANGING, YK_FAULT_NONE);
    CALL(SET("tv-1", "'rotate':90"), "tv-1 rotate=90 saved");
    CALL(SET("tv-1", "'rotate':180"), "tv-1 rotate=180 saved");
    describe("tv-1", RECEIVER, YK_DISPLAY_UNKNOWN, YK_FAULT_NONE);
    trace_restart();
    ck_assert_str_eq(logged_unconfirmed(0), "-");
    ck_assert_str_eq(logged_unconfirmed(1), "true");
}
END_TEST

START_TEST(a_fault_belongs_to_the_newest_request_also_one_past_control)
{
    open_bar();
    CALL(SET("tv-1", "'rotate':90"), "tv-1 rotate=90 saved");
    bar_set("tv-1", YK_SETTING_ROTATE, "180");
    bar_pass(YK_SECOND);
    describe("tv-1", RECEIVER, YK_DISPLAY_UNKNOWN, YK_FAULT_ROTATE_FAILED);
    ck_assert_str_eq(logged_fault(0), "rotate-failed");
    ck_assert_str_eq(
        trace_members(
            json_object_get(json_array_get(trace_get("root GET /log", "rows"), 1), "lines"),
            "verdict"),
        "-");
}
END_TEST

/* ---- lost settings */

/* No agent remembers anything, as in a rack. */
static void lose_settings(const char *id)
{
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false);
    }
    bar_node(id)->settings = (struct yk_settings){0};
}

static void start_nodes(void)
{
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, true);
    }
    bar_pass(2 * SETTLED);
}

START_TEST(lost_settings_return_with_their_stamps_and_without_a_log_entry)
{
    for (int restarts = 0; restarts <= 1; restarts++) {
        struct yk_settings before;
        size_t rows;

        open_bar();
        CALL(SET("tv-2", "'power':'on','rotate':90"), "tv-2 power=on rotate=90 saved");
        bar_set("tv-2", YK_SETTING_VOLUME, "40");
        bar_pass(YK_SECOND);
        before = bar_node("tv-2")->settings;
        rows = json_array_size(trace_get("root GET /log", "rows"));
        lose_settings("tv-2");
        if (restarts) {
            trace_restart();
        }
        start_nodes();
        ck_assert_uint_eq(yk_settings_newer(&before, &bar_node("tv-2")->settings), 0);
        ck_assert_uint_eq(yk_settings_newer(&bar_node("tv-2")->settings, &before), 0);
        ck_assert_uint_eq(json_array_size(trace_get("root GET /log", "rows")), rows);
        STATE("anna", "screens", "asked_settings", "{} {} {}");
    }
}
END_TEST

START_TEST(lost_power_waits_for_a_missed_schedule)
{
    open_bar();
    CALL(SET("tv-2", "'power':'on','volume':40"), "tv-2 power=on volume=40 saved");
    trace_leap("2027-01-15T23:00Z");
    bar_control(false);
    lose_settings("tv-2");
    trace_leap("2027-01-16T03:00Z");
    trace_restart();
    bar_power("tv-2", true);
    bar_pass(60 * YK_SECOND);
    STATE("anna", "screens", "settings", "{} {\"volume\":40} {}");
    bar_pass(60 * YK_SECOND);
    ck_assert_int_eq(bar_node("tv-2")->settings.power, YK_POWER_OFF);
}
END_TEST

/* yoke remove sends such a reset. */
START_TEST(a_setting_that_was_reset_or_given_up_does_not_return)
{
    open_bar();
    CALL("root PUT /schedules/close {'enabled':false}", "ok");
    CALL(SET("tv-2", "'power':'on','mute':true"), "tv-2 mute=true power=on saved");
    lose_settings("tv-2");
    bar_pass(YK_PEER_TIMEOUT + YK_SECOND);
    bar_set("tv-2", YK_SETTING_MUTE, "");
    CALL(SET("tv-2", "'power':'off'"), "tv-2 power=off waiting");
    trace_reach("2027-01-17T08:00Z");
    start_nodes();
    STATE("anna", "screens", "settings", "{} {\"power\":\"on\"} {}");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_model_without_cec_makes_every_run_partial,
        a_display_that_responds_after_a_later_part_still_corrects_the_run,
        a_refused_setting_that_is_offered_again_is_not_logged_as_saved,
        a_display_that_does_not_follow_corrects_log_and_run_for_a_while,
        a_command_that_expires_for_an_offline_receiver_is_never_a_success,
        the_answer_waits_for_a_receiver_but_not_for_ever,
        a_run_is_partial_until_the_device_accepts_the_command,
        a_command_that_is_replaced_before_its_response_stays_unconfirmed,
        a_fault_belongs_to_the_newest_request_also_one_past_control,
        lost_settings_return_with_their_stamps_and_without_a_log_entry,
        lost_power_waits_for_a_missed_schedule,
        a_setting_that_was_reset_or_given_up_does_not_return,
        NULL,
    };

    return suite_main("control refusals", tests);
}
