/* Which senders are relays, and so which network a node is in (docs/spec/extensions.md#relays). */
#include "core/wire/relay_port.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

#define CONTROL_PORT 9753
#define PORT 22000

static struct cli_rig rig;
static struct yk_site *const site = &rig.observer.site;
static uint8_t bytes[YK_FRAME_MAX];
static struct yk_slice last;

static struct yk_address sender(uint8_t host, uint16_t port, uint8_t tos)
{
    struct yk_address from = {.ip = {10, 0, 0, host}, .port = port};

    yk_relay_read_headers(&from, CONTROL_PORT, tos);
    return from;
}

/* `host` 0: it announces no address. */
static struct yk_frame node(const char *id, uint8_t host)
{
    struct yk_frame frame = cli_producer(id, "", YK_KIND_HDMI, "{}");

    if (host != 0) {
        frame.as.ann.traits.address = (struct yk_host_address){{10, 0, 0, host}, 24};
    }
    return frame;
}

/* Receives the last datagram again, and returns its network. */
static uint16_t repeat(struct yk_address from, enum yk_drop verdict)
{
    struct yk_received_frame received;

    yk_observer_receive(&rig.observer, last, from, rig.now, &received);
    ck_assert_int_eq(received.verdict, verdict);
    return received.from.network;
}

static void encode(struct yk_frame frame)
{
    static uint64_t seq;

    frame.seq = ++seq;
    last = (struct yk_slice){bytes, yk_frame_encode(&frame, site->receiver.auth, bytes)};
}

static uint16_t hear(struct yk_frame frame, struct yk_address from)
{
    encode(frame);
    return repeat(from, YK_DROP_NONE);
}

static const struct yk_peer *peer(const char *text)
{
    struct yk_id id = cli_id(text);

    return yk_peers_find(&site->peers, &id);
}

static uint16_t network_of(const char *id)
{
    return yk_peer_place(peer(id)).network;
}

START_TEST(a_port_alone_is_no_evidence)
{
    cli_rig_init(&rig);
    ck_assert_uint_eq(hear(node("silent", 0), sender(1, PORT, 0)), 0);
    ck_assert_uint_eq(hear(node("same-socket", 0), sender(1, PORT, 0)), 0);
    ck_assert_uint_eq(hear(node("own-address", 1), sender(1, PORT, 0)), 0);
    ck_assert_uint_eq(hear(node("other-dscp", 0), sender(1, PORT, 46 << 2)), 0);
    ck_assert_uint_eq(hear(cli_bye("silent"), sender(1, PORT, 0)), 0);
    ck_assert_uint_eq(network_of("own-address"), 0);
}
END_TEST

START_TEST(evidence_counts_only_from_a_relay_port_that_is_not_the_control_port)
{
    struct yk_address from = {.ip = {10, 0, 0, 1}, .port = PORT};

    cli_rig_init(&rig);
    ck_assert_uint_eq(hear(node("a", 7), sender(1, 20479, YK_RELAY_TOS)), 0);
    ck_assert_uint_eq(hear(node("b", 7), sender(1, 20480, 0)), 20480);
    ck_assert_uint_eq(hear(node("c", 7), sender(1, 24575, 0)), 24575);
    ck_assert_uint_eq(hear(node("d", 7), sender(1, 24576, YK_RELAY_TOS)), 0);
    yk_relay_read_headers(&from, PORT, YK_RELAY_TOS);
    ck_assert_uint_eq(hear(node("e", 7), from), 0);
}
END_TEST

START_TEST(the_mark_and_a_forwarded_network_event_are_evidence)
{
    struct yk_frame event = {.type = YK_TYPE_EVT, .origin = cli_id("relay-hall")};

    cli_rig_init(&rig);
    ck_assert_uint_eq(hear(node("a", 0), sender(1, PORT, YK_RELAY_TOS | 1)), PORT);
    event.as.evt = (struct yk_evt){.event = YK_EVENT_IDENTIFY, .detail = yk_slice_of("{}")};
    ck_assert_uint_eq(hear(event, sender(2, PORT, 0)), 0);
    event.as.evt.event = YK_EVENT_NETWORK;
    ck_assert_uint_eq(hear(event, sender(2, CONTROL_PORT, 0)), 0);
    ck_assert_uint_eq(hear(event, sender(2, PORT, 0)), PORT);
}
END_TEST

START_TEST(one_address_places_all_nodes_of_that_sender_and_port_for_good)
{
    cli_rig_init(&rig);
    hear(node("old", 0), sender(1, PORT, 0));
    hear(node("same-address", 1), sender(1, PORT, 0));
    hear(node("other-port", 0), sender(1, PORT + 1, 0));
    hear(node("other-host", 0), sender(2, PORT, 0));
    hear(node("new", 7), sender(1, PORT, 0));
    ck_assert(network_of("old") == PORT && network_of("same-address") == PORT);
    ck_assert(network_of("other-port") == 0 && network_of("other-host") == 0);
    ck_assert_uint_eq(yk_census_count(&site->peers.census, PORT).live, 3);
    ck_assert_uint_eq(yk_peer_host(peer("old"))[0], 0);

    rig.now += YK_HOUR;
    ck_assert_uint_eq(hear(node("new", 0), sender(1, PORT, 0)), PORT); /* a full frame */
    ck_assert_uint_eq(hear(node("other-port", 0), sender(1, PORT + 1, 0)), 0);
    ck_assert_uint_eq(hear(node("other-host", 0), sender(2, PORT, 0)), 0);
    ck_assert_uint_eq(network_of("new"), PORT);
}
END_TEST

START_TEST(an_invalid_frame_is_no_evidence)
{
    struct yk_frame frame;

    cli_rig_init(&rig);
    encode(node("a", 7));
    ck_assert(yk_receiver_verify(&site->receiver, last, &frame));
    ck_assert_uint_eq(repeat(sender(2, CONTROL_PORT, 0), YK_DROP_NONE), 0); /* not a duplicate */
    *(char *)memmem(bytes, last.size, "hdmi", 4) = 'x';
    ck_assert(!yk_receiver_verify(&site->receiver, last, &frame));
    ck_assert_uint_eq(repeat(sender(1, PORT, 0), YK_DROP_MALFORMED), 0);
}
END_TEST

START_TEST(a_full_table_drops_the_longest_silent_sender_but_not_for_a_replay)
{
    cli_rig_init(&rig);
    for (uint16_t i = 0; i < YK_RELAYS_MAX; i++) {
        hear(node("a", 7), sender(1, PORT + i, 0));
    }
    ck_assert_uint_eq(repeat(sender(2, PORT, 0), YK_DROP_DUP), 0);
    ck_assert_uint_eq(hear(node("old", 0), sender(1, PORT, 0)), PORT);
    ck_assert_uint_eq(hear(node("a", 7), sender(2, PORT, 0)), PORT);
    ck_assert_uint_eq(yk_relays_locate(&site->relays, sender(1, PORT, 0)).network, PORT);
    ck_assert_uint_eq(yk_relays_locate(&site->relays, sender(1, PORT + 1, 0)).network, 0);
}
END_TEST

START_TEST(a_tool_takes_over_what_a_local_agent_knows)
{
    cli_rig_init(&rig);
    rig.from = (struct yk_address){.ip = {10, 0, 0, 1}, .network = PORT};
    cli_hear(&rig, node("old", 0));
    ck_assert_uint_eq(hear(node("older", 0), sender(1, PORT, 0)), PORT);
}
END_TEST

START_TEST(a_loss_that_an_agent_reports_is_a_timeout_only_after_that_much_silence)
{
    struct yk_id early = cli_id("early"), late = cli_id("late");

    cli_rig_init(&rig);
    hear(node("early", 7), sender(1, PORT, 0));
    hear(node("late", 8), sender(1, PORT, 0));

    yk_time timeout = rig.now + YK_PEER_TIMEOUT;

    yk_peers_note_presence(&site->peers, &early, YK_PRESENCE_LOST, timeout - 1);
    ck_assert_uint_eq(yk_census_count(&site->peers.census, PORT).lost, 1);
    ck_assert_uint_eq(site->peers.census.lost_at, 0);
    yk_peers_note_presence(&site->peers, &late, YK_PRESENCE_LOST, timeout + YK_HOUR);
    ck_assert_uint_eq(yk_census_count(&site->peers.census, PORT).lost, 2);
    ck_assert_uint_eq(site->peers.census.lost_at, timeout);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_port_alone_is_no_evidence,
        evidence_counts_only_from_a_relay_port_that_is_not_the_control_port,
        the_mark_and_a_forwarded_network_event_are_evidence,
        one_address_places_all_nodes_of_that_sender_and_port_for_good,
        an_invalid_frame_is_no_evidence,
        a_full_table_drops_the_longest_silent_sender_but_not_for_a_replay,
        a_tool_takes_over_what_a_local_agent_knows,
        a_loss_that_an_agent_reports_is_a_timeout_only_after_that_much_silence,
        NULL,
    };

    return suite_main("relays", tests);
}
