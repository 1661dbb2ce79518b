/* Control sends no source to a screen that its stream cannot reach. */
#include "control/core/model/device_status.h"
#include "control/core/model/networks.h"
#include "unit/control_trace.h"

#define CONFINED "{\"group\":\"239.10.0.5\",\"port\":5004}"
#define ROUTED "{\"group\":\"239.10.0.6\",\"port\":5004,\"ttl\":8}"

static void restart_in(const char *id, uint16_t network, const char *media)
{
    bar_power(id, false);
    bar_node(id)->network = network;
    bar_node(id)->media = media;
    bar_node(id)->traits.address = yk_host_address_parse(yk_slice_of("10.3.0.21/24"));
    bar_power(id, true);
}

/* All networks use one subnet. */
static void open_campus(void)
{
    trace_open();
    restart_in("tv-1", 1, NULL);
    restart_in("tv-2", 2, NULL);
    restart_in("sat", 1, CONFINED);
    restart_in("pc", 1, ROUTED);
    restart_in("keys", 1, NULL);
    bar_pass(YK_SOURCE_HOLD + 3 * YK_SECOND);
}

START_TEST(no_path_sends_a_source_from_another_network)
{
    open_campus();
    STATE("anna", "screens", "network", "1 2 -");
    STATE("anna", "screens", "subnet", "10.3.0.0/24 10.3.0.0/24 -");
    CALL("anna POST /switch {'screens':['tv-2'],'source':'sat'}",
         "409 other-network, tv-2>sat other-network");
    CALL(SWITCH("anna", "tv-*", "sat"),
         "tv-1>sat saved, tv-2>sat other-network, tv-10>sat other-network");
    CALL(SWITCH("anna", "tv-*", "pc"), "tv-1>pc saved, tv-2>pc saved, tv-10>pc saved");
    CALL(SWITCH("root", "seat", "keys"), "seat>keys saved");
    CALL("anna POST /switch {'screens':['tv-1','tv-2'],'source':'sat','wall':'1x2'}",
         "409 other-network, tv-1>sat wall, tv-2>sat other-network");
    SHOWS("tv-1", "pc");
    CALL("root PUT /salvos/s {'lines':[{'screen':'tv-2','source':'sat','set':{'fallback':'sat'}}]}",
         "ok");
    CALL("root POST /salvos/s/run {'partial':true}",
         "tv-2>sat other-network, tv-2 fallback=sat other-network");
    CALL("root PUT /screens/tv-2 {'follows':'tv-1'}", "ok");
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved, tv-2>sat other-network");
    SHOWS("tv-2", "pc");
}
END_TEST

static const char *code_of(const char *id)
{
    const struct yk_device *device = yk_device_find(bar.control, id);

    return yk_fault_info(yk_device_verdict(bar.control, device).fault)->code;
}

START_TEST(the_networks_of_offline_devices_survive_a_restart)
{
    open_campus();
    bar_power("sat", false);
    bar_power("pc", false);
    bar_power("keys", false);
    bar_power("tv-1", false);
    bar_control(true);
    bar_pass(YK_PEER_TIMEOUT);
    CALL(SWITCH("anna", "tv-2", "sat"), "tv-2>sat other-network");
    ck_assert_str_eq(code_of("sat"), "network-cut-off");
    bar_power("tv-1", true);
    bar_pass(YK_PEER_TIMEOUT);
    ck_assert_str_eq(code_of("sat"), "offline");
    bar_power("tv-1", false);
    bar_power("tv-2", false);
    bar_pass(2 * YK_PEER_TIMEOUT);
    ck_assert_str_eq(code_of("sat"), "relay-down");
}
END_TEST

/* The last verdict on a screen that open pages were sent. */
static const char *code_in_events(const char *id)
{
    const char *code = "none";
    const json_t *event;
    size_t i;

    json_array_foreach (bar.events, i, event) {
        const json_t *screen = json_object_get(json_array_get(event, 1), "screen");

        if (yk_text_is(yk_text_of(screen, "id"), id)) {
            code = yk_text_of(json_object_get(screen, "verdict"), "code");
        }
    }
    return code;
}

START_TEST(a_start_without_the_broker_is_one_problem)
{
    open_campus();
    bar_power("sat", false);
    bar_power("pc", false);
    bar_power("keys", false);
    bar_power("tv-1", false);
    bar_power("tv-2", false);
    bar_control(true);
    bar_pass(YK_PEER_TIMEOUT);
    ck_assert_str_eq(code_of("sat"), "relay-down");
    ck_assert_str_eq(code_of("tv-2"), "relay-down");
    CALL("root GET /events", "ok");
    json_array_clear(bar.events);
    bar_power("tv-1", true);
    bar_pass(YK_PEER_TIMEOUT);
    ck_assert_str_eq(code_of("sat"), "offline");
    ck_assert_str_eq(code_of("tv-2"), "network-cut-off");
    ck_assert_str_eq(code_in_events("tv-2"), "network-cut-off");
}
END_TEST

/* Gives control a frame from this network, which no node receives. */
static void receive_from(uint16_t network, struct yk_frame frame)
{
    static const struct yk_auth open_mode;
    struct yk_address from = {.ip = {10, 1, 0, 1}, .network = network};
    uint8_t bytes[YK_FRAME_MAX];
    struct yk_slice raw;

    frame.ts_ms = yk_control_wall_ms(bar.control);
    raw = (struct yk_slice){bytes, yk_frame_encode(&frame, &open_mode, bytes)};
    bar_step((struct yk_control_input){.kind = YK_CONTROL_DATAGRAM, .as.datagram = {raw, from}});
}

static void state_network(uint16_t network, const char *detail)
{
    static uint64_t seq;

    receive_from(network, (struct yk_frame){.type = YK_TYPE_EVT,
                                            .origin = yk_id_from("relay"),
                                            .seq = ++seq,
                                            .as.evt = {.event = YK_EVENT_NETWORK,
                                                       .detail = yk_slice_of(detail)}});
}

#define HALL(number, hear) "{\"hear\":[\"centre\"" hear "],\"name\":\"hall-" #number "\"}"

START_TEST(no_path_sends_a_source_that_the_screens_network_does_not_hear)
{
    open_campus();
    state_network(2, HALL(2, ""));
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved"); /* its network has no name yet */
    CALL(SWITCH("anna", "tv-2", "news"), "tv-2>news saved");
    state_network(1, HALL(1, ""));
    STATE("anna", "screens", "network_name", "hall-1 hall-2 -");
    STATE("anna", "screens", "receives_from", "[\"centre\"] [\"centre\"] -");
    CALL(SWITCH("anna", "tv-*", "pc"), "tv-1>pc saved, tv-2>pc other-network, tv-10>pc saved");
    CALL("anna POST /switch {'screens':['tv-1','tv-2'],'source':'pc','wall':'1x2'}",
         "409 other-network, tv-1>pc wall, tv-2>pc other-network");
    CALL("root PUT /salvos/s {'lines':[{'screen':'tv-2','source':'pc','set':{'fallback':'pc'}}]}",
         "ok");
    CALL("root POST /salvos/s/run {'partial':true}",
         "tv-2>pc other-network, tv-2 fallback=pc other-network");
    SHOWS("tv-2", "news");
    state_network(0, "{\"name\":\"office\"}");
    CALL(SWITCH("anna", "tv-*", "news"),
         "tv-1>news other-network, tv-2>news other-network, tv-10>news saved");
    ck_assert_ptr_nonnull(strstr(yk_text_of(bar.control->notes, "one-way"),
                                 "cannot be switched, because it does not hear office"));
    state_network(0, "{\"name\":\"centre\"}");
    ck_assert_ptr_null(yk_text_of(bar.control->notes, "one-way"));
}
END_TEST

START_TEST(pages_are_told_of_a_changed_filter_only)
{
    open_campus();
    state_network(1, HALL(1, ""));
    state_network(2, HALL(2, ""));
    CALL("root GET /events", "ok");
    bar_pass(YK_SECOND);
    json_array_clear(bar.events);
    state_network(2, HALL(2, ""));
    ck_assert_uint_eq(bar.control->observer.change_count, 0);
    state_network(2, "{}");
    bar_pass(YK_SECOND);
    ck_assert_uint_eq(json_array_size(bar.events), 0);
    state_network(2, HALL(2, ",\"hall-3\""));
    bar_pass(YK_SECOND);
    ck_assert_uint_eq(json_array_size(bar.events), 1);
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc other-network");
    state_network(2, HALL(2, ",\"hall-1\""));
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
}
END_TEST

START_TEST(a_statement_outlasts_a_cut_but_not_its_relays_silence)
{
    open_campus();
    state_network(2, HALL(2, ""));
    bar_power("tv-2", false);
    bar_pass(10 * YK_NETWORK_STATEMENT_LIFE);
    state_network(1, HALL(1, ""));
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc other-network");
    bar_power("tv-2", true);
    bar_pass(YK_NETWORK_STATEMENT_LIFE / 2);
    state_network(1, HALL(1, ""));
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc other-network");
    bar_pass(YK_NETWORK_STATEMENT_LIFE - YK_SECOND);
    STATE("anna", "screens", "network_name", "hall-1 - -");
    CALL(SWITCH("anna", "tv-2", "pc"), "tv-2>pc saved");
}
END_TEST

START_TEST(the_oldest_statement_makes_room)
{
    open_campus();
    state_network(1, HALL(1, ""));
    bar_pass(YK_MS);
    state_network(2, HALL(2, ""));
    bar_pass(YK_MS);
    for (uint16_t network = 3; network <= YK_STATED_NETWORKS_MAX; network++) {
        state_network(network, HALL(3, ""));
    }
    STATE("anna", "screens", "network_name", "hall-1 hall-2 -");
    state_network(999, HALL(3, ""));
    STATE("anna", "screens", "network_name", "- hall-2 -");
}
END_TEST

/* A second node with this ID in network 3. It started earlier, so its frames are dropped. */
static void announce_twin(const char *id)
{
    static uint64_t seq;
    struct yk_ann ann = {.role = bar_node(id)->role,
                         .kind = YK_KIND_HDMI,
                         .state = YK_STATE_IDLE,
                         .traits.address = {{10, 4, 0, 9}, 24}};

    for (int i = 0; i < 3; i++) {
        receive_from(
            3, (struct yk_frame){
                   .type = YK_TYPE_ANN, .origin = yk_id_from(id), .seq = ++seq, .as.ann = ann});
        bar_pass(2 * YK_ANN_INTERVAL);
    }
}

START_TEST(an_id_that_exists_twice_is_a_fault_until_one_is_gone)
{
    open_campus();
    CALL(SWITCH("anna", "tv-1", "sat"), "tv-1>sat saved");
    bar_pass(YK_SECOND);
    CALL("root GET /events", "ok");
    announce_twin("tv-2");
    ck_assert_str_eq(code_in_events("tv-2"), "duplicate-id");
    ck_assert_pstr_eq(
        json_string_value(trace_get("root GET /screens/tv-2", "why")),
        "two devices use this ID, at 10.3.0.21 and at 10.4.0.9; change the ID of one, "
        "then restart the other");
    announce_twin("sat");
    ck_assert_str_eq(code_of("sat"), "duplicate-id");
    ck_assert_str_eq(code_in_events("tv-1"), "duplicate-id");
    STATE("anna", "screens", "look", "broken broken ok");
    CALL(SWITCH("anna", "tv-10", "sat"), "tv-10>sat saved"); /* the other one may be near */
    bar_pass(YK_SOURCE_MEMORY + YK_PEER_TIMEOUT);
    ck_assert_pstr_eq(code_in_events("tv-1"), NULL);
    ck_assert_pstr_eq(code_in_events("tv-2"), NULL);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {no_path_sends_a_source_from_another_network,
                                  the_networks_of_offline_devices_survive_a_restart,
                                  a_start_without_the_broker_is_one_problem,
                                  no_path_sends_a_source_that_the_screens_network_does_not_hear,
                                  pages_are_told_of_a_changed_filter_only,
                                  a_statement_outlasts_a_cut_but_not_its_relays_silence,
                                  the_oldest_statement_makes_room,
                                  an_id_that_exists_twice_is_a_fault_until_one_is_gone,
                                  NULL};

    return suite_main("control networks", tests);
}
