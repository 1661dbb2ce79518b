#include "shell/status_describe.h"

#include <stdlib.h>
#include <string.h>

#include "base/build.h"
#include "lib/suite.h"
#include "service/wall.h"

#define NOW (100 * YK_SECOND)

static struct yk_auth auth;
static struct yk_network network;
static struct yk_socket socket_;
static struct yk_node *node;
static struct yk_effects effects;
static struct yk_status_facts facts = {
    .network = &network,
    .socket = &socket_,
    .auth = &auth,
    .started = 90 * YK_SECOND,
    .sent = NOW,
    .evidence = {
        .interface = "eth0", .network_problem = "", .send_failure = "", .save_failure = ""}};

static struct yk_id id_of(const char *text)
{
    struct yk_id id;

    ck_assert(yk_id_parse(&id, yk_slice_of(text)));
    return id;
}

static void step(struct yk_input *input, yk_time now)
{
    input->now = now;
    yk_node_step(node, input, &effects);
}

/* A decoder that waits for its first save, without a key. */
static void begin_start(void)
{
    struct yk_node_options options = {.id = id_of("dec-1"),
                                      .name = yk_slice_of("Room"),
                                      .role = YK_ROLE_CONSUMER,
                                      .kind = YK_KIND_HDMI,
                                      .auth = &auth,
                                      .tracked = YK_TRACKED_MIN,
                                      .seed = 1};
    struct yk_input start = {.kind = YK_INPUT_START, .as.start.wall_ns = yk_wall_now()};

    network = YK_NETWORK_DEFAULT;
    yk_auth_init(&auth, (struct yk_slice){NULL, 0}, (struct yk_slice){NULL, 0});
    free(node); /* of an earlier start in the same test */
    node = yk_node_init(calloc(1, yk_node_memory(YK_TRACKED_MIN)), &options);
    step(&start, NOW);
    ck_assert_int_eq(effects.list[0].kind, YK_EFFECT_PERSIST);
}

static void start_node(void)
{
    struct yk_input saved = {.kind = YK_INPUT_PERSISTED, .as.persisted.ok = true};

    begin_start();
    saved.as.persisted.request = effects.list[0].as.persist.request;
    step(&saved, NOW);
}

static void hear_from(const char *origin, struct yk_frame *frame, yk_time now)
{
    uint8_t bytes[YK_FRAME_MAX];
    struct yk_input received = {.kind = YK_INPUT_DATAGRAM,
                                .as.datagram.from = {.ip = {10, 0, 0, 7}, .port = 9753}};

    frame->origin = id_of(origin);
    frame->seq = (uint64_t)yk_wall_now();
    frame->ts_ms = yk_wall_now() / (int64_t)YK_MS;
    received.as.datagram.bytes = (struct yk_slice){bytes, yk_frame_encode(frame, &auth, bytes)};
    ck_assert_uint_gt(received.as.datagram.bytes.size, 0);
    step(&received, now);
}

static void on_output(struct yk_frame *frame, yk_time now)
{
    hear_from("enc-1", frame, now);
}

/* Parses what was written to a stream in memory. */
static json_t *parse(FILE *out, char **text, size_t *size)
{
    json_t *value;

    ck_assert_int_eq(fclose(out), 0);
    value = json_loadb(*text, *size, JSON_REJECT_DUPLICATES | JSON_ALLOW_NUL, NULL);
    ck_assert_msg(value != NULL, "%s", *text);
    free(*text);
    return value;
}

static json_t *describe(void)
{
    struct yk_node_view view;
    char *text;
    size_t size;
    FILE *out = open_memstream(&text, &size);

    yk_node_view(node, &view);
    yk_status_see(&facts, &view);
    ck_assert(yk_status_write(&view, &facts, out));
    return parse(out, &text, &size);
}

static json_t *hear_producer_with(const char *media)
{
    struct yk_frame ann = {.type = YK_TYPE_ANN,
                           .as.ann = {.role = YK_ROLE_PRODUCER,
                                      .kind = YK_KIND_HDMI,
                                      .name = yk_slice_of("a\nb"),
                                      .state = YK_STATE_ACTIVE,
                                      .media = yk_slice_of(media),
                                      .has_evidence = true,
                                      .evidence = yk_slice_of("up")}};

    start_node();
    on_output(&ann, NOW + YK_SECOND);
    facts.evidence.now = NOW + 3 * YK_SECOND;
    return describe();
}

static const char *text_of(const json_t *object, const char *name)
{
    const char *text = json_string_value(json_object_get(object, name));

    ck_assert_msg(text != NULL, "%s is not a string", name);
    return text;
}

START_TEST(an_object_has_all_members_of_the_contract)
{
    static const char *const members[] = {
        "v",        "type",  "id",        "pid",      "version",      "group",          "port",
        "key",      "up_ms", "interface", "drops",    "kernel_drops", "receive_buffer", "seq_bound",
        "self",     "nodes", "intents",   "warnings", "commit",       "retry_ms",       "querier",
        "findings", "user",  "other_keys"};
    json_t *object = hear_producer_with("{\"port\":5}");

    ck_assert_uint_eq(json_object_size(object), sizeof members / sizeof *members);
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        ck_assert_msg(json_object_get(object, members[i]) != NULL, "%s", members[i]);
    }
    ck_assert_int_eq(json_integer_value(json_object_get(object, "up_ms")), 13000);
    ck_assert_str_eq(text_of(object, "group"), "239.121.111.107");
    ck_assert(json_is_null(json_object_get(object, "key")));
    ck_assert_uint_eq(json_object_size(json_object_get(object, "drops")), 6);
    json_decref(object);
}
END_TEST

START_TEST(nodes_are_as_yoke_list_prints_them)
{
    static const char *const members[] = {
        "id",      "role",     "kind",          "name",           "state",  "err",
        "pairing", "media",    "driver_status", "faults",         "live",   "age_ms",
        "address", "also_at",  "key",           "clock_ahead_ms", "device", "decodes",
        "can",     "settings", "display",       "showing",        "off",    "release"};
    json_t *object = hear_producer_with("{\"port\":5}");
    json_t *self = json_object_get(object, "self");
    json_t *peer = json_array_get(json_object_get(object, "nodes"), 0);

    ck_assert_uint_eq(json_object_size(peer), sizeof members / sizeof *members);
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        ck_assert_msg(json_object_get(peer, members[i]) != NULL, "%s", members[i]);
        ck_assert_msg(json_object_get(self, members[i]) != NULL, "%s", members[i]);
    }
    ck_assert_str_eq(text_of(peer, "name"), "a\nb");
    ck_assert_str_eq(text_of(peer, "address"), "10.0.0.7");
    ck_assert(json_is_null(json_object_get(peer, "pairing")));
    ck_assert_int_eq(json_integer_value(json_object_get(peer, "age_ms")), 2000);
    ck_assert(json_is_true(json_object_get(peer, "live")));
    ck_assert_str_eq(text_of(json_object_get(peer, "driver_status"), "detail"), "up");
    ck_assert_int_eq(json_integer_value(json_object_get(json_object_get(peer, "media"), "port")),
                     5);
    ck_assert(json_is_null(json_object_get(json_object_get(self, "pairing"), "producer")));
    json_decref(object);
}
END_TEST

START_TEST(a_stream_is_described_as_far_as_it_is_known)
{
    json_t *object, *stream;

    start_node();
    object = describe();
    ck_assert(json_is_null(json_object_get(json_object_get(object, "self"), "stream")));
    json_decref(object);
    facts.stream = (struct yk_stream_seen){.is_known = true};
    object = describe();
    stream = json_object_get(json_object_get(object, "self"), "stream");
    ck_assert(json_is_false(json_object_get(stream, "arrives")));
    ck_assert_uint_eq(json_object_size(stream), 1);
    json_decref(object);
    facts.stream = (struct yk_stream_seen){
        .is_known = true, .arrives = true, .is_measured = true, .lost_percent = 7, .width = 1920};
    object = describe();
    stream = json_object_get(json_object_get(object, "self"), "stream");
    ck_assert_int_eq(json_integer_value(json_object_get(stream, "width")), 1920);
    ck_assert(json_is_null(json_object_get(stream, "second_sender")));
    ck_assert_str_eq(text_of(json_array_get(json_object_get(object, "findings"), 0), "cause"),
                     "stream");
    json_decref(object);
    facts.stream = (struct yk_stream_seen){.is_known = false};
}
END_TEST

START_TEST(media_that_cannot_be_held_is_told_as_text_and_harms_nothing)
{
    static const char *const media[] = {"{\"n\":123456789012345678901234567890}",
                                        "{\"a\":[{\"fps\":29.97}]}", "{\"a\\u0000b\":1}",
                                        "{\"n\":1e+16}", "{\"n\":-9223372036854775809}"};

    for (size_t i = 0; i < sizeof media / sizeof *media; i++) {
        json_t *object = hear_producer_with(media[i]);
        json_t *peer = json_array_get(json_object_get(object, "nodes"), 0);

        ck_assert_ptr_nonnull(peer);
        ck_assert_str_eq(text_of(peer, "media_text"), media[i]);
        json_decref(object);
    }
}
END_TEST

START_TEST(findings_are_told_as_texts_and_with_their_causes)
{
    json_t *object, *warnings, *findings;

    start_node();
    facts.evidence.now = NOW;
    facts.evidence.network_problem = "interface \"eth9\": does not exist";
    object = describe();
    warnings = json_object_get(object, "warnings");
    findings = json_object_get(object, "findings");
    ck_assert_uint_eq(json_array_size(warnings), 2);
    ck_assert_str_eq(json_string_value(json_array_get(warnings, 0)),
                     facts.evidence.network_problem);
    ck_assert_str_eq(text_of(json_array_get(findings, 0), "cause"), "network");
    ck_assert_str_eq(text_of(json_array_get(findings, 0), "text"), facts.evidence.network_problem);
    ck_assert_str_eq(text_of(json_array_get(findings, 1), "cause"), "open");
    facts.evidence.network_problem = "";
    json_decref(object);
}
END_TEST

static void expect_first_finding(const char *cause, bool is_live)
{
    json_t *object = describe();
    json_t *self = json_object_get(object, "self");

    ck_assert_str_eq(text_of(json_array_get(json_object_get(object, "findings"), 0), "cause"),
                     cause);
    ck_assert_int_eq(json_is_true(json_object_get(self, "live")), is_live);
    json_decref(object);
}

START_TEST(who_can_send_nothing_is_not_live_and_says_so_once_it_is_missed)
{
    begin_start();
    facts.evidence.now = NOW;
    expect_first_finding("open", true);
    facts.evidence.now = NOW + YK_PEER_TIMEOUT;
    expect_first_finding("numbers", false);
    facts.evidence.now = NOW;
}
END_TEST

START_TEST(a_bounded_list_has_who_was_heard_last)
{
    struct yk_node_view view;
    json_t *nodes;
    char *text;
    size_t size;
    FILE *out = open_memstream(&text, &size);

    start_node();
    for (unsigned i = 1; i <= 3; i++) {
        struct yk_frame ann = {
            .type = YK_TYPE_ANN,
            .as.ann = {.role = YK_ROLE_CONSUMER, .kind = YK_KIND_HDMI, .state = YK_STATE_IDLE}};
        char id[16];

        snprintf(id, sizeof id, "enc-%u", i);
        hear_from(id, &ann, NOW + i * YK_SECOND);
    }
    yk_node_view(node, &view);
    ck_assert_uint_eq(
        yk_status_put_peers(&view, &(struct yk_status_facts){.evidence.now = NOW + 4 * YK_SECOND},
                            2, "[", out),
        1);
    fputc(']', out);
    nodes = parse(out, &text, &size);
    ck_assert_uint_eq(json_array_size(nodes), 2);
    ck_assert_str_eq(text_of(json_array_get(nodes, 0), "id"), "enc-2");
    ck_assert_str_eq(text_of(json_array_get(nodes, 1), "id"), "enc-3");
    json_decref(nodes);
}
END_TEST

START_TEST(a_cached_intent_is_listed)
{
    struct yk_frame intent = {.type = YK_TYPE_INTENT,
                              .as.intent = {.op = YK_OP_PAIR,
                                            .consumer = id_of("dec-9"),
                                            .producer = id_of("enc-9"),
                                            .version = {.n = 4, .author = id_of("op-x")}}};
    json_t *object, *listed;

    start_node();
    on_output(&intent, NOW);
    facts.evidence.now = NOW;
    object = describe();
    ck_assert_uint_eq(json_array_size(json_object_get(object, "intents")), 1);
    listed = json_array_get(json_object_get(object, "intents"), 0);
    ck_assert_str_eq(text_of(listed, "consumer"), "dec-9");
    ck_assert_str_eq(text_of(listed, "op"), "pair");
    ck_assert_str_eq(text_of(listed, "producer"), "enc-9");
    ck_assert_int_eq(json_integer_value(json_array_get(json_object_get(listed, "version"), 0)), 4);
    json_decref(object);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        an_object_has_all_members_of_the_contract,
        nodes_are_as_yoke_list_prints_them,
        a_stream_is_described_as_far_as_it_is_known,
        media_that_cannot_be_held_is_told_as_text_and_harms_nothing,
        findings_are_told_as_texts_and_with_their_causes,
        a_bounded_list_has_who_was_heard_last,
        who_can_send_nothing_is_not_live_and_says_so_once_it_is_missed,
        a_cached_intent_is_listed,
        NULL,
    };

    return suite_main("status_describe", tests);
}
