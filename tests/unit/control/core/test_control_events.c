/* Events follow the views (docs/reference/control-api.md#events). The simulator has the general law. */
#include "unit/control_trace.h"

#define SOON (YK_SECOND / 2)

/* The newest event about this object; NULL: there is none. */
static json_t *newest(const char *what, const char *id)
{
    json_t *found = NULL;

    for (size_t i = 0; i < json_array_size(bar.events); i++) {
        json_t *view = json_object_get(json_array_get(json_array_get(bar.events, i), 1), what);

        found = yk_text_is(yk_text_of(view, "id"), id) ? view : found;
    }
    return found;
}

static void open_page(void)
{
    trace_open();
    bar_pass(20 * YK_SECOND); /* until the devices have their numbers */
    CALL("marc GET /events", "ok");
}

static void announce_unpaired(enum yk_state state)
{
    static const struct yk_auth open_mode;
    static uint64_t count;
    struct yk_frame frame = {.type = YK_TYPE_ANN, .origin = yk_id_from("new-tv")};
    uint8_t bytes[YK_FRAME_MAX];

    frame.seq = ++count;
    frame.as.ann = (struct yk_ann){
        .role = YK_ROLE_CONSUMER, .kind = YK_KIND_HDMI, .state = state, .name = yk_slice_of("TV")};
    bar_step((struct yk_control_input){
        .kind = YK_CONTROL_DATAGRAM,
        .as.datagram = {{bytes, yk_frame_encode(&frame, &open_mode, bytes)},
                        {.ip = {10, 0, 0, 99}}}});
}

START_TEST(two_states_that_are_read_at_the_same_time_are_both_sent)
{
    open_page();
    announce_unpaired(YK_STATE_PENDING);
    ck_assert_str_eq(yk_text_of(newest("screen", "new-tv"), "look"), "nostream");
    announce_unpaired(YK_STATE_IDLE);
    ck_assert_str_eq(yk_text_of(newest("screen", "new-tv"), "look"), "ok");
}
END_TEST

START_TEST(a_device_that_returns_after_a_day_is_sent_at_once)
{
    trace_open();
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false);
    }
    bar_pass(YK_PEER_FORGET + YK_HOUR);
    CALL("marc GET /events", "ok");
    bar_power("seat", true);
    bar_pass(SOON);
    ck_assert_pstr_eq(yk_text_of(newest("screen", "seat"), "look"), "ok");
}
END_TEST

START_TEST(a_site_at_rest_sends_nothing)
{
    open_page();
    CALL(SWITCH("marc", "tv-*", "sat"), "tv-1>sat saved, tv-2>sat saved, tv-10>sat saved");
    bar_pass(YK_SECOND);
    json_array_clear(bar.events);
    bar_pass(130 * YK_SECOND);
    ck_assert_uint_eq(json_array_size(bar.events), 0);
}
END_TEST

START_TEST(ages_are_sent_once_a_minute)
{
    open_page();
    CALL("marc PUT /locks {'screens':['tv-2'],'minutes':10}", "ok");
    trace_switch_off("tv-1");
    json_array_clear(bar.events);
    CALL(SWITCH("marc", "tv-10", "sat"), "tv-10>sat saved");
    bar_pass(30 * YK_SECOND);
    ck_assert_ptr_null(newest("screen", "tv-1"));
    ck_assert_ptr_null(newest("lock", "tv-2"));
    bar_pass(150 * YK_SECOND);
    ck_assert_str_eq(yk_text_of(newest("screen", "tv-1"), "why"),
                     "last seen 2 min ago; last state: idle");
    ck_assert_int_lt(yk_integer_of(newest("lock", "tv-2"), "left_ms"), 8 * 60000);
}
END_TEST

START_TEST(the_site_is_sent_although_it_was_never_edited)
{
    static const struct yk_zone zone = {.name = "Atlantic/Reykjavik", .count = 1};

    open_page();
    bar_step((struct yk_control_input){.kind = YK_CONTROL_ZONE, .as.zone = &zone});
    bar_pass(SOON);
    ck_assert_str_eq(yk_text_of(newest("site", "settings"), "schedule_time_zone"), zone.name);
}
END_TEST

START_TEST(a_value_that_only_a_state_has_shown_is_corrected)
{
    const struct yk_control_input start = {.kind = YK_CONTROL_PREVIEWS, .as.previews.seconds = 5};

    open_page();
    bar_step(start);
    bar.watches = true;
    CALL("marc GET /state", "ok");
    json_array_clear(bar.events);
    bar_step((struct yk_control_input){.kind = YK_CONTROL_PREVIEWS});
    bar_pass(SOON);
    ck_assert_str_eq(
        yk_text_of(json_object_get(newest("source", "sat"), "preview_status"), "reason"),
        "not-installed");
}
END_TEST

START_TEST(a_promise_is_sent_until_a_newer_intent_ends_it)
{
    open_page();
    trace_switch_off("tv-1");
    CALL(SWITCH("marc", "tv-1", "sat"), "tv-1>sat waiting");
    bar_pass(2 * YK_SECOND);
    ck_assert(json_is_object(json_object_get(newest("screen", "tv-1"), "asked")));
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_power(bar.nodes[i].id, false);
    }
    bar.now += 2 * YK_INTENT_CACHE_TTL;
    bar_pass(10 * YK_SECOND);
    ck_assert(json_is_object(json_object_get(newest("screen", "tv-1"), "asked")));
    bar_pair("tv-1", "news");
    bar_pass(2 * YK_SECOND);
    ck_assert(json_is_null(json_object_get(newest("screen", "tv-1"), "asked")));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        two_states_that_are_read_at_the_same_time_are_both_sent,
        a_device_that_returns_after_a_day_is_sent_at_once,
        a_site_at_rest_sends_nothing,
        ages_are_sent_once_a_minute,
        the_site_is_sent_although_it_was_never_edited,
        a_value_that_only_a_state_has_shown_is_corrected,
        a_promise_is_sent_until_a_newer_intent_ends_it,
        NULL,
    };

    return suite_main("control events", tests);
}
