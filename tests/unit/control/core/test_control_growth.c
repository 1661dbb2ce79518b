/* Ten times the nodes cost about ten times the work. The measure is the number of JSON allocations,
 * which no load on the machine changes; bench/surges.py measures CPU time. */
#include <stdlib.h>

#include "base/refusal.h"
#include "control/core/control.h"
#include "control/core/model/values.h"
#include "lib/suite.h"

#ifndef FEW
#define FEW 40
#endif
#define MANY (10 * FEW)
#define RATIO_MAX 15
#define NETWORK 20501
#define EPOCH_NS (INT64_C(1800000000) * (int64_t)YK_SECOND)

enum phase { START, SWITCH_ALL, LOSS, RETURN, PHASES };

static const struct yk_auth open_mode;
static uint64_t allocations;

static struct site {
    struct yk_control *control;
    unsigned count; /* of screens; the source is node number `count` */
    yk_time now;
    uint64_t seq;
    struct yk_pairing pairings[MANY + 1];
    bool is_saving;
    unsigned log_saves; /* jobs that had rows of the log */
    json_t *codes;      /* {CODE: how many events had a verdict with it} */
    json_t *shown;      /* {ID: the source in its last event} */
    unsigned intents, screen_events;
} site;

static void *count_allocation(size_t size)
{
    allocations++;
    return malloc(size);
}

static void obey(const json_t *bytes)
{
    static struct yk_decoder decoder;
    struct yk_slice raw = {(const uint8_t *)json_string_value(bytes), json_string_length(bytes)};
    struct yk_frame frame;

    ck_assert(yk_frame_read_envelope(&decoder, raw, YK_PATH_AUTO, &frame) == YK_DROP_NONE &&
              yk_frame_read_body(&decoder, &frame) && frame.type == YK_TYPE_INTENT);
    site.intents++;
    site.pairings[strtoul(frame.as.intent.consumer.text + 1, NULL, 10)] =
        (struct yk_pairing){frame.as.intent.producer, frame.as.intent.version};
}

static void step(struct yk_control_input input)
{
    input.now = site.now;
    for (const struct yk_control_effect *effect = yk_control_step(site.control, &input);
         effect != NULL; effect = effect->next) {
        const json_t *screen = json_object_get(effect->json, "screen");
        const char *code = yk_text_of(json_object_get(screen, "verdict"), "code");

        if (screen != NULL) {
            site.screen_events++;
            json_object_set(site.shown, yk_text_of(screen, "id"), json_object_get(screen, "shows"));
        }
        site.is_saving |= effect->kind == YK_CONTROL_STORE;
        site.log_saves += effect->kind == YK_CONTROL_STORE &&
                          json_object_size(json_object_get(effect->json, "log")) > 0;
        if (effect->kind == YK_CONTROL_SEND) {
            obey(effect->json);
        } else if (code != NULL) {
            json_object_set_new(site.codes, code,
                                json_integer(yk_integer_of(site.codes, code) + 1));
        }
    }
}

/* Twenty screens share a host. The source is in the server's own network. */
static void announce(unsigned number)
{
    const struct yk_pairing *pairing = &site.pairings[number];
    bool is_source = number == site.count;
    struct yk_address from = {.ip = {10, 0, 0, 1}, .network = is_source ? 0 : NETWORK};
    struct yk_frame frame = {.type = YK_TYPE_ANN, .seq = ++site.seq};
    uint8_t bytes[YK_FRAME_MAX];
    char id[16] = "";

    yk_append(id, sizeof id, "", "n%u", number);
    frame.origin = yk_id_from(id);
    frame.ts_ms = (EPOCH_NS + (int64_t)site.now) / (int64_t)YK_MS;
    frame.as.ann = (struct yk_ann){
        .role = is_source ? YK_ROLE_PRODUCER : YK_ROLE_CONSUMER,
        .kind = YK_KIND_HDMI,
        .state = is_source || pairing->producer.size > 0 ? YK_STATE_ACTIVE : YK_STATE_IDLE,
        .name = yk_slice_of(id),
        .media = yk_slice_of(is_source ? "{\"of\":\"it\"}" : ""),
        .pairing = *pairing};
    if (!is_source) {
        frame.as.ann.traits.address =
            (struct yk_host_address){.ip = {10, 1, 0, (uint8_t)(1 + number / 20)}, .prefix = 16};
    }
    step((struct yk_control_input){
        .kind = YK_CONTROL_DATAGRAM,
        .as.datagram = {{bytes, yk_frame_encode(&frame, &open_mode, bytes)}, from}});
}

/* The nodes announce themselves evenly over each interval. */
static void pass(unsigned intervals, bool is_cut_off)
{
    json_t *loaded = json_pack("{s:{}}", "records");

    for (unsigned i = 0; i < intervals * (site.count + 1); i++) {
        site.now += YK_ANN_INTERVAL / (site.count + 1);
        if (!is_cut_off || i % (site.count + 1) == site.count) {
            announce(i % (site.count + 1));
        }
        step((struct yk_control_input){.kind = YK_CONTROL_TICK});
        if (site.is_saving) {
            site.is_saving = false;
            step((struct yk_control_input){.kind = YK_CONTROL_STORED, .as.stored = {"", loaded}});
        }
    }
    json_decref(loaded);
}

static void call(const char *method, const char *path, json_t *body)
{
    step((struct yk_control_input){.kind = YK_CONTROL_CALL,
                                   .as.call = {.ticket = ++site.seq,
                                               .caller = {.account = "root", .surface = "test"},
                                               .method = method,
                                               .path = path,
                                               .body = body}});
    json_decref(body);
}

static void open_site(unsigned count)
{
    const struct yk_control_options options = {
        .auth = &open_mode,
        .host = "test",
        .tracked = 2 * MANY,
        .seed = UINT64_C(0x9e3779b97f4a7c15), /* 0 makes all IDs collide */
        .wall = {EPOCH_NS, 0},
        .has_channel = {[YK_CHANNEL_WEBHOOK] = true}};

    site = (struct site){.control = yk_control_new(&options),
                         .count = count,
                         .codes = json_object(),
                         .shown = json_object()};
    call("GET", "/events", json_object());
    pass(2, true);
}

static void close_site(void)
{
    json_decref(site.codes);
    json_decref(site.shown);
    yk_control_free(site.control);
}

static void switch_all(void)
{
    call("POST", "/switch",
         json_pack("{s:[s], s:o}", "screens", "*", "source", json_sprintf("n%u", site.count)));
}

/* Returns how often the row of the switch was saved. */
static unsigned measure(unsigned count, uint64_t work[PHASES])
{
    open_site(count);
    allocations = 0;
    pass(7, false);
    work[START] = allocations;

    allocations = site.log_saves = 0;
    switch_all();
    pass(2, false);
    work[SWITCH_ALL] = allocations;
    ck_assert_uint_gt(site.pairings[count - 1].producer.size, 0);

    unsigned row_saves = site.log_saves;

    allocations = 0;
    json_object_clear(site.codes);
    pass(5, true);
    work[LOSS] = allocations;
    /* From the first timeout on, it is one problem. */
    ck_assert_uint_eq(json_object_size(site.codes), 1);
    ck_assert_int_eq(yk_integer_of(site.codes, "network-cut-off"), count);

    allocations = 0;
    pass(2, false);
    work[RETURN] = allocations;
    close_site();
    return row_saves;
}

START_TEST(the_work_is_linear_in_the_nodes)
{
    uint64_t few[PHASES];
    uint64_t many[PHASES];

    json_set_alloc_funcs(count_allocation, free);

    unsigned small_row_saves = measure(FEW, few);
    unsigned large_row_saves = measure(MANY, many);

    /* More screens take longer to answer, so their row must be rewritten at a lower rate. */
    ck_assert_uint_gt(large_row_saves, 0);
    ck_assert_uint_lt(large_row_saves, small_row_saves);
    for (enum phase phase = START; phase < PHASES; phase++) {
        ck_assert_msg(many[phase] > few[phase] && many[phase] <= RATIO_MAX * few[phase],
                      "phase %d: %.0f allocations against %.0f", (int)phase, (double)many[phase],
                      (double)few[phase]);
    }
}
END_TEST

static void tick_for(yk_time time)
{
    for (yk_time end = site.now + time; site.now < end; site.now += YK_MS) {
        step((struct yk_control_input){.kind = YK_CONTROL_TICK});
    }
}

START_TEST(a_large_switch_is_neither_repeated_nor_rendered_all_at_once)
{
    const char *id;
    json_t *source;

    open_site(MANY);
    pass(7, false);
    site.screen_events = 0;
    switch_all();
    tick_for(30 * YK_MS);
    ck_assert_uint_eq(site.intents, MANY);
    for (unsigned number = 0; number < MANY; number++) {
        announce(number);
    }
    ck_assert_uint_lt(site.screen_events, 3 * MANY / 2);

    /* A small request overtakes the backlog. */
    call("POST", "/switch", json_pack("{s:[s], s:n}", "screens", "n0", "source"));
    announce(0);
    ck_assert(json_is_null(json_object_get(site.shown, "n0")));

    tick_for(150 * YK_MS);
    json_object_del(site.shown, "n0");
    ck_assert_uint_eq(json_object_size(site.shown), MANY - 1);
    json_object_foreach (site.shown, id, source) {
        ck_assert_msg(json_is_string(source), "%s is not shown as switched", id);
    }
    close_site();
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_work_is_linear_in_the_nodes,
                                  a_large_switch_is_neither_repeated_nor_rendered_all_at_once,
                                  NULL};

    return suite_main("control growth", tests);
}
