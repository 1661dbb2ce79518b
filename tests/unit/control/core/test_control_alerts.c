/* One cause is one alert, with one end; and a failing webhook costs nothing but messages. */
#include "control/core/alerts/alert_queue.h"
#include "control/core/alerts/alert_text.h"
#include "unit/alert_trace.h"

START_TEST(a_dead_source_is_one_alert_with_its_screens_also_across_a_restart)
{
    open_site();
    bar_power("sat", false);
    pass(AFTER);
    bar_power("sat", true); /* too short */
    pass(NOTICED);
    POSTED("");
    bar_power("sat", false);
    pass(NOTICED);
    POSTED("problem offline sat / tv-1 tv-2 tv-10");
    MENTIONS(last_text(),
             "yoke: source Satellite: offline; affects 3 screens (TV 1, TV 2, TV 10); check its");
    ck_assert_ptr_null(json_object_get(json_array_get(posts, 0), "type"));
    bar_control(true);
    pass(2 * NOTICED);
    bar_power("sat", true); /* flapping ends nothing */
    bar_power("sat", false);
    pass(2 * NOTICED);
    POSTED("");
    ck_assert_uint_eq(json_array_size(trace_get("root GET /alerts", "alerts")), 1);
    bar_control(false);
    bar_power("sat", true);
    bar_control(true);
    pass(NOTICED);
    POSTED("resolved offline sat / tv-1 tv-2 tv-10");
    ck_assert_str_eq(last_text(), "yoke: resolved: source Satellite: offline");
}
END_TEST

START_TEST(a_dead_host_is_one_alert_also_when_it_died_while_control_was_down)
{
    open_site();
    power_tvs(false);
    pass(NOTICED);
    POSTED("problem host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10");
    MENTIONS(last_text(), "host 10.0.0.1 is offline, with TV 1, TV 2, TV 10; check the host's");
    power_tvs(true);
    pass(NOTICED);
    POSTED("resolved host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10");
    power_tvs(false);
    bar_control(true);
    pass(NOTICED);
    POSTED("problem host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10");
    bar_power("tv-1", true);
    bar_power("tv-2", true);
    pass(NOTICED);
    POSTED("resolved host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10, problem offline tv-10 / tv-10");
    MENTIONS(yk_text_of(json_array_get(posts, 3), "text"), "1 of 3 devices still has a problem");
}
END_TEST

static void show_on_tvs(const char *source, enum yk_fault fault)
{
    for (uint8_t i = 0; i < 3; i++) {
        bar.nodes[i].driver = fault != YK_FAULT_NONE ? YK_REPORT_PENDING : YK_REPORT_ACTIVE;
        bar.nodes[i].fault = fault;
    }
    bar_wait(
        bar_call("anna POST /switch {'screens':['tv-1','tv-2','tv-10'],'source':'%s'}", source));
    pass(2 * NOTICED);
}

/* The node that the API names for the fault of tv-10. */
static void expect_blamed(const char *id)
{
    const json_t *screens = trace_get("root GET /state", "screens"), *screen, *verdict = NULL;
    size_t i;

    json_array_foreach (screens, i, screen) {
        if (yk_text_is(yk_text_of(screen, "id"), "tv-10")) {
            verdict = json_object_get(screen, "verdict");
        }
    }
    ck_assert_pstr_eq(yk_text_of(verdict, "node"), id);
}

START_TEST(the_last_screen_of_a_dead_encoder_is_blamed_only_once_another_receives_it)
{
    open_site();
    bar_node("tv-2")->host = 99;
    show_on_tvs("news", YK_FAULT_NO_STREAM);
    POSTED("problem source-silent news / tv-1 tv-2 tv-10");
    for (size_t i = 0; i < 2; i++) {
        bar.nodes[i].driver = YK_REPORT_ACTIVE;
        bar.nodes[i].fault = YK_FAULT_NONE;
    }
    bar_wait(bar_call("anna POST /switch {'screens':['tv-1','tv-2'],'source':'sat'}"));
    pass(2 * NOTICED);
    expect_blamed("news");
    bar_control(true);
    pass(2 * NOTICED);
    POSTED("");
    expect_blamed("news");
    bar_wait(bar_call("anna POST /switch {'screens':['tv-1'],'source':'news'}"));
    pass(2 * NOTICED);
    expect_blamed("tv-10");
    POSTED("resolved source-silent news / tv-1 tv-2 tv-10, problem no-stream tv-10 / tv-10");
}
END_TEST

START_TEST(a_dead_encoder_is_one_alert_until_a_screen_receives_it_again)
{
    open_site();
    bar_node("tv-2")->host = 99;
    show_on_tvs("news", YK_FAULT_NO_STREAM);
    POSTED("problem source-silent news / tv-1 tv-2 tv-10");
    bar_control(true);
    pass(NOTICED);
    show_on_tvs("sat", YK_FAULT_NONE);
    bar_control(true);
    pass(2 * NOTICED);
    POSTED("");
    show_on_tvs("news", YK_FAULT_NONE);
    POSTED("resolved source-silent news / tv-1 tv-2 tv-10");
}
END_TEST

static void move_to(const char *id, uint16_t network, const char *address)
{
    bar_node(id)->network = network;
    bar_node(id)->traits.address = yk_host_address_parse(yk_slice_of(address));
    bar_describe(id);
}

START_TEST(a_cut_off_network_is_one_alert_also_when_control_starts_during_the_cut)
{
    open_site();
    move_to("tv-1", 1, "");
    move_to("tv-2", 1, "10.3.0.2/24");
    move_to("tv-10", 1, "10.3.0.10/24");
    pass(NOTICED);
    for (int restarts = 0; restarts < 2; restarts++) {
        power_tvs(false);
        if (restarts > 0) {
            bar_control(true);
        }
        pass(NOTICED);
        POSTED("problem network-cut-off tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10");
        MENTIONS(last_text(),
                 "network 10.3.0.0/24 is cut off, with TV 1, TV 2, TV 10; check the link");
        power_tvs(true);
        pass(NOTICED);
        POSTED("resolved network-cut-off tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10");
    }
    move_to("tv-2", 1, "");
    move_to("tv-10", 1, "");
    pass(YK_SECOND);
    power_tvs(false);
    pass(NOTICED);
    MENTIONS(last_text(), "a network is cut off, with TV 1");
}
END_TEST

START_TEST(a_dead_relay_is_one_alert_and_equal_addresses_are_not_one_host)
{
    open_site();
    move_to("tv-1", 1, "10.0.0.1/24");
    move_to("tv-2", 2, "10.0.0.1/24");
    move_to("patio", 2, "10.0.0.4/24");
    pass(NOTICED);
    bar_power("tv-2", false);
    bar_power("tv-10", false);
    pass(NOTICED);
    POSTED("problem offline tv-2 / tv-2, problem offline tv-10 / tv-10");
    bar_power("tv-2", true);
    bar_power("tv-10", true);
    pass(NOTICED);
    list_posts();
    bar_power("tv-1", false);
    bar_power("tv-2", false);
    bar_power("patio", false);
    pass(NOTICED);
    POSTED("problem relay-down patio tv-1 tv-2 / patio tv-1 tv-2");
    MENTIONS(last_text(), "several networks are cut off, with ");
}
END_TEST

START_TEST(tvs_that_were_switched_off_raise_nothing_until_they_should_be_on)
{
    open_site();
    bar_wait(bar_call("anna POST /switch {'screens':['tv-1','tv-2'],'set':{'power':'off'}}"));
    bar_power("tv-1", false); /* its player gets its power from the TV */
    pass(NOTICED);
    bar_control(true);
    pass(NOTICED);
    POSTED("");
    bar_power("sat", false);
    pass(NOTICED);
    POSTED("problem offline sat / tv-10");
    bar_wait(bar_call("anna POST /switch {'screens':['tv-1'],'set':{'power':'on'}}"));
    pass(NOTICED);
    POSTED("problem offline tv-1 / tv-1");
    bar_wait(bar_call("anna POST /switch {'screens':['tv-1'],'set':{'power':'off'}}"));
    pass(NOTICED);
    POSTED(""); /* switching it off has not repaired it */
}
END_TEST

START_TEST(a_dead_network_is_one_alert)
{
    open_site();
    bar.loss = 1000;
    pass(NOTICED);
    ck_assert_uint_eq(json_array_size(posts), 1);
    MENTIONS(list_posts(), "problem all-offline ");
    MENTIONS(last_text(), "and 1 more; affects 5 screens");
    bar.loss = 0;
    pass(NOTICED);
    ck_assert_uint_eq(json_array_size(posts), 2);
}
END_TEST

/* The source pc runs on the server's host. */
static void cut_server_off(bool is_cut_off)
{
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar.nodes[i].is_unheard = is_cut_off && &bar.nodes[i] != bar_node("pc");
    }
}

/* The server's host has pc, and each other node is on one of two hosts. */
static void open_three_hosts(void)
{
    open_site();
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar.nodes[i].host = i < BAR_SCREENS ? 1 : 2;
    }
    bar_node("pc")->host = 3;
    pass(NOTICED);
}

START_TEST(a_server_that_hears_only_its_own_host_raises_one_alert)
{
    open_three_hosts();
    cut_server_off(true);
    pass(NOTICED);
    ck_assert_uint_eq(json_array_size(posts), 1);
    MENTIONS(list_posts(), "problem all-offline ");
    MENTIONS(last_text(), "the control server receives nothing from ");
    /* A rack that has lost its power looks the same. */
    MENTIONS(last_text(), "; check the devices' power, then the network switch");
    MENTIONS(trace_members(trace_get("root GET /log {'problems':'true'}", "rows"), "summary"),
             "the control server receives nothing from ");
    cut_server_off(false);
    pass(NOTICED);
    ck_assert_uint_eq(json_array_size(posts), 2);
}
END_TEST

START_TEST(a_fault_on_the_host_of_a_cut_off_server_keeps_its_own_alert)
{
    open_three_hosts();
    cut_server_off(true);
    pass(YK_PEER_TIMEOUT);
    bar_node("pc")->driver = YK_REPORT_ERROR;
    bar_node("pc")->fault = YK_FAULT_NO_SIGNAL;
    bar_power("pc", true);
    pass(NOTICED);
    ck_assert_uint_eq(json_array_size(posts), 2);

    const char *messages = list_posts();

    MENTIONS(messages, "problem all-offline ");
    MENTIONS(messages, "problem no-signal pc / ");
}
END_TEST

START_TEST(one_dead_host_is_named_even_if_only_the_servers_own_is_left)
{
    open_site();
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar.nodes[i].host = i < 3 ? 1 : 2;
    }
    pass(NOTICED);
    power_tvs(false);
    pass(NOTICED);
    POSTED("problem host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10");
}
END_TEST

START_TEST(a_failing_webhook_gets_bounded_retries_and_keeps_the_order)
{
    open_site();
    webhook_problem = "it is down";
    bar_power("pc", false);
    pass(NOTICED);
    bar_power("pc", true);
    pass(NOTICED);
    STATE("root", "notes", "what", "open alerts");
    ck_assert_str_eq(json_string_value(trace_get("root GET /alerts", "problem")),
                     "alerts are not delivered: it is down");
    webhook_problem = "";
    list_posts();
    bar_control(true);
    pass(SETTLED);
    POSTED("problem offline pc / , resolved offline pc / ");

    size_t before = json_array_size(posts);

    webhook_problem = "it is down";
    bar_power("pc", false);
    pass(NOTICED);
    for (int i = 0; i < 2 * YK_ALERT_ATTEMPTS_MAX; i++) {
        bar.now += YK_HOUR / 4;
        pass(2 * YK_SECOND);
    }
    ck_assert_uint_eq(json_array_size(posts) - before, YK_ALERT_ATTEMPTS_MAX);
    MENTIONS(json_string_value(trace_get("root GET /alerts", "problem")), "(1 dropped)");
}
END_TEST

START_TEST(a_webhook_that_hangs_fills_only_its_queue)
{
    struct yk_alert_queue queue = {0};

    open_site();
    bar_power("pc", false);
    bar_pass(NOTICED);
    CALL(SWITCH("anna", "tv-1", "news"), "tv-1>news saved");
    for (int i = 0; i < YK_ALERT_QUEUE_MAX; i++) {
        yk_alert_queue_add(bar.control, &queue, "problem", "text", NULL);
    }
    ck_assert_uint_eq(queue.lanes[YK_CHANNEL_WEBHOOK].dropped, 1);
    ck_assert_int_eq(json_integer_value(trace_get("root GET /alerts", "queued")),
                     YK_ALERT_QUEUE_MAX);
    bar_pass(YK_SECOND); /* for the database */
    pass(YK_SECOND);     /* the message that hung was the one that was dropped */
    ck_assert_uint_eq(json_array_size(posts), YK_ALERT_QUEUE_MAX + 1);
}
END_TEST

START_TEST(a_test_alert_is_answered_with_its_result)
{
    trace_open();
    MENTIONS(json_string_value(trace_get("root POST /alerts/test", "text")), "alerts are off");
    open_site();
    CALL("marc POST /alerts/test", "403 forbidden");
    CALL("marc GET /alerts", "403 forbidden");

    uint64_t ticket = bar_call("root POST /alerts/test");

    CALL("root POST /alerts/test", "429 wait");
    webhook_problem = "HTTP 404";
    end_post(true);
    ck_assert_str_eq(yk_text_of(bar_wait(ticket), "text"), "HTTP 404");
    webhook_problem = "";
    ticket = bar_call("root POST /alerts/test");
    end_post(false);
    ck_assert(yk_flag_of(bar_wait(ticket), "delivered"));
    ck_assert_uint_eq(json_array_size(posts), 2);
}
END_TEST

START_TEST(names_stay_text_in_a_chat)
{
    json_t *text = yk_chat_text("<!channel>", "@all [a](b) yoke-agent@ID Caf\u00e9");

    ck_assert_str_eq(json_string_value(text),
                     "\u2039!channel\u203a: @\u200ball [a]\u200b(b) yoke-agent@ID Caf\u00e9");
    json_decref(text);
}
END_TEST

START_TEST(an_alert_has_the_room_the_unit_and_the_address)
{
    open_site();
    bar_power("tv-1", false);
    pass(NOTICED);
    MENTIONS(last_text(), "screen TV 1 in Bar: offline; ");
    MENTIONS(last_text(), "that yoke-agent@tv-1 is running (tv-1 on 10.");
}
END_TEST

/* The node's clock is right again, but its sequence numbers are three hours ahead. */
static void announce_high(const char *id, yk_time time)
{
    for (yk_time until = bar.now + time; bar.now < until; pass(YK_SECOND)) {
        const struct yk_frame frame = {
            .type = YK_TYPE_ANN,
            .origin = yk_id_from(id),
            .seq = (uint64_t)yk_control_wall_ms(bar.control) * YK_MS + 3 * YK_HOUR,
            .ts_ms = yk_control_wall_ms(bar.control),
            .as.ann = {.role = YK_ROLE_CONSUMER, .kind = YK_KIND_HDMI, .state = YK_STATE_IDLE}};
        uint8_t bytes[YK_FRAME_MAX];
        size_t size = yk_frame_encode(&frame, &(struct yk_auth){0}, bytes);

        bar_step((struct yk_control_input){.kind = YK_CONTROL_DATAGRAM,
                                           .as.datagram.bytes = {bytes, size}});
    }
}

START_TEST(refused_frames_change_the_remedy_of_their_host_only_while_they_arrive)
{
    static const char *const clock =
        "; its clock was over an hour ahead of the control server's; run";

    open_site();
    bar_power("patio", false);
    announce_high("patio", NOTICED);
    POSTED("problem offline patio / patio");
    MENTIONS(last_text(), clock);
    power_tvs(false);
    announce_high("tv-2", NOTICED);
    POSTED("problem host-down tv-1 tv-2 tv-10 / tv-1 tv-2 tv-10");
    MENTIONS(last_text(), clock);
    announce_high("pc", YK_SECOND);
    bar_power("pc", false);
    announce_high("patio", NOTICED);
    POSTED("problem offline pc / ");
    MENTIONS(last_text(), "offline; check its power");
}
END_TEST

START_TEST(a_dead_opening_names_the_clock_if_frames_are_refused)
{
    open_site();
    POWER("room:Bar", "off");
    CALL("root PUT /salvos/On {'lines':[{'screen':'room:Bar','set':{'power':'on'}}]}", "ok");
    CALL("root PUT /schedules/open {'salvo':'On','times':['08:05']," DAILY "}", "ok");
    power_all(false);
    announce_high("tv-2", 6 * MINUTE);
    MENTIONS(last_text(),
             "no device is online; affects 3 screens (TV 1, TV 2, TV 10); its clock was");
}
END_TEST

START_TEST(only_a_removal_from_its_own_host_ends_the_alerts_of_a_node)
{
    open_site();
    bar_stop("tv-1");
    bar_stop("tv-2");
    receive_event(YK_EVENT_REMOVED, "tv-1", 1);
    receive_event(YK_EVENT_REMOVED, "tv-2", 99); /* a copy */
    receive_event(YK_EVENT_REMOVED, "unknown", 1);
    pass(NOTICED);
    POSTED("problem offline tv-2 / tv-2");
    bar_power("tv-1", true);
    bar_power("tv-2", true);
    pass(NOTICED);
    POSTED("resolved offline tv-2 / tv-2");
    bar_stop("tv-1");
    pass(NOTICED);
    POSTED("problem offline tv-1 / tv-1");
}
END_TEST

START_TEST(a_disk_that_silences_the_only_host_is_one_alert_with_its_cause)
{
    open_site();
    for (size_t i = 0; i < BAR_NODES; i++) {
        bar_stop(bar.nodes[i].id);
        bar_pass(100 * YK_MS);
        receive_event(YK_EVENT_CANNOT_SAVE, bar.nodes[i].id, 1);
    }
    pass(NOTICED);
    ck_assert_uint_eq(json_array_size(posts), 1);
    MENTIONS(list_posts(), "problem state-not-saved ");
    MENTIONS(last_text(), "disk is read-only");
}
END_TEST

START_TEST(an_alert_is_resolved_even_if_control_crashes_as_it_is_sent)
{
    open_site();
    bar_stop("pc");
    for (yk_time end = bar.now + NOTICED; json_array_size(posts) == 0 && bar.now < end;) {
        bar_pass(YK_MS);
    }
    POSTED("problem offline pc / ");
    end_post(false);
    bar_control(true);
    bar_power("pc", true);
    pass(NOTICED);
    MENTIONS(list_posts(), "resolved offline pc");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_dead_source_is_one_alert_with_its_screens_also_across_a_restart,
        a_dead_host_is_one_alert_also_when_it_died_while_control_was_down,
        the_last_screen_of_a_dead_encoder_is_blamed_only_once_another_receives_it,
        a_dead_encoder_is_one_alert_until_a_screen_receives_it_again,
        a_cut_off_network_is_one_alert_also_when_control_starts_during_the_cut,
        a_dead_relay_is_one_alert_and_equal_addresses_are_not_one_host,
        tvs_that_were_switched_off_raise_nothing_until_they_should_be_on,
        a_dead_network_is_one_alert,
        a_server_that_hears_only_its_own_host_raises_one_alert,
        a_fault_on_the_host_of_a_cut_off_server_keeps_its_own_alert,
        one_dead_host_is_named_even_if_only_the_servers_own_is_left,
        a_failing_webhook_gets_bounded_retries_and_keeps_the_order,
        a_webhook_that_hangs_fills_only_its_queue,
        a_test_alert_is_answered_with_its_result,
        names_stay_text_in_a_chat,
        an_alert_has_the_room_the_unit_and_the_address,
        a_dead_opening_names_the_clock_if_frames_are_refused,
        refused_frames_change_the_remedy_of_their_host_only_while_they_arrive,
        only_a_removal_from_its_own_host_ends_the_alerts_of_a_node,
        a_disk_that_silences_the_only_host_is_one_alert_with_its_cause,
        an_alert_is_resolved_even_if_control_crashes_as_it_is_sent,
        NULL};

    return suite_main("control alerts", tests);
}
