/* What an observer learns about nodes that cannot save, or whose numbers went back. */
#include "core/wire/node_event.h"
#include "diagnosis/verdict.h"
#include "lib/suite.h"
#include "unit/snoop_rig.h"

#define BODY                                                                                  \
    "{\"err\":null,\"kind\":\"hdmi\",\"media\":null,\"name\":\"\",\"pairing\":null,\"role\":" \
    "\"producer\",\"state\":\"idle\"}"

static struct snoop_rig rig;

static struct yk_id id_of(const char *text)
{
    struct yk_id id;

    ck_assert(yk_id_parse(&id, yk_slice_of(text)));
    return id;
}

static const struct yk_peer *peer_of(const char *text)
{
    struct yk_id id = id_of(text);

    return yk_peers_find(&rig.observer->site.peers, &id);
}

static enum yk_fault verdict_of(const char *id)
{
    return yk_verdict_of(&rig.observer->site.peers, peer_of(id)).fault;
}

static void send_detail(struct yk_slice detail)
{
    struct yk_frame frame = {.type = YK_TYPE_EVT,
                             .as.evt = {.event = YK_EVENT_CANNOT_SAVE, .detail = detail}};

    ck_assert_int_eq(snoop_frame(&rig, "agent-1", &frame), YK_DROP_NONE);
}

static void report(const char *text)
{
    const struct yk_ann ann = {
        .role = YK_ROLE_PRODUCER, .kind = YK_KIND_HDMI, .state = YK_STATE_ACTIVE};
    struct yk_id id = id_of(text);
    uint8_t detail[YK_FRAME_MAX];

    send_detail(yk_node_event_write(&id, &ann, nullptr, detail));
}

START_TEST(a_report_gives_an_offline_node_its_cause_once)
{
    snoop_init(&rig);
    snoop_producer(&rig, "enc-1", YK_STATE_ACTIVE);
    report("enc-1");
    ck_assert_int_eq(verdict_of("enc-1"), YK_FAULT_NONE);
    snoop_bye(&rig, "enc-1");
    snoop_expect(&rig, "node-new enc-1 active\nnode-gone enc-1\n");
    report("enc-1");
    report("enc-1");
    snoop_expect(&rig, "lost enc-1\n");
    ck_assert_int_eq(verdict_of("enc-1"), YK_FAULT_STATE_NOT_SAVED);
    snoop_producer(&rig, "enc-1", YK_STATE_ACTIVE);
    ck_assert_int_eq(verdict_of("enc-1"), YK_FAULT_NONE);
    snoop_pass(&rig, YK_PEER_TIMEOUT);
    ck_assert_int_eq(verdict_of("enc-1"), YK_FAULT_OFFLINE);
    report("enc-1");
    ck_assert_int_eq(verdict_of("enc-1"), YK_FAULT_STATE_NOT_SAVED);
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_report_adds_an_unknown_node_as_offline_and_its_host_is_not_down)
{
    snoop_init(&rig);
    report("enc-1");
    snoop_pass(&rig, 2 * YK_PEER_TIMEOUT);
    report("enc-2");
    snoop_expect(&rig, "lost enc-1\nlost enc-2\n");
    ck_assert_uint_eq(rig.observer->site.peers.live_count, 0);
    ck_assert_int_eq(verdict_of("enc-1"), YK_FAULT_STATE_NOT_SAVED);
    ck_assert_mem_eq(yk_peer_host(peer_of("enc-2")), rig.from.ip, sizeof rig.from.ip);
    snoop_fini(&rig);
}
END_TEST

START_TEST(a_report_of_another_form_or_about_ourselves_is_ignored)
{
    static const char *const details[] = {
        "{}",
        "{\"node\":\"enc-1\"}",
        "{\"announcement\":[],\"node\":\"enc-1\"}",
        "{\"announcement\":{},\"node\":\"enc-1\"}",
        "{\"announcement\":" BODY ",\"node\":1}",
        "{\"announcement\":" BODY ",\"node\":\"no id\"}",
        "{\"announcement\":" BODY ",\"node\":\"self\"}",
    };

    snoop_init(&rig);
    rig.observer->site.self = id_of("self");
    for (size_t i = 0; i < sizeof details / sizeof *details; i++) {
        send_detail(yk_slice_of(details[i]));
    }
    snoop_expect(&rig, "");
    ck_assert(!yk_removed_event_read(
        &(struct yk_frame){.type = YK_TYPE_EVT,
                           .as.evt = {.event = YK_EVENT_REMOVED, .detail = yk_slice_of("{")}},
        &(struct yk_id){0}));
    send_detail(yk_slice_of("{\"announcement\":" BODY ",\"node\":\"enc-1\"}"));
    snoop_expect(&rig, "lost enc-1\n");
    snoop_fini(&rig);
}
END_TEST

static bool is_known_after_removal(const char *sender, const char *text)
{
    struct yk_id id = id_of(text);
    uint8_t detail[YK_FRAME_MAX];
    struct yk_frame frame = {.type = YK_TYPE_EVT,
                             .as.evt = {.event = YK_EVENT_REMOVED,
                                        .detail = yk_node_event_write(&id, NULL, nullptr, detail)}};

    ck_assert_int_eq(snoop_frame(&rig, sender, &frame), YK_DROP_NONE);
    return peer_of(text) != NULL;
}

START_TEST(a_removal_drops_only_an_offline_node_of_the_senders_host)
{
    const struct yk_id paired = id_of("enc-2");

    snoop_init(&rig);
    snoop_producer(&rig, "enc-1", YK_STATE_ACTIVE);
    snoop_producer(&rig, "enc-2", YK_STATE_ACTIVE);
    ck_assert(is_known_after_removal("cli-1", "enc-1")); /* it is live */
    snoop_bye(&rig, "enc-1");
    snoop_bye(&rig, "enc-2");
    ck_assert(is_known_after_removal("enc-1", "enc-1"));
    rig.from.ip[3]++; /* a copy's host */
    ck_assert(is_known_after_removal("cli-1", "enc-1"));
    rig.from.ip[3]--;
    ck_assert(!is_known_after_removal("cli-1", "enc-1"));
    yk_table_pin(&rig.observer->site.peers.table, &paired);
    ck_assert(is_known_after_removal("cli-1", "enc-2"));
    snoop_fini(&rig);
}
END_TEST

START_TEST(the_longest_report_fits_a_frame)
{
    uint8_t name[64], detail[YK_FRAME_MAX];
    struct yk_id id = {.size = YK_ID_MAX};
    struct yk_ann ann = {.role = YK_ROLE_CONSUMER,
                         .kind = YK_KIND_HDMI,
                         .state = YK_STATE_PENDING,
                         .name = {name, sizeof name},
                         .traits.address =
                             yk_host_address_parse(yk_slice_of("192.168.100.100/24"))};

    memset(name, 1, sizeof name); /* each takes six bytes */
    memset(id.text, 'x', YK_ID_MAX);
    ann.pairing = (struct yk_pairing){.producer = id, .version = {.n = YK_INT_MAX, .author = id}};
    snoop_init(&rig);
    send_detail(yk_node_event_write(&id, &ann, nullptr, detail));
    ck_assert_int_eq(verdict_of(id.text), YK_FAULT_STATE_NOT_SAVED);
    snoop_fini(&rig);
}
END_TEST

START_TEST(old_frames_from_the_address_of_an_offline_node_mean_that_its_numbers_went_back)
{
    const struct yk_id id = id_of("enc-1");
    uint8_t old[YK_FRAME_MAX + 1];
    size_t size;

    snoop_init(&rig);
    snoop_producer(&rig, "enc-1", YK_STATE_ACTIVE);
    memcpy(old, rig.bytes, size = rig.size);
    rig.seq += 60 * YK_SECOND; /* the rig derives the timestamp from it */
    snoop_producer(&rig, "enc-1", YK_STATE_ACTIVE);
    ck_assert_int_eq(snoop_bytes(&rig, old, size), YK_DROP_STALE); /* while it is live */
    snoop_bye(&rig, "enc-1");
    snoop_frame(&rig, "enc-1",
                &(struct yk_frame){.type = YK_TYPE_BYE, .seq = rig.seq - 3}); /* delayed */
    rig.from.ip[3]++;
    snoop_bytes(&rig, old, size);
    ck_assert_ptr_null(yk_site_refused(&rig.observer->site, &id, rig.now));
    rig.from.ip[3]--;
    snoop_bytes(&rig, old, size);
    ck_assert_int_eq(yk_site_refused(&rig.observer->site, &id, rig.now)->why, YK_REFUSED_LOW);
    snoop_fini(&rig);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_report_gives_an_offline_node_its_cause_once,
        a_report_adds_an_unknown_node_as_offline_and_its_host_is_not_down,
        a_report_of_another_form_or_about_ourselves_is_ignored,
        a_removal_drops_only_an_offline_node_of_the_senders_host,
        the_longest_report_fits_a_frame,
        old_frames_from_the_address_of_an_offline_node_mean_that_its_numbers_went_back,
        NULL,
    };

    return suite_main("silent nodes", tests);
}
