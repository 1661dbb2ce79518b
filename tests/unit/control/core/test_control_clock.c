/* A wrong clock on the control server's host is named, and nothing is lost to it. */
#include "unit/control_trace.h"

#define RIG_EPOCH_S INT64_C(1800000000)
#define HOUR_S INT64_C(3600)
#define YEARS_S (HOUR_S * 24 * 365 * 5)
#define SETTLED (10 * YK_SECOND)

static void boot_with_clock(int64_t ahead_s)
{
    bar_pass(YK_SECOND);
    bar.clock_ahead_ns = ahead_s * (int64_t)YK_SECOND;
    bar_control(true);
    bar_pass(SETTLED);
}

static void assert_mentions(const char *text, const char *part)
{
    ck_assert_msg(strstr(text, part) != NULL, "\"%s\" is not in \"%s\"", part, text);
}

static const char *in_state(const char *list, const char *member)
{
    return trace_members(trace_get("root GET /state", list), member);
}

START_TEST(a_clock_that_cuts_off_the_nodes_is_named_in_notes_switches_and_log)
{
    for (int sign = -1; sign <= 1; sign += 2) {
        const char *cause = sign < 0 ? "clock is 10 h behind" : "clock is 10 h ahead";
        int64_t ahead_s = sign * (10 * HOUR_S + 1);

        trace_open();
        boot_with_clock(ahead_s);
        assert_mentions(in_state("notes", "text"), cause);
        assert_mentions(trace_members(trace_get(SWITCH("anna", "tv-1", "sat"), "results"), "text"),
                        cause);
        bar_pass(YK_SECOND);
        ck_assert_int_lt(
            llabs(yk_integer_of(NEWEST_ROW("root"), "clock_ahead_ms") - ahead_s * 1000), 100);
        bar_step_clock(-ahead_s);
        STATE("root", "notes", "what", "open");
        bar_pass(SETTLED);
        CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
        CALL("root PUT /rooms/Patio {}", "ok");
        ck_assert_ptr_null(json_object_get(NEWEST_ROW("root"), "clock_ahead_ms"));
    }
}
END_TEST

START_TEST(screens_are_not_blamed_for_a_clock_that_is_behind)
{
    trace_open();
    boot_with_clock(-YEARS_S);
    assert_mentions(in_state("screens", "why"), "the control server's clock");
}
END_TEST

START_TEST(a_small_difference_is_only_a_warning_and_ends_with_the_last_node)
{
    trace_open();
    boot_with_clock(50);
    STATE("root", "notes", "what", "open");
    boot_with_clock(601);
    assert_mentions(in_state("notes", "text"), "10 min ahead of the devices' clocks; set");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false);
    }
    bar_pass(SETTLED);
    STATE("root", "notes", "what", "open");
}
END_TEST

static void announce_with_clock(const char *screen, int64_t ahead_s)
{
    uint64_t wall_ns = (uint64_t)(RIG_EPOCH_S + ahead_s) * YK_SECOND + bar.now;
    struct yk_frame frame = {.type = YK_TYPE_ANN,
                             .origin = yk_id_from(screen),
                             .seq = wall_ns,
                             .ts_ms = (int64_t)(wall_ns / YK_MS),
                             .as.ann = {.role = YK_ROLE_CONSUMER,
                                        .kind = YK_KIND_HDMI,
                                        .state = YK_STATE_IDLE,
                                        .name = yk_slice_of(screen)}};
    uint8_t bytes[YK_FRAME_MAX];
    size_t size = yk_frame_encode(&frame, &(struct yk_auth){0}, bytes);

    bar_step(
        (struct yk_control_input){.kind = YK_CONTROL_DATAGRAM, .as.datagram.bytes = {bytes, size}});
}

START_TEST(a_node_on_the_same_host_does_not_confirm_a_wrong_clock)
{
    trace_open();
    CALL("anna PUT /locks {'screens':['tv-1']}", "ok");
    bar.clock_ahead_ns = YEARS_S * (int64_t)YK_SECOND;
    bar_control(true);
    announce_with_clock("neighbour", YEARS_S);
    bar_pass(SETTLED);
    boot_with_clock(0);
    STATE("root", "locks", "screen", "tv-1");
}
END_TEST

START_TEST(one_screen_with_a_wrong_clock_is_named_itself)
{
    trace_open();
    trace_switch_off("tv-1");
    announce_with_clock("tv-1", YEARS_S);
    assert_mentions(trace_members(trace_get(SWITCH("anna", "tv-1", "sat"), "results"), "text"),
                    "its clock is over an hour ahead");
    bar_pass(YK_LISTEN_TIME);
    STATE("root", "notes", "what", "open");
}
END_TEST

START_TEST(locks_and_undo_survive_a_boot_with_the_clock_ahead)
{
    for (int is_restarted = 0; is_restarted <= 1; is_restarted++) {
        trace_open();
        CALL("anna PUT /locks {'screens':['tv-1']}", "ok");
        CALL(SWITCH("anna", "tv-2", "sat"), "tv-2>sat saved");
        boot_with_clock(YEARS_S);
        STATE("root", "locks", "screen", "");
        if (is_restarted) {
            boot_with_clock(0);
        } else {
            bar_step_clock(-YEARS_S);
        }
        STATE("root", "locks", "screen", "tv-1");
        CALL("anna POST /undo {}", "tv-2> saved");
    }
}
END_TEST

START_TEST(an_expired_lock_is_deleted_once_the_nodes_confirm_the_clock)
{
    trace_open();
    CALL("anna PUT /locks {'screens':['tv-1'],'minutes':1}", "ok");
    bar_control(false);
    bar_pass(61 * YK_SECOND);
    boot_with_clock(0);
    ck_assert_uint_eq(
        json_object_size(json_object_get(json_object_get(bar.disk, "records"), "locks")), 0);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_clock_that_cuts_off_the_nodes_is_named_in_notes_switches_and_log,
        screens_are_not_blamed_for_a_clock_that_is_behind,
        a_small_difference_is_only_a_warning_and_ends_with_the_last_node,
        a_node_on_the_same_host_does_not_confirm_a_wrong_clock,
        one_screen_with_a_wrong_clock_is_named_itself,
        locks_and_undo_survive_a_boot_with_the_clock_ahead,
        an_expired_lock_is_deleted_once_the_nodes_confirm_the_clock,
        NULL};

    return suite_main("control clock", tests);
}
