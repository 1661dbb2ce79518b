/* Tests a sender and two receivers on simulated connections, which delay messages as TCP does. */
#include <linux/input-event-codes.h>

#include "drivers/input/receiver.h"
#include "drivers/input/sender.h"
#include "lib/suite.h"

#define PCS 2
#define WIRE_MAX 2048
#define STEP (YK_INPUT_HEARTBEAT_MS * YK_MS)
/* Check's own assertions cost a system call even when they hold. */
#define EXPECT(holds) ((holds) ? (void)0 : ck_abort_msg("seed %u: %s", seed, #holds))

struct wire {
    uint8_t messages[WIRE_MAX][YK_INPUT_MESSAGE_SIZE];
    yk_time sent_at[WIRE_MAX];
    size_t written, read;
};

static struct pc {
    struct yk_input_port *port;
    struct yk_input_receiver receiver;
    struct wire up, down;
    bool is_cut;
    struct yk_input_state state;
    char text[4096];               /* the codes of its key presses */
    bool was_typed[YK_INPUT_KEYS]; /* while the gate named it */
    long x, clicked_at;
} pcs[PCS], *selected;
static struct pc *const one = &pcs[0], *const two = &pcs[1];
static struct yk_input_sender sender;
static const struct yk_input_state released;
static yk_time now;
static unsigned seed;

static void put(struct wire *wire, const struct yk_input_message *message)
{
    EXPECT(wire->written - wire->read < WIRE_MAX);
    wire->sent_at[wire->written % WIRE_MAX] = now;
    yk_input_message_write(wire->messages[wire->written++ % WIRE_MAX], message);
}

static void send_down(void *owner, const struct yk_input_message *message)
{
    struct pc *pc = owner;

    EXPECT(message->type == YK_INPUT_WAIT || sender.gate == YK_GATE_ANY ||
           (sender.gate == YK_GATE_OPEN && pc == selected));
    put(&pc->down, message);
}

static void send_up(void *owner, const struct yk_input_message *message)
{
    put(&((struct pc *)owner)->up, message);
}

static void present(void *owner, const struct yk_input_state *state)
{
    struct pc *pc = owner;

    EXPECT(now - pc->down.sent_at[(pc->down.read - 1) % WIRE_MAX] <= YK_INPUT_AGE_MAX);
    for (unsigned code = 0; code < YK_INPUT_KEYS; code++) {
        if (yk_input_has_key(state, code) && !yk_input_has_key(&pc->state, code)) {
            EXPECT(pc->was_typed[code] || sender.gate == YK_GATE_ANY);
            yk_append(pc->text, sizeof pc->text, "", "%c", code);
        }
    }
    if (state->buttons > pc->state.buttons) {
        EXPECT(!yk_input_has_motion(state));
        pc->clicked_at = pc->x;
    }
    pc->x += state->motion[YK_INPUT_X];
    pc->state = *state;
}

static void release(void *owner)
{
    ((struct pc *)owner)->state = released;
}

static bool deliver(struct pc *pc, struct wire *wire)
{
    struct yk_input_message message;

    if (pc->is_cut || wire->read == wire->written) {
        return false;
    }
    EXPECT(yk_input_message_parse(&message, wire->messages[wire->read++ % WIRE_MAX]));
    EXPECT(wire == &pc->up ? yk_input_sender_receive(&sender, pc->port, &message, now)
                           : yk_input_receiver_receive(&pc->receiver, &message, now));
    return true;
}

static void settle(void)
{
    while (deliver(one, &one->up) || deliver(two, &two->up) || deliver(one, &one->down) ||
           deliver(two, &two->down)) {}
}

static void tick(void)
{
    now += STEP;
    yk_input_receiver_tick(&one->receiver, now);
    yk_input_receiver_tick(&two->receiver, now);
}

static void pass(yk_time duration)
{
    for (yk_time end = now + duration; now < end; settle()) {
        tick();
    }
}

static void reconnect(struct pc *pc)
{
    struct yk_id id;

    yk_id_parse(&id, yk_slice_of(pc == one ? "one" : "two"));
    pc->port = yk_input_sender_slot(&sender, &id);
    yk_input_sender_remove(&sender, pc->port);
    *pc->port = (struct yk_input_port){.id = id, .connection = pc, .heard_at = now};
    yk_input_receiver_reset(&pc->receiver);
    pc->up.read = pc->up.written;
    pc->down.read = pc->down.written;
}

static void claim(struct pc *pc)
{
    if (pc->receiver.stage == YK_STAGE_IDLE) {
        yk_input_receiver_claim(&pc->receiver, now);
    }
}

static void gate(enum yk_input_gate state, struct pc *pc)
{
    selected = pc;
    yk_input_sender_gate(&sender, state, pc != NULL ? pc->port->id.text : NULL, now);
}

static void give_to(struct pc *pc)
{
    gate(YK_GATE_OPEN, pc);
    claim(pc);
    settle();
}

static void key(unsigned code, bool is_down)
{
    if (is_down && selected != NULL && code < YK_INPUT_KEYS) {
        selected->was_typed[code] = true;
    }
    yk_input_sender_key(&sender, code, is_down, now);
}

static void type(const char *text)
{
    for (; *text != 0; text++) {
        key((uint8_t)*text, true);
        key((uint8_t)*text, false);
    }
}

static void move(void)
{
    yk_input_sender_move(&sender, (int16_t[YK_INPUT_AXES]){1}, now);
}

static void start(void)
{
    now = YK_HOUR;
    sender = (struct yk_input_sender){.send = send_down};
    for (struct pc *pc = pcs; pc < pcs + PCS; pc++) {
        *pc = (struct pc){
            .receiver = {.owner = pc, .send = send_up, .present = present, .release = release}};
        reconnect(pc);
    }
    give_to(one);
}

static void expect_texts(const char *first, const char *second)
{
    settle();
    ck_assert_str_eq(one->text, first);
    ck_assert_str_eq(two->text, second);
    EXPECT(yk_input_same_keys(&one->state, &released) &&
           yk_input_same_keys(&two->state, &released));
}

START_TEST(text_around_a_switch_arrives_whole_and_a_held_key_stays_behind)
{
    start();
    type("hello");
    key('!', true);
    gate(YK_GATE_HOLD, two);
    yk_input_receiver_yield(&one->receiver, now); /* the unpair overtakes the text */
    type("good");
    gate(YK_GATE_OPEN, two);
    type("bye");
    expect_texts("hello!", "");
    ck_assert_int_eq(one->receiver.stage, YK_STAGE_IDLE);
    claim(two);
    expect_texts("hello!", "goodbye");
}
END_TEST

START_TEST(kept_text_is_discarded_when_its_computer_does_not_get_it)
{
    start();
    gate(YK_GATE_HOLD, two);
    type("secret");
    give_to(one);
    gate(YK_GATE_HOLD, two);
    type("busy");
    gate(YK_GATE_CLOSED, NULL);
    give_to(two);
    expect_texts("", "");
    gate(YK_GATE_HOLD, one);
    type("late");
    pass(YK_INPUT_HOLD_MAX + STEP);
    gate(YK_GATE_HOLD, one);
    type("later");
    give_to(one);
    expect_texts("", "");
    ck_assert(yk_input_loss_is_recent(sender.loss, now));
}
END_TEST

START_TEST(an_overflow_delivers_no_fragment)
{
    start();
    gate(YK_GATE_HOLD, two);
    for (int i = 0; i < YK_INPUT_QUEUE_MAX; i++) {
        type("x");
    }
    give_to(two);
    type("ok");
    expect_texts("", "ok");
    ck_assert_uint_eq(sender.loss.at, now);
}
END_TEST

START_TEST(a_cut_releases_keys_and_discards_what_was_typed)
{
    start();
    key('a', true);
    pass(5 * YK_SECOND);
    ck_assert(yk_input_has_key(&one->state, 'a'));
    one->is_cut = true;
    type("lost");
    pass(YK_INPUT_AGE_MAX + STEP);
    expect_texts("a", "");
    ck_assert_int_eq(one->receiver.stage, YK_STAGE_SILENT);
    one->is_cut = false;
    settle();
    type("gain");
    expect_texts("again", "");
}
END_TEST

/* Returns whether a loss was noted since the last call. */
static bool pop_loss(void)
{
    const bool has_loss = sender.loss.text != NULL;

    sender.loss.text = NULL;
    return has_loss;
}

START_TEST(each_key_that_misses_the_selected_computer_is_noted)
{
    start();
    type("arrives");
    key(0x1d0, true); /* Fn */
    pass(5 * YK_SECOND);
    ck_assert(!pop_loss());
    key(0x249, true); /* the emoji key */
    ck_assert(pop_loss());
    one->is_cut = true;
    now += STEP;
    type("cut");
    pass(YK_INPUT_AGE_MAX + STEP);
    yk_input_sender_tick(&sender, now);
    ck_assert(pop_loss());
    gate(YK_GATE_HOLD, two);
    type("held");
    ck_assert(!pop_loss());
    gate(YK_GATE_CLOSED, two);
    ck_assert(pop_loss());
    type("busy");
    ck_assert(pop_loss());
    gate(YK_GATE_CLOSED, NULL);
    type("idle");
    ck_assert(!pop_loss());
}
END_TEST

START_TEST(a_report_for_an_earlier_pairing_is_ignored)
{
    start();
    claim(two);
    settle();
    gate(YK_GATE_OPEN, two);
    type("old");
    yk_input_receiver_yield(&two->receiver, now);
    claim(two);
    expect_texts("", "");
}
END_TEST

START_TEST(a_plain_source_serves_one_port_until_it_falls_silent)
{
    start();
    gate(YK_GATE_ANY, NULL);
    claim(two);
    settle();
    type("a");
    settle();
    one->is_cut = true;
    pass(YK_INPUT_AGE_MAX + STEP);
    one->is_cut = false;
    settle();
    type("b");
    expect_texts("a", "b");
}
END_TEST

START_TEST(the_window_holds_while_the_counts_of_reports_wrap)
{
    start();
    one->port->sent = one->port->received = one->receiver.received = UINT16_MAX - 5;
    for (int i = 0; i < 200; i++) {
        move();
    }
    ck_assert_uint_le(one->down.written - one->down.read, 64);
    type("abc");
    pass(STEP);
    expect_texts("abc", "");
    ck_assert_int_eq(one->x, 200);
    ck_assert_uint_lt(one->port->sent, 200);
}
END_TEST

START_TEST(a_mouse_at_8000_reports_a_second_builds_no_backlog)
{
    start();
    for (int i = 1; i <= 80000; i++) {
        now += YK_SECOND / 8000;
        move();
        key(BTN_LEFT, i == 54321);
        if (i % 16 == 0) { /* the computer reads 500 a second */
            deliver(one, &one->down);
            deliver(one, &one->up);
        }
        if (i % 1600 == 0) {
            yk_input_receiver_tick(&one->receiver, now);
        }
        EXPECT(one->down.written - one->down.read <= 64);
    }
    pass(STEP);
    ck_assert_int_eq(one->x, 80000);
    ck_assert_int_eq(one->clicked_at, 54321);
    gate(YK_GATE_HOLD, two);
    for (int i = 1; i <= 16000; i++) {
        move();
        key(BTN_LEFT, i == 777);
    }
    ck_assert_uint_le(sender.queue.count, 6);
    give_to(two);
    ck_assert_int_eq(two->x, 16000);
    ck_assert_int_eq(two->clicked_at, 777);
}
END_TEST

static void random_step(unsigned *random, unsigned *code)
{
    struct pc *pc = &pcs[rand_r(random) % PCS];
    int roll = rand_r(random) % 100;

    if (roll < 15) {
        key(++*code, true); /* each code once, so that it identifies its press */
    } else if (roll < 25) {
        key(*code - (unsigned)rand_r(random) % 4, false);
    } else if (roll < 30) {
        move();
    } else if (roll < 36) {
        gate(roll < 32 ? YK_GATE_HOLD : YK_GATE_OPEN, pc);
    } else if (roll < 37) {
        gate(YK_GATE_CLOSED, NULL);
    } else if (roll < 43) {
        claim(pc);
    } else if (roll < 45) {
        yk_input_receiver_yield(&pc->receiver, now);
    } else if (roll < 46) {
        reconnect(pc);
    } else if (roll < 50) {
        pc->is_cut = roll == 46;
    } else if (roll < 58) {
        tick();
    } else if (roll < 65) {
        settle();
    } else {
        deliver(pc, roll < 77 ? &pc->up : &pc->down);
    }
}

START_TEST(no_history_misdirects_a_key_or_leaves_one_down)
{
    size_t delivered = 0;

    for (seed = 1; seed <= 500; seed++) {
        unsigned random = seed, code = 0;

        start();
        while (code < 100) {
            random_step(&random, &code);
        }
        while (code > 0) {
            key(code--, false);
        }
        pass(YK_INPUT_HOLD_MAX + STEP);
        for (struct pc *pc = pcs; pc < pcs + PCS; pc++) {
            EXPECT(yk_input_same_keys(&pc->state, &released));
            delivered += strlen(pc->text);
            memset(pc->text, 0, sizeof pc->text);
            pc->is_cut = false;
        }
        give_to(two);
        type("whole");
        expect_texts("", "whole");
    }
    ck_assert_uint_gt(delivered, 5000);
}
END_TEST

START_TEST(malformed_messages_are_refused)
{
    static const uint8_t invalid[][YK_INPUT_MESSAGE_SIZE] = {{0},
                                                             {5},
                                                             {YK_INPUT_CLAIM, [9] = 32},
                                                             {YK_INPUT_CLAIM, [49] = 1},
                                                             {YK_INPUT_WAIT, [9] = 1},
                                                             {YK_INPUT_REPORT, [10] = 1}};
    static const uint8_t report[YK_INPUT_MESSAGE_SIZE] = {3,         1,          [9] = 2,
                                                          [13] = 64, [44] = 255, 254};
    struct yk_input_message message;

    start();
    for (size_t i = 0; i < sizeof invalid / sizeof *invalid; i++) {
        ck_assert(!yk_input_message_parse(&message, invalid[i]));
    }
    ck_assert(yk_input_message_parse(&message, report));
    ck_assert(message.token == UINT64_C(1) << 56 && message.state.buttons == 2);
    ck_assert(yk_input_has_key(&message.state, KEY_A) && message.state.motion[YK_INPUT_Y] == -2);
    ck_assert(!yk_input_receiver_receive(&one->receiver, &message, now)); /* not its token */
    ck_assert(!yk_input_sender_receive(&sender, one->port, &message, now));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        text_around_a_switch_arrives_whole_and_a_held_key_stays_behind,
        kept_text_is_discarded_when_its_computer_does_not_get_it,
        an_overflow_delivers_no_fragment,
        a_cut_releases_keys_and_discards_what_was_typed,
        each_key_that_misses_the_selected_computer_is_noted,
        a_report_for_an_earlier_pairing_is_ignored,
        a_plain_source_serves_one_port_until_it_falls_silent,
        the_window_holds_while_the_counts_of_reports_wrap,
        a_mouse_at_8000_reports_a_second_builds_no_backlog,
        no_history_misdirects_a_key_or_leaves_one_down,
        malformed_messages_are_refused,
        NULL,
    };

    return suite_main("input flow", tests);
}
