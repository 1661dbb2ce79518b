/* Verdicts in a site of several networks, for observers in each of them. */

#include "core/wire/relay_port.h"
#include "diagnosis/location.h"
#include "diagnosis/problems.h"
#include "diagnosis/trouble.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

#define CHANNEL_7 "{\"channel\":7,\"group\":\"239.92.0.7\"}"
#define STREAM(more) "{\"group\":\"239.10.0.5\",\"port\":5004" more "}"
#define NETWORKS 3

static struct cli_rig rig;
static const struct yk_peers *const peers = &rig.observer.site.peers;
static unsigned observer; /* the network that the rig is in */

/* All networks use one subnet, with the relay at .1. `host` 0: an agent that announces no address. */
static void hear(unsigned network, uint8_t host, struct yk_frame frame)
{
    bool is_near = network == observer;

    rig.from = (struct yk_address){.ip = {10, 0, 0,
                                          !is_near    ? 1
                                          : host != 0 ? host
                                                      : 99},
                                   .network = is_near ? 0 : (uint16_t)(20500 + network)};
    if (host != 0) {
        frame.as.ann.traits.address = (struct yk_host_address){{10, 0, 0, host}, 24};
    }
    cli_hear(&rig, frame);
}

static struct yk_frame screen(const char *id, const char *source)
{
    return cli_consumer(id, "", YK_STATE_ACTIVE, source, 1, "op");
}

static struct yk_frame source(const char *id, const char *media)
{
    return cli_producer(id, "", YK_KIND_HDMI, media);
}

static const struct yk_peer *peer(const char *text)
{
    struct yk_id id = cli_id(text);

    return yk_peers_find(peers, &id);
}

static const char *code(const char *id)
{
    return yk_fault_info(yk_verdict_of(peers, peer(id)).fault)->code;
}

static void time_out(void)
{
    rig.now += YK_PEER_TIMEOUT;
    yk_peers_expire_all(&rig.observer.site.peers, rig.now);
}

static void expect_one_problem(const char *start, const char *member)
{
    struct yk_problems problems;
    char text[YK_PROBLEM_TEXT_MAX];

    ck_assert(yk_problems_find(&problems, peers));
    ck_assert_uint_eq(problems.count, 1);
    yk_problem_text(text, &problems, &problems.list[0]);
    ck_assert_msg(strstr(text, start) == text, "%s", text);
    ck_assert_ptr_eq(yk_problem_of(&problems, &peer(member)->entry.id), &problems.list[0]);
    yk_problems_free(&problems);
}

START_TEST(every_observer_finds_the_same_reach)
{
    static const struct {
        const char *media, *code;
    } cases[] = {{CHANNEL_7, "other-network"},
                 {STREAM(""), "other-network"},
                 {STREAM(",\"ttl\":1"), "other-network"},
                 {STREAM(",\"ttl\":258"), "other-network"},
                 {STREAM(",\"ttl\":\"8\""), "other-network"},
                 {STREAM(",\"ttl\":2"), "ok"},
                 {STREAM(",\"ttl\":255"), "ok"},
                 {"{\"host\":\"10.0.0.5\",\"port\":3240}", "ok"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        for (unsigned run = 0; run < 2 * NETWORKS; run++) {
            uint8_t host = run % 2;

            observer = run / 2;
            cli_rig_init(&rig);
            hear(1, host, source("sat", cases[i].media));
            hear(1, host, screen("near", "sat"));
            hear(2, host, screen("far", "sat"));
            ck_assert_str_eq(code("near"), "ok");
            ck_assert_str_eq(code("far"), cases[i].code);
            cli_rig_fini(&rig);
        }
    }
}
END_TEST

START_TEST(equal_media_conflict_only_where_both_streams_arrive)
{
    for (observer = 0; observer < NETWORKS; observer++) {
        cli_rig_init(&rig);
        hear(1, 5, source("a", STREAM("")));
        hear(2, 5, source("b", STREAM("")));
        ck_assert_str_eq(code("a"), "ok");
        hear(2, 5, source("b", STREAM(",\"ttl\":8")));
        ck_assert_str_eq(code("a"), "shared-group");
        ck_assert_str_eq(code("b"), "shared-group");
        hear(2, 5, source("b", CHANNEL_7));
        hear(2, 6, source("c", CHANNEL_7));
        ck_assert_str_eq(code("b"), "shared-group");
        hear(1, 7, source("d", "{\"url\":\"x\"}"));
        ck_assert_ptr_null(yk_peers_with_media(peers, yk_slice_of("{\"url\":\"x\"}"), peer("b")));
        ck_assert_ptr_eq(yk_peers_with_media(peers, yk_slice_of("{\"url\":\"x\"}"), peer("a")),
                         peer("d"));
        cli_rig_fini(&rig);
    }
}
END_TEST

START_TEST(an_outage_is_blamed_on_the_widest_cause)
{
    observer = 0;
    cli_rig_init(&rig);
    hear(1, 0, screen("old", NULL));
    hear(1, 0, screen("older", NULL));
    hear(1, 1, screen("a", NULL));
    hear(1, 1, source("sat", STREAM(",\"ttl\":8")));
    hear(2, 1, screen("b", NULL));
    time_out();
    hear(0, 1, screen("lobby", "sat"));
    expect_one_problem("the relay 10.0.0.1 and the broker: Relay down; affects 5 screens", "sat");
    hear(2, 1, screen("b", NULL));
    expect_one_problem("the network 10.0.0.0/24: Network cut off; affects 4 screens", "sat");
    hear(1, 9, screen("alive", NULL));
    ck_assert_str_eq(code("a"), "host-down");
    ck_assert_str_eq(code("old"), "offline");
    ck_assert_str_eq(YK_HOST_TEXT(peer("old")), "a host behind the relay 10.0.0.1");
    ck_assert_str_eq(YK_HOST_TEXT(peer("alive")), "10.0.0.9");
    hear(1, 0, cli_bye("alive"));
    ck_assert_str_eq(code("alive"), "offline");
    ck_assert_str_eq(code("old"), "network-cut-off");
    yk_peers_forget(&rig.observer.site.peers, rig.now + YK_PEER_FORGET, 100);
    ck_assert_uint_eq(yk_census_count(&peers->census, 20501).lost, 0);
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_network_of_old_agents_is_named_by_a_node_and_a_moved_node_leaves_it)
{
    observer = 0;
    cli_rig_init(&rig);
    hear(1, 0, screen("a", NULL));
    hear(1, 0, screen("b", NULL));
    time_out();
    expect_one_problem("the network of a: Network cut off", "b");
    time_out();
    hear(0, 0, screen("b", NULL));
    expect_one_problem("a: Offline", "a");
    cli_rig_fini(&rig);
}
END_TEST

/* The twin in `later_network` started later, so that observers drop the other's frames. */
static void hear_twins(struct yk_frame frame, uint8_t earlier_host, unsigned later_network,
                       uint8_t later_host)
{
    struct yk_address earlier;

    frame.seq = 1;
    hear(1, earlier_host, frame);
    earlier = rig.from;
    frame.seq = 100;
    hear(later_network, later_host, frame);
    if (earlier_host != 0) {
        frame.as.ann.traits.address = (struct yk_host_address){{10, 0, 0, earlier_host}, 24};
    }
    for (frame.seq = 2; frame.seq < 4; frame.seq++) {
        frame.ts_ms += 1000;
        yk_peers_note_source(&rig.observer.site.peers, &frame, YK_DROP_STALE, earlier, rig.now);
    }
}

static const char *trouble(const char *id)
{
    static char text[YK_TROUBLE_MAX];

    ck_assert(yk_trouble_of(text, &rig.observer.site, peer(id), rig.now));
    return text;
}

START_TEST(a_duplicate_id_is_named_with_both_hosts_and_affects_a_sources_screens)
{
    for (observer = 0; observer < 2; observer++) {
        struct yk_frame waiting = cli_consumer("waiting", "", YK_STATE_PENDING, "sat", 1, "op");

        cli_rig_init(&rig);
        hear_twins(source("sat", CHANNEL_7), 5, 2, 6);
        hear(1, 7, screen("one", "sat"));
        hear(2, 7, screen("two", "sat"));
        hear(2, 8, waiting);
        for (int round = 0; round < 2; round++) { /* before and after its address has moved */
            struct yk_frame later = source("sat", CHANNEL_7);

            ck_assert_ptr_nonnull(
                strstr(trouble("one"), "two devices use the ID of the source sat"));
            ck_assert_ptr_nonnull(strstr(trouble("sat"), "at 10.0.0.6"));
            ck_assert_msg(strstr(trouble("sat"), "at 10.0.0.5") != NULL, "%s", trouble("sat"));
            expect_one_problem("sat: Duplicate ID; affects 3 screens", "two");
            rig.now += YK_SOURCE_HOLD;
            later.seq = 101;
            hear(2, 6, later);
        }
        ck_assert_int_eq(yk_verdict_of(peers, peer("one")).impact, YK_IMPACT_DEGRADED);
        ck_assert_int_eq(yk_verdict_of(peers, peer("waiting")).impact, YK_IMPACT_WAITING);
        cli_rig_fini(&rig);
    }
}
END_TEST

START_TEST(twins_are_told_apart_by_their_hosts_wherever_the_observer_is)
{
    for (unsigned run = 0; run < 2 * NETWORKS; run++) {
        observer = run / 2;
        cli_rig_init(&rig);
        hear_twins(screen("tv", NULL), 5, 1 + run % 2, 6);
        ck_assert_str_eq(code("tv"), "duplicate-id");
        ck_assert_msg(strstr(trouble("tv"), "at 10.0.0.5") && strstr(trouble("tv"), "at 10.0.0.6"),
                      "%s", trouble("tv"));
        cli_rig_fini(&rig);
    }
}
END_TEST

START_TEST(a_relayed_node_whose_numbers_went_back_is_not_two)
{
    observer = 0;
    cli_rig_init(&rig);
    hear_twins(screen("tv", NULL), 5, 1, 5);
    ck_assert_str_eq(code("tv"), "ok");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(old_agents_with_one_id_are_placed_behind_the_relay)
{
    observer = 0;
    cli_rig_init(&rig);
    hear_twins(screen("tv", NULL), 0, 2, 0);
    ck_assert_str_eq(code("tv"), "duplicate-id");
    ck_assert_str_eq(YK_TWIN_TEXT(peer("tv")), "a host behind the relay 10.0.0.1");
    time_out();
    ck_assert_str_eq(code("tv"), "offline");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(a_node_of_a_network_beyond_the_table_is_only_offline)
{
    observer = 0;
    cli_rig_init(&rig);
    for (uint16_t network = 1; network <= YK_CENSUS_MAX; network++) {
        ck_assert(yk_census_add(&rig.observer.site.peers.census,
                                (struct yk_network_count){network, 1, 0}));
    }
    hear(1, 6, screen("a", NULL));
    hear(1, 7, screen("b", NULL));
    time_out();
    ck_assert_str_eq(code("a"), "offline");
    cli_rig_fini(&rig);
}
END_TEST

START_TEST(networks_beyond_the_table_are_not_counted)
{
    struct yk_census census = {0};

    for (uint16_t network = 1; network <= YK_CENSUS_MAX + 1; network++) {
        ck_assert(yk_census_add(&census, (struct yk_network_count){network, 1, 0}) ==
                  (network <= YK_CENSUS_MAX));
    }
    ck_assert_uint_eq(yk_census_count(&census, YK_CENSUS_MAX + 1).live, 0);
    yk_census_remove(&census, (struct yk_network_count){7, 1, 0});
    ck_assert(yk_census_add(&census, (struct yk_network_count){999, 0, 1}));
    ck_assert_uint_eq(yk_census_count(&census, 999).lost, 1);
}
END_TEST

START_TEST(a_relay_chooses_only_relay_ports)
{
    for (unsigned attempt = 0; attempt <= YK_RELAY_PORTS; attempt++) {
        struct yk_address from = {.port = yk_relay_port(yk_slice_of("hall-3"), attempt)};

        yk_relay_read_headers(&from, 1, 0);
        ck_assert(from.has_relay_port);
    }
    ck_assert_str_eq(YK_SUBNET_TEXT(((struct yk_host_address){{192, 168, 7, 200}, 26})),
                     "192.168.7.192/26");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        every_observer_finds_the_same_reach,
        equal_media_conflict_only_where_both_streams_arrive,
        an_outage_is_blamed_on_the_widest_cause,
        a_network_of_old_agents_is_named_by_a_node_and_a_moved_node_leaves_it,
        a_duplicate_id_is_named_with_both_hosts_and_affects_a_sources_screens,
        twins_are_told_apart_by_their_hosts_wherever_the_observer_is,
        a_relayed_node_whose_numbers_went_back_is_not_two,
        old_agents_with_one_id_are_placed_behind_the_relay,
        a_node_of_a_network_beyond_the_table_is_only_offline,
        networks_beyond_the_table_are_not_counted,
        a_relay_chooses_only_relay_ports,
        NULL};

    return suite_main("networks", tests);
}
