#include "shell/filter.h"

#include "lib/suite.h"

#define TRACKED 64

struct member {
    struct yk_filter_node node;
    struct yk_peers peers;
};

static struct yk_auth auth; /* open mode */
static struct yk_filter filter;
static struct member tv, sky;
static uint8_t bytes[YK_FRAME_MAX];
static const struct yk_address from = {.ip = {10, 0, 0, 7}, .port = 9753};
static yk_time now = YK_SECOND;
static const struct yk_announced *introduced; /* with the last frame */

static struct yk_id id_of(const char *text)
{
    struct yk_id id = {0};

    ck_assert(text[0] == '\0' || yk_id_parse(&id, yk_slice_of(text)));
    return id;
}

static void init_member(struct member *member, const char *id, enum yk_role role)
{
    yk_peers_init(&member->peers, calloc(1, yk_peers_memory(TRACKED)), TRACKED, 1);
    member->node = (struct yk_filter_node){.id = id_of(id), .role = role, .peers = &member->peers};
}

static void init(void)
{
    yk_filter_init(&filter, calloc(1, yk_filter_memory(TRACKED)), TRACKED, 1);
    init_member(&tv, "tv", YK_ROLE_CONSUMER);
    init_member(&sky, "sky", YK_ROLE_PRODUCER);
}

/* Delivers the frame as the agent does, and tells whether the member got it. */
static bool passes(struct member *member, const char *origin, struct yk_frame frame,
                   enum yk_drop drop)
{
    struct yk_peer_change change;
    size_t size;

    frame.origin = id_of(origin);
    frame.seq = 1;
    size = yk_frame_encode(&frame, &auth, bytes);
    ck_assert(yk_filter_read(&filter, (struct yk_slice){bytes, size}, from, drop, now));
    if (!yk_filter_passes(&filter, &member->node)) {
        introduced = NULL;
        return false;
    }
    introduced = yk_filter_introduce(&filter, &member->node);
    if (frame.type == YK_TYPE_ANN) {
        yk_peers_announce(&member->peers, &frame.origin, &frame.as.ann,
                          (char[YK_FINGERPRINT_SIZE]){0}, YK_SECOND, &change);
    }
    return true;
}

static bool receives(struct member *member, const char *origin, struct yk_frame frame)
{
    return passes(member, origin, frame, YK_DROP_NONE);
}

static struct yk_frame producer(void)
{
    return (struct yk_frame){
        .type = YK_TYPE_ANN,
        .as.ann = {.role = YK_ROLE_PRODUCER, .kind = YK_KIND_HDMI, .state = YK_STATE_ACTIVE}};
}

static struct yk_frame consumer(const char *paired, const char *showing)
{
    struct yk_frame frame = producer();

    frame.as.ann.role = YK_ROLE_CONSUMER;
    frame.as.ann.pairing =
        (struct yk_pairing){.producer = id_of(paired), .version = {.n = 1, .author = id_of("op")}};
    frame.as.ann.traits.showing = id_of(showing);
    return frame;
}

static struct yk_frame intent(const char *screen)
{
    return (struct yk_frame){.type = YK_TYPE_INTENT,
                             .as.intent = {.op = YK_OP_PAIR,
                                           .consumer = id_of(screen),
                                           .producer = id_of("sky"),
                                           .version = {.n = 1, .author = id_of("op")}}};
}

static struct yk_frame event(enum yk_event kind, const char *detail)
{
    return (struct yk_frame){.type = YK_TYPE_EVT,
                             .as.evt = {.event = kind, .detail = yk_slice_of(detail)}};
}

#define SET(screen) \
    event(YK_EVENT_SET, "{\"screen\":\"" screen "\",\"settings\":{\"volume\":[1,9]}}")
#define BYE ((struct yk_frame){.type = YK_TYPE_BYE})

START_TEST(a_consumer_hears_the_original_of_a_copied_source)
{
    struct yk_frame original = producer(), copy = producer();

    init();
    tv.node.source = id_of("cam");
    original.as.ann.traits.address = (struct yk_host_address){{10, 0, 0, 1}, 24};
    copy.as.ann.traits.address = (struct yk_host_address){{10, 0, 0, 2}, 24};
    ck_assert(!passes(&tv, "cam", original, YK_DROP_STALE)); /* it would accept that frame */
    ck_assert(receives(&tv, "cam", copy));
    ck_assert(!passes(&tv, "cam", copy, YK_DROP_STALE));
    ck_assert(passes(&tv, "cam", original, YK_DROP_STALE));
}
END_TEST

START_TEST(a_consumer_hears_only_its_source_and_its_fallback)
{
    init();
    ck_assert(!receives(&tv, "cam", producer()));
    ck_assert(!receives(&tv, "cam", BYE));
    ck_assert(!receives(&tv, "bar", consumer("sky", "")));
    tv.node.source = id_of("bar");
    tv.node.fallback = id_of("cam");
    ck_assert(receives(&tv, "bar", consumer("sky", ""))); /* it must learn that this is no source */
    ck_assert(receives(&tv, "cam", producer()));
    ck_assert(receives(&tv, "cam", BYE));
    ck_assert(receives(&sky, "cam", producer()));
}
END_TEST

START_TEST(an_intent_brings_the_last_announcement_of_its_producer)
{
    uint8_t announcement[YK_FRAME_MAX];

    init();
    ck_assert(!receives(&tv, "sky", producer()));
    memcpy(announcement, bytes, sizeof bytes);
    ck_assert(!receives(&tv, "sky", event(YK_EVENT_MEDIA_UP, "{}")));
    now += YK_LISTEN_TIME;
    ck_assert(receives(&tv, "sky", intent("tv"))); /* a re-issue by the producer itself */
    ck_assert_ptr_nonnull(introduced);
    ck_assert_mem_eq(introduced->bytes, announcement, introduced->size);
    ck_assert_int_eq(introduced->bytes[introduced->size - 1], '}');
    ck_assert_mem_eq(introduced->from.ip, from.ip, sizeof from.ip);
    ck_assert(receives(&tv, "sky", producer())); /* even before the pairing is saved */
    ck_assert(receives(&tv, "op", intent("tv")));
    ck_assert_ptr_null(introduced);
}
END_TEST

static void assert_not_introduced(void)
{
    ck_assert(receives(&tv, "op", intent("tv")));
    ck_assert_ptr_null(introduced);
    tv.node.requested = id_of("");
    ck_assert(!receives(&tv, "sky", producer()));
}

START_TEST(an_outdated_announcement_is_never_delivered)
{
    init();
    assert_not_introduced();
    now += YK_LISTEN_TIME + 1;
    assert_not_introduced();
    receives(&tv, "sky", BYE);
    assert_not_introduced();
    receives(&tv, "sky", consumer("", ""));
    assert_not_introduced();
    receives(&tv, "sky", SET("tv"));
    assert_not_introduced();
    yk_filter_forget_frames(&filter);
    assert_not_introduced();
    for (int i = 0; i < TRACKED; i++) {
        char id[16];

        snprintf(id, sizeof id, "cam-%d", i);
        receives(&tv, id, producer());
    }
    assert_not_introduced();
}
END_TEST

static struct yk_node_type look_up(const char *text)
{
    struct yk_directory directory = yk_filter_directory(&filter);
    struct yk_id id = id_of(text);

    return directory.find(directory.self, &id, now);
}

START_TEST(the_directory_knows_a_node_for_a_day_after_its_last_announcement)
{
    init();
    ck_assert_int_eq(look_up("sky").role, YK_ROLE_NONE);
    receives(&tv, "sky", producer());
    receives(&tv, "sky", BYE);
    yk_filter_forget_frames(&filter);
    now += YK_PEER_FORGET - 1;
    ck_assert(look_up("sky").role == YK_ROLE_PRODUCER && look_up("sky").kind == YK_KIND_HDMI);
    now++;
    ck_assert_int_eq(look_up("sky").role, YK_ROLE_NONE);
}
END_TEST

START_TEST(a_new_role_or_kind_reaches_the_nodes_that_know_the_sender)
{
    struct yk_frame usb = producer();

    init();
    usb.as.ann.kind = YK_KIND_USB;
    tv.node.source = id_of("cam");
    ck_assert(receives(&tv, "cam", producer()));
    tv.node.source = id_of("");
    ck_assert(!receives(&tv, "cam", producer()));
    ck_assert(receives(&tv, "cam", consumer("", "")));
    ck_assert(receives(&tv, "cam", usb));
    ck_assert(receives(&tv, "cam", producer()));
    ck_assert(!receives(&tv, "cam", producer()));
}
END_TEST

START_TEST(a_producer_hears_its_consumers_until_they_have_left)
{
    init();
    ck_assert(!receives(&sky, "bar", consumer("cam", "")));
    ck_assert(receives(&sky, "bar", consumer("sky", "")));
    ck_assert(receives(&sky, "bar", BYE));
    ck_assert(receives(&sky, "bar", consumer("cam", "")));
    ck_assert(!receives(&sky, "bar", consumer("cam", "")));
    ck_assert(receives(&sky, "bar", consumer("cam", "sky")));
    ck_assert(receives(&sky, "bar", consumer("", "")));
    ck_assert(!receives(&sky, "bar", consumer("", "")));
}
END_TEST

START_TEST(a_node_that_compares_clocks_hears_enough_peers_for_that)
{
    char id[16];

    init();
    tv.node.is_comparing_clocks = true;
    for (int i = 0; i <= YK_FILTER_CLOCK_PEERS; i++) {
        snprintf(id, sizeof id, "bar-%d", i);
        ck_assert_int_eq(receives(&tv, id, consumer("", "")), i < YK_FILTER_CLOCK_PEERS);
    }
}
END_TEST

START_TEST(an_intent_reaches_its_consumer_only)
{
    init();
    ck_assert(receives(&tv, "op", intent("tv")));
    ck_assert(!receives(&tv, "op", intent("bar")));
    ck_assert(!receives(&sky, "op", intent("tv")));
}
END_TEST

START_TEST(a_setting_reaches_its_target_and_those_who_could_resend_it)
{
    init();
    ck_assert(receives(&tv, "op", SET("tv")));
    ck_assert(!receives(&tv, "op", event(YK_EVENT_SET, "{}")));
    ck_assert(receives(&tv, "op", event(YK_EVENT_ANNOUNCE, "{\"node\":\"tv\"}")));
    ck_assert(!receives(&tv, "op", event(YK_EVENT_ANNOUNCE, "{\"node\":\"sky\"}")));
    ck_assert(receives(&sky, "op", SET("sky")));
    ck_assert(!receives(&sky, "op", SET("cam")));
    ck_assert(receives(&sky, "cam", producer()));
    ck_assert(receives(&sky, "op", SET("cam")));
    ck_assert(receives(&sky, "op", event(YK_EVENT_REMOVED, "{\"node\":\"cam\"}")));
    ck_assert(!receives(&sky, "op", event(YK_EVENT_REMOVED, "{\"node\":\"other\"}")));
}
END_TEST

START_TEST(of_the_other_events_only_identify_passes)
{
    init();
    ck_assert(receives(&tv, "op", event(YK_EVENT_IDENTIFY, "{\"screens\":null,\"seconds\":5}")));
    ck_assert(!receives(&sky, "op", event(YK_EVENT_IDENTIFY, "{\"screens\":null,\"seconds\":5}")));
    ck_assert(receives(&tv, "op", intent("tv")));
    ck_assert(!receives(&tv, "bar", event(YK_EVENT_MEDIA_UP, "{}")));
}
END_TEST

START_TEST(a_replay_reaches_only_the_node_whose_id_it_has)
{
    init();
    tv.node.source = id_of("sky");
    ck_assert(!passes(&tv, "sky", producer(), YK_DROP_STALE));
    ck_assert(!passes(&tv, "op", intent("tv"), YK_DROP_DUP));
    ck_assert(passes(&sky, "sky", producer(), YK_DROP_STALE));
    ck_assert(receives(&tv, "tv", event(YK_EVENT_MEDIA_UP, "{}")));
}
END_TEST

START_TEST(an_unverified_datagram_reaches_nobody)
{
    struct yk_frame frame = producer();
    struct yk_slice datagram = {bytes, 0};

    init();
    frame.origin = id_of("cam");
    frame.seq = 1;
    datagram.size = yk_frame_encode(&frame, &auth, bytes);
    for (enum yk_drop drop = YK_DROP_NONE; drop <= YK_DROP_END; drop++) {
        ck_assert_int_eq(yk_filter_read(&filter, datagram, from, drop, now),
                         drop == YK_DROP_NONE || drop == YK_DROP_STALE || drop == YK_DROP_DUP);
    }
}
END_TEST

START_TEST(an_input_of_a_switcher_reaches_its_screens_but_no_other_source)
{
    struct yk_frame input = producer();

    init();
    input.as.ann.traits.system = id_of("bar");
    tv.node.source = id_of("sat");
    ck_assert(receives(&tv, "sat", input));
    ck_assert(!receives(&sky, "sat", input));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_consumer_hears_only_its_source_and_its_fallback,
        a_consumer_hears_the_original_of_a_copied_source,
        an_intent_brings_the_last_announcement_of_its_producer,
        an_outdated_announcement_is_never_delivered,
        the_directory_knows_a_node_for_a_day_after_its_last_announcement,
        a_new_role_or_kind_reaches_the_nodes_that_know_the_sender,
        a_producer_hears_its_consumers_until_they_have_left,
        a_node_that_compares_clocks_hears_enough_peers_for_that,
        an_intent_reaches_its_consumer_only,
        a_setting_reaches_its_target_and_those_who_could_resend_it,
        of_the_other_events_only_identify_passes,
        a_replay_reaches_only_the_node_whose_id_it_has,
        an_unverified_datagram_reaches_nobody,
        an_input_of_a_switcher_reaches_its_screens_but_no_other_source,
        NULL,
    };

    return suite_main("filter", tests);
}
