/* Two desks, each with its own view of a site with three computers. */
#include <stdlib.h>

#include "core/node/rng.h"
#include "lib/suite.h"
#include "shell/desk_switch.h"
#include "unit/cli_rig.h"

#define STEP_MS 50
#define TRACKED 16

enum { A, B, DESKS }; /* also the desks' screens in `nodes` */
enum { PORT_1 = DESKS, PORT_2, PORT_3, NODES };

static const char *const node_ids[NODES] = {"a", "b", "pc-1-input", "pc-2-input", "pc-3-input"};
static const char *const input_ids[DESKS] = {"a-input", "b-input"};

static struct node {
    struct yk_pairing pairing;
    struct yk_id fallback;
    bool is_off, is_stalled; /* a stalled one announces, but applies nothing */
} nodes[NODES];

static struct desk {
    struct cli_rig rig;
    struct yk_intents intents;
    void *memory;
    struct yk_desk_switch state;
    bool is_off;
} desks[DESKS];

static struct yk_id computers[3];
static struct yk_rng rng;
static unsigned loss_percent, sent;
static bool are_desks_apart; /* they do not hear each other */
static yk_time now;

static bool arrives(void)
{
    return yk_rng_next(&rng) % 100 >= loss_percent;
}

static void restart(size_t which, size_t listed)
{
    struct desk *desk = &desks[which];

    cli_rig_fini(&desk->rig);
    cli_rig_init(&desk->rig);
    free(desk->memory);
    desk->memory = calloc(1, yk_intents_memory(TRACKED));
    yk_intents_init(&desk->intents, desk->memory, TRACKED, 1);
    desk->is_off = false;
    desk->state = (struct yk_desk_switch){
        .input = cli_id(input_ids[which]),
        .computers = computers,
        .computer_count = listed,
        .requests = {.peers = &desk->rig.observer.site.peers, .intents = &desk->intents}};
    memcpy(desk->state.requests.secret, &(uint64_t){yk_rng_next(&rng)}, sizeof(uint64_t));
}

static struct yk_frame announcement(size_t which)
{
    struct yk_frame frame = cli_consumer(node_ids[which], "", YK_STATE_PENDING, NULL, 0, NULL);
    struct yk_ann *ann = &frame.as.ann;

    ann->kind = which < DESKS ? YK_KIND_HDMI : YK_KIND_USB;
    ann->pairing = nodes[which].pairing;
    ann->traits.showing = nodes[which].fallback;
    for (size_t i = 0; i < DESKS; i++) {
        if (desks[i].is_off && strcmp(ann->pairing.producer.text, input_ids[i]) == 0) {
            ann->faults = YK_FAULTS(YK_FAULT_SOURCE_UNREACHABLE);
        }
    }
    return frame;
}

static void listen_and_update(size_t which)
{
    struct desk *desk = &desks[which];
    const size_t other = which == A ? B : A;

    desk->rig.now = now;
    for (size_t i = 0; i < NODES; i++) {
        if (arrives()) {
            cli_hear(&desk->rig, nodes[i].is_off ? cli_bye(node_ids[i]) : announcement(i));
        }
    }
    cli_hear(&desk->rig, desks[other].is_off || are_desks_apart
                             ? cli_bye(input_ids[other])
                             : cli_producer(input_ids[other], "", YK_KIND_USB, NULL));
    yk_desk_switch_update(&desk->state, now);
    ck_assert_uint_gt(desk->state.due, now);
}

static void deliver(const struct yk_intent *intent)
{
    for (size_t i = 0; i < DESKS; i++) {
        if (!are_desks_apart && arrives()) {
            yk_intents_receive(&desks[i].intents, intent, now);
        }
    }
    for (size_t i = 0; i < NODES; i++) {
        if (strcmp(intent->consumer.text, node_ids[i]) == 0 && !nodes[i].is_off &&
            !nodes[i].is_stalled && arrives() &&
            yk_version_compare(&intent->version, &nodes[i].pairing.version) > 0) {
            nodes[i].pairing = (struct yk_pairing){intent->producer, intent->version};
        }
    }
}

/* Both desks decide before either sends, so they race whenever they can. */
static void run(unsigned ms)
{
    for (unsigned passed = 0; passed < ms; passed += STEP_MS) {
        const struct yk_intent *intent;

        for (size_t i = 0; i < DESKS; i++) {
            while ((intent = yk_desk_requests_next(&desks[i].state.requests, now)) != NULL) {
                sent++;
                deliver(intent);
            }
        }
        now += STEP_MS * YK_MS;
        for (size_t i = 0; i < DESKS; i++) {
            if (!desks[i].is_off) {
                listen_and_update(i);
            }
        }
    }
}

static struct yk_version pair(size_t node, const char *source)
{
    const struct yk_intent intent = {YK_OP_PAIR,
                                     cli_id(node_ids[node]),
                                     cli_id(source),
                                     {nodes[node].pairing.version.n + 1, cli_id("control-1")}};

    deliver(&intent);
    return intent.version;
}

static enum yk_hotkey_result press(size_t desk, unsigned number)
{
    return yk_desk_switch_hotkey(&desks[desk].state, number, now);
}

static bool has_gate(size_t desk, enum yk_input_gate gate, size_t port)
{
    return desks[desk].state.gate == gate &&
           strcmp(desks[desk].state.port.text, node_ids[port]) == 0;
}

static bool is_closed(size_t desk)
{
    return desks[desk].state.gate == YK_GATE_CLOSED;
}

static bool is_paired(size_t node, const char *source)
{
    return strcmp(nodes[node].pairing.producer.text, source) == 0;
}

static bool has_port(size_t desk, size_t port)
{
    return has_gate(desk, YK_GATE_OPEN, port) && is_paired(port, input_ids[desk]);
}

static bool stays_quiet(void)
{
    sent = 0;
    run(6000);
    return sent == 0;
}

/* Desk A has computer 1. */
static void begin(void)
{
    memset(nodes, 0, sizeof nodes);
    computers[0] = cli_id("pc-1");
    computers[1] = cli_id("pc-2");
    computers[2] = cli_id("pc-3");
    are_desks_apart = false;
    now = CLI_NOW;
    restart(A, 3);
    restart(B, 3);
    run(STEP_MS);
    press(A, YK_HOTKEY_NEXT);
    run(STEP_MS);
    ck_assert(has_port(A, PORT_1));
    sent = 0;
}

START_TEST(a_hotkey_sends_three_intents_at_once_and_holds_input_until_the_screen_confirms)
{
    begin();
    nodes[A].is_stalled = true;
    ck_assert_int_eq(press(A, 2), YK_HOTKEY_SELECTED);
    ck_assert(has_gate(A, YK_GATE_HOLD, PORT_2));
    run(STEP_MS);
    ck_assert_uint_eq(sent, 3);
    ck_assert(is_paired(PORT_1, "") && is_paired(PORT_2, "a-input"));
    ck_assert(has_gate(A, YK_GATE_HOLD, PORT_2));
    nodes[A].is_stalled = false;
    run(STEP_MS);
    ck_assert(is_paired(A, "pc-2") && has_port(A, PORT_2));
    press(A, 2);
    ck_assert(has_port(A, PORT_2) && stays_quiet());
}
END_TEST

START_TEST(a_screen_that_never_confirms_gets_no_input_and_the_desk_can_go_back)
{
    begin();
    nodes[A].is_stalled = true;
    press(A, 2);
    run(5100);
    ck_assert(is_closed(A) && stays_quiet());
    press(A, 1);
    run(STEP_MS);
    ck_assert(has_port(A, PORT_1) && is_paired(PORT_2, ""));
}
END_TEST

START_TEST(rapid_hotkeys_count_from_the_last_choice)
{
    begin();
    press(A, YK_HOTKEY_NEXT);
    press(A, YK_HOTKEY_NEXT);
    ck_assert(has_gate(A, YK_GATE_HOLD, PORT_3));
    press(A, YK_HOTKEY_NEXT);
    ck_assert(has_gate(A, YK_GATE_HOLD, PORT_1));
    run(STEP_MS);
    ck_assert(has_port(A, PORT_1) && is_paired(PORT_2, "") && is_paired(PORT_3, ""));
}
END_TEST

START_TEST(next_skips_an_offline_computer_but_its_number_selects_it)
{
    begin();
    nodes[PORT_2].is_off = true;
    run(STEP_MS);
    press(A, YK_HOTKEY_NEXT);
    ck_assert(has_gate(A, YK_GATE_HOLD, PORT_3));
    press(A, 2);
    ck_assert(is_closed(A));
    run(STEP_MS);
    ck_assert(is_paired(A, "pc-2") && stays_quiet());
    nodes[PORT_2].is_off = false;
    run(700);
    ck_assert(has_port(A, PORT_2));
}
END_TEST

START_TEST(a_hotkey_that_cannot_work_changes_nothing)
{
    begin();
    cli_hear(&desks[A].rig, cli_producer("pc-2", "", YK_KIND_USB, NULL));
    ck_assert_int_eq(press(A, 2), YK_HOTKEY_CANNOT_SHOW);
    ck_assert_int_eq(press(A, 4), YK_HOTKEY_NO_COMPUTER);
    nodes[A].pairing.version.n = YK_INT_MAX;
    run(STEP_MS);
    press(A, 3);
    ck_assert(stays_quiet() && has_port(A, PORT_1));
}
END_TEST

START_TEST(another_switch_stops_input_at_once_and_keeps_none_for_the_next_computer)
{
    begin();
    pair(A, "pc-2");
    yk_desk_switch_update(&desks[A].state, now);
    ck_assert(is_closed(A));
    run(STEP_MS);
    ck_assert(is_closed(A));
    run(STEP_MS);
    ck_assert(is_paired(PORT_1, "") && has_port(A, PORT_2));
}
END_TEST

START_TEST(a_late_request_of_the_same_switch_decides_who_gets_the_port)
{
    begin();
    pair(A, "pc-2");
    pair(B, "pc-2");
    run(3 * STEP_MS);

    const size_t watcher = has_port(A, PORT_2) ? B : A;

    deliver(&(struct yk_intent){
        YK_OP_PAIR, cli_id("pc-2-input"), cli_id(input_ids[watcher]), {1, cli_id("control-1")}});
    ck_assert(stays_quiet() && has_port(watcher, PORT_2));
}
END_TEST

START_TEST(a_refused_switch_or_a_fallback_stops_input_but_keeps_the_computer)
{
    struct yk_id screen = cli_id("a");
    struct yk_version version;

    begin();
    nodes[A].is_stalled = true;
    version = pair(A, "b-input");
    ck_assert(stays_quiet() && is_closed(A));
    yk_intents_reject(&desks[A].intents, &screen, &version, now);
    ck_assert(stays_quiet() && has_port(A, PORT_1));
    nodes[A].fallback = cli_id("logo");
    ck_assert(stays_quiet() && is_closed(A));
}
END_TEST

START_TEST(an_unlisted_computer_gets_input_only_if_someone_else_pairs_its_port)
{
    begin();
    restart(B, 1);
    pair(B, "pc-2");
    ck_assert(stays_quiet() && is_closed(B));
    pair(PORT_3, "b-input"); /* a preset may pair the port first */
    run(300);
    ck_assert(is_closed(B));
    pair(B, "pc-3");
    ck_assert(stays_quiet() && has_port(B, PORT_3));
}
END_TEST

START_TEST(a_second_desk_watches_until_the_first_leaves_or_is_replaced)
{
    begin();
    press(B, 1);
    ck_assert(is_closed(B));
    run(STEP_MS);
    ck_assert(is_paired(B, "pc-1") && stays_quiet() && has_port(A, PORT_1));
    pair(PORT_1, "b-input");
    ck_assert(stays_quiet() && is_closed(A) && has_port(B, PORT_1));
    press(B, 2);
    run(700);
    ck_assert(has_port(A, PORT_1));
}
END_TEST

START_TEST(a_race_has_one_winner_even_if_the_desks_do_not_hear_each_other)
{
    begin();
    are_desks_apart = true;
    press(A, 2);
    press(B, 2);
    run(STEP_MS);
    ck_assert(stays_quiet());
    ck_assert(is_closed(A) ? has_port(B, PORT_2) : has_port(A, PORT_2) && is_closed(B));
}
END_TEST

START_TEST(the_control_server_wins_a_tie)
{
    begin();
    press(A, 2);
    pair(A, "pc-3");
    pair(B, "pc-1");
    pair(PORT_1, "b-input");
    run(STEP_MS);
    ck_assert(is_paired(A, "pc-3") && is_closed(A) && has_port(B, PORT_1));
}
END_TEST

START_TEST(a_desk_keeps_its_computer_over_a_restart_but_not_over_a_power_cut)
{
    begin();
    pair(B, "pc-1");
    desks[A].is_off = true;
    run(4000);
    restart(A, 3);
    ck_assert(stays_quiet() && has_port(A, PORT_1));
    desks[A].is_off = true;
    run(5200);
    restart(A, 3);
    ck_assert(stays_quiet() && is_closed(A) && has_port(B, PORT_1));
    desks[B].is_off = true;
    run(STEP_MS);
    press(A, 1);
    run(STEP_MS);
    ck_assert(has_port(A, PORT_1));
}
END_TEST

START_TEST(without_its_screen_a_desk_sends_no_input_and_soon_releases_its_computer)
{
    begin();
    nodes[A].is_off = true;
    run(STEP_MS);
    ck_assert_int_eq(press(A, 2), YK_HOTKEY_NO_SCREEN);
    ck_assert(is_closed(A));
    run(4000);
    ck_assert_uint_eq(sent, 0);
    run(1200);
    ck_assert(is_paired(PORT_1, ""));
    nodes[A].is_off = false;
    run(700);
    ck_assert(has_port(A, PORT_1));
}
END_TEST

START_TEST(a_port_that_returns_with_an_old_pairing_gets_no_input_and_is_unpaired)
{
    begin();
    nodes[PORT_1].is_off = true;
    run(STEP_MS);
    press(A, 2);
    run(STEP_MS);
    ck_assert(stays_quiet());
    nodes[PORT_1].is_off = false;
    run(STEP_MS);
    ck_assert(is_paired(PORT_1, "a-input") && has_port(A, PORT_2));
    run(600);
    ck_assert(is_paired(PORT_1, ""));
}
END_TEST

START_TEST(a_cloned_computer_gets_no_input)
{
    struct yk_id port = cli_id("pc-1-input");

    begin();
    yk_peers_note_two(&desks[A].rig.observer.site.peers, &port, (const uint8_t[]){10, 0, 0, 1},
                      (const uint8_t[]){10, 0, 0, 2}, now);
    yk_desk_switch_update(&desks[A].state, now);
    ck_assert(is_closed(A));
}
END_TEST

START_TEST(a_source_without_list_and_screen_serves_any_port)
{
    begin();
    nodes[A].is_off = true;
    restart(A, 0);
    run(2500);
    ck_assert(is_closed(A) && stays_quiet());
    ck_assert_int_eq(desks[A].state.gate, YK_GATE_ANY);
    nodes[A].is_off = false;
    run(STEP_MS);
    ck_assert(has_port(A, PORT_1));
}
END_TEST

static void expect_settled(size_t port)
{
    const char *computer = computers[port - PORT_1].text;
    unsigned holders = 0;

    for (size_t desk = 0; desk < DESKS; desk++) {
        if (has_gate(desk, YK_GATE_OPEN, port)) {
            ck_assert(has_port(desk, port) && is_paired(desk, computer));
            holders++;
        }
    }
    ck_assert_uint_eq(holders, is_paired(A, computer) || is_paired(B, computer));
    ck_assert(holders == 1 || is_paired(port, ""));
}

START_TEST(random_hotkeys_on_a_lossy_network_settle)
{
    begin();
    for (unsigned round = 0; round < 50; round++) {
        loss_percent = 40;
        for (unsigned i = 0; i < 12; i++) {
            const uint64_t luck = yk_rng_next(&rng);

            press(luck % DESKS, (luck >> 8) % 4);
            run((luck >> 16) % 3 * STEP_MS);
        }
        loss_percent = 0;
        run(2000);
        ck_assert(stays_quiet());
        for (size_t port = PORT_1; port < NODES; port++) {
            expect_settled(port);
        }
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_hotkey_sends_three_intents_at_once_and_holds_input_until_the_screen_confirms,
        a_screen_that_never_confirms_gets_no_input_and_the_desk_can_go_back,
        rapid_hotkeys_count_from_the_last_choice,
        next_skips_an_offline_computer_but_its_number_selects_it,
        a_hotkey_that_cannot_work_changes_nothing,
        another_switch_stops_input_at_once_and_keeps_none_for_the_next_computer,
        a_refused_switch_or_a_fallback_stops_input_but_keeps_the_computer,
        an_unlisted_computer_gets_input_only_if_someone_else_pairs_its_port,
        a_second_desk_watches_until_the_first_leaves_or_is_replaced,
        a_race_has_one_winner_even_if_the_desks_do_not_hear_each_other,
        the_control_server_wins_a_tie,
        a_late_request_of_the_same_switch_decides_who_gets_the_port,
        a_desk_keeps_its_computer_over_a_restart_but_not_over_a_power_cut,
        without_its_screen_a_desk_sends_no_input_and_soon_releases_its_computer,
        a_port_that_returns_with_an_old_pairing_gets_no_input_and_is_unpaired,
        a_cloned_computer_gets_no_input,
        a_source_without_list_and_screen_serves_any_port,
        random_hotkeys_on_a_lossy_network_settle,
        NULL,
    };

    return suite_main("desk_switch", tests);
}
