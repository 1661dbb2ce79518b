/* Control sends no source to a screen that its stream cannot reach. */
#include "control/core/device_status.h"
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

int main(void)
{
    const TTest *const tests[] = {no_path_sends_a_source_from_another_network,
                                  the_networks_of_offline_devices_survive_a_restart,
                                  a_start_without_the_broker_is_one_problem, NULL};

    return suite_main("control networks", tests);
}
