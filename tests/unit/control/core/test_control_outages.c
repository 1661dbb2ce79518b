/* `yoke list`, alerts, the state and its events all group an outage in the same way. */
#include "control/core/model/hosts.h"
#include "diagnosis/problems.h"
#include "unit/control_trace.h"

#define AFTER (10 * YK_SECOND)
#define NOTICED (YK_PEER_TIMEOUT + AFTER + 3 * YK_SECOND)
#define TEXT_MAX 256

static const char *const accounts[] = {"root", "anna"};
static json_t *pages; /* {ACCOUNT: {ID: problem_group}}, as an open page has them */

/* Returns a new object {ID: problem_group} from a fresh state. */
static json_t *fetch_groups(const char *account)
{
    static const char *const lists[] = {"screens", "sources"};
    const json_t *state = bar_wait(bar_call("%s GET /state", account));
    json_t *groups = json_object();

    for (size_t i = 0; i < 2; i++) {
        const json_t *list = json_object_get(state, lists[i]);

        for (size_t j = 0; j < json_array_size(list); j++) {
            const json_t *device = json_array_get(list, j);
            json_t *group = json_object_get(device, "problem_group");

            ck_assert_ptr_nonnull(group);
            ck_assert(json_is_null(group) == json_is_null(json_object_get(device, "verdict")));
            json_object_set(groups, yk_text_of(device, "id"), group);
        }
    }
    return groups;
}

static void open_pages(void)
{
    json_decref(pages);
    pages = json_object();
    json_array_clear(bar.events);
    for (size_t i = 0; i < 2; i++) {
        bar_wait(bar_call("%s GET /events", accounts[i]));
        json_object_set_new(pages, accounts[i], fetch_groups(accounts[i]));
    }
}

static void apply_events(void)
{
    for (size_t i = 0; i < json_array_size(bar.events); i++) {
        const json_t *entry = json_array_get(bar.events, i);
        const json_t *change = json_array_get(entry, 1);
        const char *what = yk_text_of(change, "what");
        json_t *page = json_object_get(pages, json_string_value(json_array_get(entry, 0)));

        if (yk_text_is(what, "screen") || yk_text_is(what, "source")) {
            const json_t *device = json_object_get(change, what);

            if (yk_flag_of(device, "gone")) {
                json_object_del(page, yk_text_of(device, "id"));
            } else {
                json_object_set(page, yk_text_of(device, "id"),
                                json_object_get(device, "problem_group"));
            }
        }
    }
    json_array_clear(bar.events);
}

static bool pages_agree(void)
{
    bool agree = true;

    for (size_t i = 0; i < 2; i++) {
        json_t *fresh = fetch_groups(accounts[i]);

        apply_events();
        agree = agree && json_equal(fresh, json_object_get(pages, accounts[i]));
        json_decref(fresh);
    }
    return agree;
}

/* Lets time pass. The open pages may lag behind a fresh state for a moment only. */
static void pass(yk_time time)
{
    for (yk_time until = bar.now + time; bar.now < until;) {
        bar_pass(YK_SECOND / 2);
        for (int looks = 0; !pages_agree(); looks++) {
            ck_assert_msg(looks < 6, "the pages still have %s", json_dumps(pages, 0));
            bar_pass(100 * YK_MS);
        }
    }
}

static void restart_control(void)
{
    bar_control(true);
    open_pages();
}

/* Takes over {ID: any value}, and writes the nodes with equal values: "tv-1 sat | patio". */
static const char *partition(json_t *groups)
{
    static char text[TEXT_MAX];

    text[0] = 0;
    for (size_t i = 0; i < BAR_NODES; i++) {
        json_t *group = json_incref(json_object_get(groups, bar.nodes[i].id));

        for (size_t j = i; j < BAR_NODES && !json_is_null(group); j++) {
            if (json_equal(group, json_object_get(groups, bar.nodes[j].id))) {
                yk_append(text, sizeof text, i == j ? " | " : " ", "%s", bar.nodes[j].id);
                json_object_del(groups, bar.nodes[j].id);
            }
        }
        json_decref(group);
    }
    json_decref(groups);
    return text;
}

static const char *in_api(const char *account)
{
    return partition(fetch_groups(account));
}

static const char *in_list(void)
{
    struct yk_problems problems;
    json_t *groups = json_object();

    ck_assert(yk_problems_find(&problems, &yk_control_observer(bar.control)->site.peers));
    for (size_t i = 0; i < BAR_NODES; i++) {
        struct yk_id id = yk_id_from(bar.nodes[i].id);
        const struct yk_problem *problem = yk_problem_of(&problems, &id);

        if (problem != NULL) {
            json_object_set_new(groups, id.text, json_integer(problem - problems.list));
        }
    }
    yk_problems_free(&problems);
    return partition(groups);
}

static const char *in_alerts(void)
{
    static const char *const lists[] = {"nodes", "screens"};
    const json_t *alerts = trace_get("root GET /alerts", "alerts");
    json_t *groups = json_object();

    for (size_t i = 0; i < 2 * json_array_size(alerts); i++) {
        const json_t *alert = json_array_get(alerts, i / 2);
        const json_t *nodes = json_object_get(alert, lists[i % 2]);

        for (size_t j = 0; j < json_array_size(nodes); j++) {
            json_object_set(groups, yk_text_of(json_array_get(nodes, j), "id"),
                            json_object_get(alert, "id"));
        }
    }
    return partition(groups);
}

static void place(const char *id, uint16_t network, uint8_t host)
{
    bar_power(id, false);
    bar_node(id)->network = network;
    bar_node(id)->host = host;
    bar_node(id)->traits.address = (struct yk_host_address){{10, 0, 0, host}, 24};
    bar_power(id, true);
}

/* tv-1, tv-2 and sat share a host, and patio shows sat. news and seat are in network 1, where news
 * has that host's address; tv-10 shows news. pc and keys are in network 2. */
static void open_site(yk_time alert_after)
{
    trace_open();
    bar.alert_after = alert_after;
    place("tv-1", 0, 50);
    place("tv-2", 0, 50);
    place("sat", 0, 50);
    place("news", 1, 50);
    place("seat", 1, 51);
    place("pc", 2, 52);
    place("keys", 2, 53);
    bar_pass(YK_SOURCE_HOLD + 3 * YK_SECOND);
    CALL(SWITCH("root", "tv-1", "sat"), "tv-1>sat saved");
    CALL(SWITCH("root", "patio", "sat"), "patio>sat saved");
    CALL(SWITCH("root", "tv-10", "news"), "tv-10>news saved");
    bar_pass(YK_SECOND);
    restart_control();
    pass(YK_PEER_TIMEOUT);
    ck_assert_str_eq(in_api("root"), "");
}

/* One at a time, so that the groups change on the way. */
static void power(const char *const *ids, bool on)
{
    for (; *ids != NULL; ids++) {
        bar_power(*ids, on);
        pass(YK_SECOND);
    }
}

static const struct outage {
    const char *failing[5];
    size_t stopped; /* so many of them, from the first, say bye; the others time out */
    const char *alert_codes, *groups;
} outages[] = {
    {{"sat"}, 0, "offline", "tv-1 patio sat"},
    {{"sat"}, 1, "offline", "tv-1 patio sat"},
    {{"sat", "tv-1", "tv-2"}, 0, "host-down", "tv-1 tv-2 patio sat"},
    {{"sat", "tv-1", "tv-2"}, 1, "host-down", "tv-1 tv-2 patio sat"},
    {{"sat", "tv-1", "tv-2"}, 2, "host-down", "tv-1 tv-2 patio sat"},
    {{"sat", "tv-1", "tv-2"}, 3, "host-down", "tv-1 tv-2 patio sat"},
    {{"news", "seat"}, 0, "network-cut-off", "tv-10 seat news"},
    {{"news", "seat", "pc", "keys"}, 0, "relay-down", "tv-10 seat news pc keys"},
    {{"sat", "tv-1", "tv-2", "news"}, 0, "host-down offline", "tv-1 tv-2 patio sat | tv-10 news"},
    {{"sat", "tv-1", "tv-2", "news"}, 4, "host-down offline", "tv-1 tv-2 patio sat | tv-10 news"},
};
#define OUTAGES (sizeof outages / sizeof *outages)

static void begin_outage(const struct outage *outage)
{
    for (size_t i = 0; i < outage->stopped; i++) {
        bar_stop(outage->failing[i]);
        pass(YK_SECOND);
    }
    power(outage->failing + outage->stopped, false);
}

START_TEST(list_alerts_and_api_agree_on_each_outage)
{
    for (size_t i = 0; i < OUTAGES; i++) {
        open_site(AFTER);
        begin_outage(&outages[i]);
        pass(NOTICED);
        ck_assert_str_eq(in_list(), outages[i].groups);
        ck_assert_str_eq(in_alerts(), outages[i].groups);
        ck_assert_str_eq(in_api("root"), outages[i].groups);
        ck_assert_str_eq(trace_members(trace_get("root GET /alerts", "alerts"), "code"),
                         outages[i].alert_codes);
        power(outages[i].failing, true);
        pass(YK_PEER_TIMEOUT);
        ck_assert_str_eq(in_api("root"), "");
    }
}
END_TEST

START_TEST(the_groups_survive_a_restart_without_alerts)
{
    for (size_t i = 0; i < OUTAGES; i++) {
        open_site(0);
        begin_outage(&outages[i]);
        pass(YK_PEER_TIMEOUT);
        restart_control();
        pass(YK_PEER_TIMEOUT);
        ck_assert_str_eq(in_api("root"), outages[i].groups);
        power(outages[i].failing, true);
    }
}
END_TEST

static const char *const rack[] = {"sat", "tv-1", "tv-2", NULL};

START_TEST(a_host_is_up_while_one_of_its_nodes_is)
{
    open_site(0);
    power(rack, false);
    restart_control();
    pass(YK_PEER_TIMEOUT);
    bar_power("tv-2", true);
    pass(YK_PEER_TIMEOUT);
    ck_assert_str_eq(in_api("root"), "tv-1 | patio sat");
    place("tv-2", 0, 60);
    pass(YK_SOURCE_MEMORY + YK_PEER_TIMEOUT);
    ck_assert_str_eq(in_api("root"), "tv-1 patio sat");
}
END_TEST

/* As when the relay of old agents is recognized only after their first announcements. */
START_TEST(an_address_does_not_follow_a_device_to_another_network)
{
    static const char *const moved[] = {"tv-1", "tv-2", NULL};

    open_site(AFTER);
    for (const char *const *id = moved; *id != NULL; id++) {
        bar_node(*id)->network = 2;
        bar_node(*id)->traits.address = (struct yk_host_address){0};
        bar_describe(*id);
    }
    pass(NOTICED);
    power(moved, false);
    pass(NOTICED);
    ck_assert_str_eq(in_list(), "tv-1 | tv-2");
    ck_assert_str_eq(in_alerts(), "tv-1 | tv-2");
    ck_assert_str_eq(in_api("root"), "tv-1 | tv-2");
}
END_TEST

static const struct yk_peer *in_monitoring(const char *text)
{
    struct yk_id id = yk_id_from(text);

    return yk_peers_find(&yk_control_observer(bar.control)->site.peers, &id);
}

static struct yk_problem_label group_in_monitoring(const char *text)
{
    struct yk_node_verdict verdict =
        yk_verdict_of(&yk_control_observer(bar.control)->site.peers, in_monitoring(text));

    return yk_control_problem_group(bar.control, &verdict);
}

START_TEST(a_removed_source_leaves_its_host)
{
    open_site(0);
    power(rack, false);
    pass(YK_PEER_TIMEOUT);
    ck_assert_pstr_eq(yk_host_of(bar.control, "sat"), "10.0.0.50");
    bar_node("patio")->is_deaf = true; /* so that it stays paired with sat */
    bar_wait(bar_call("root PUT /sources/sat {'number':null}"));
    pass(YK_SECOND);
    ck_assert_str_eq(in_api("root"), "tv-1 tv-2 | patio");
    ck_assert_ptr_null(yk_host_of(bar.control, "sat"));
    ck_assert(in_monitoring("tv-2") != NULL && in_monitoring("sat") == NULL);
}
END_TEST

START_TEST(the_agent_of_a_removed_appliance_is_grouped_with_its_host)
{
    open_site(0);
    yk_traits_set_device(&bar_node("sat")->traits, yk_slice_of("10.0.5.3"));
    bar_node("sat")->driver = YK_REPORT_ERROR;
    bar_node("sat")->fault = YK_FAULT_DEVICE_OFFLINE;
    bar_power("sat", true);
    bar_pass(5 * YK_SECOND);
    CALL("root PUT /sources/sat {'number':null}", "ok");
    power(rack, false);
    pass(YK_PEER_TIMEOUT);
    ck_assert_ptr_null(yk_device_find(bar.control, "sat"));
    ck_assert_str_eq(group_in_monitoring("sat").text, group_in_monitoring("tv-2").text);
}
END_TEST

START_TEST(saved_addresses_are_corrected_when_they_are_loaded)
{
    open_site(0);
    bar_power("tv-2", false);
    bar_control(false);

    json_t *hosts = json_object_get(json_object_get(bar.disk, "records"), "hosts");

    json_object_set_new(hosts, "removed", json_pack("{s:s}", "address", "10.0.0.9"));
    json_object_set_new(hosts, "tv-2", json_pack("{s:s}", "address", "10.0"));
    place("tv-1", 0, 60);
    bar.disk_problem = "it is unavailable";
    bar_control(true);
    bar_pass(YK_PEER_TIMEOUT);
    bar.disk_problem = "";
    bar_pass(YK_PEER_TIMEOUT);
    ck_assert_pstr_eq(yk_text_of(json_object_get(hosts, "tv-1"), "address"), "10.0.0.60");
    ck_assert_ptr_null(json_object_get(hosts, "removed"));
    ck_assert_uint_eq(yk_device_find(bar.control, "tv-2")->host[0], 0);
}
END_TEST

START_TEST(a_group_reveals_nothing_of_another_room)
{
    json_t *seen[2];

    open_site(0);
    CALL("root PUT /rooms/Patio {'screens':['patio'],'sources':['sat']}", "ok");
    power(rack, false);
    for (size_t run = 0; run < 2; run++) {
        pass(YK_PEER_TIMEOUT);
        ck_assert_str_eq(in_api("anna"), "tv-1 tv-2");
        seen[run] = fetch_groups("anna");

        const char *group = yk_text_of(seen[run], "tv-1");

        ck_assert_uint_eq(strlen(group), 32);
        ck_assert_uint_eq(strspn(group, "0123456789abcdef"), 32);
        restart_control();
    }
    /* The address is the same, so the value depends on the run's secret. */
    ck_assert_str_ne(yk_text_of(seen[0], "tv-1"), yk_text_of(seen[1], "tv-1"));
    json_decref(seen[0]);
    json_decref(seen[1]);
}
END_TEST

START_TEST(an_outage_that_was_stored_without_offline_gets_it)
{
    open_site(AFTER);
    bar_power("tv-2", false);
    pass(NOTICED);

    const json_t *log = json_object_get(bar.disk, "log");
    const json_t *stored = json_object_get(json_array_get(log, 0), "problem");

    ck_assert_int_eq(
        json_object_del(json_array_get(json_object_get(stored, "nodes"), 0), "offline"), 0);

    const json_t *rows = json_object_get(bar_wait(bar_call("root GET /log")), "rows");
    const json_t *problem = json_object_get(json_array_get(rows, 0), "problem");

    ck_assert_str_eq(yk_text_of(json_array_get(json_object_get(problem, "nodes"), 0), "offline"),
                     "device");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {list_alerts_and_api_agree_on_each_outage,
                                  the_groups_survive_a_restart_without_alerts,
                                  a_host_is_up_while_one_of_its_nodes_is,
                                  an_address_does_not_follow_a_device_to_another_network,
                                  a_removed_source_leaves_its_host,
                                  the_agent_of_a_removed_appliance_is_grouped_with_its_host,
                                  saved_addresses_are_corrected_when_they_are_loaded,
                                  a_group_reveals_nothing_of_another_room,
                                  an_outage_that_was_stored_without_offline_gets_it,
                                  NULL};

    return suite_main("control outages", tests);
}
