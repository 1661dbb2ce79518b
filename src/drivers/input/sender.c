#include "drivers/input/sender.h"

#include <assert.h>

/* Motion waits while this many reports are unconfirmed. */
#define WINDOW (2 * YK_INPUT_REPORTS_PER_CLAIM)

#define FN_KEY 0x1d0 /* KEY_FN, which only changes the codes of other keys */
#define NOT_CONNECTED \
    "input was discarded while the desk was not connected to the selected computer; type it again"
#define NOT_CARRIED "a key or button was discarded: its code is not carried; use another one"

static bool has_destination(const struct yk_input_sender *sender)
{
    return sender->holder != NULL || sender->hold_until != 0;
}

static bool may_receive(const struct yk_input_sender *sender, const struct yk_input_port *port,
                        yk_time now)
{
    return port->is_claiming && now <= port->heard_at + YK_INPUT_AGE_MAX &&
           (sender->gate == YK_GATE_ANY ||
            (sender->gate == YK_GATE_OPEN && yk_id_equal(&port->id, &sender->allowed)));
}

static void send_wait(const struct yk_input_sender *sender, const struct yk_input_port *port)
{
    sender->send(port->connection,
                 &(struct yk_input_message){.type = YK_INPUT_WAIT, .token = port->token});
}

static void send_report(struct yk_input_sender *sender, const struct yk_input_state *state)
{
    const struct yk_input_message report = {
        .type = YK_INPUT_REPORT, .token = sender->holder->token, .state = *state};

    sender->holder->sent++;
    sender->send(sender->holder->connection, &report);
}

static void forget_destination(struct yk_input_sender *sender)
{
    sender->holder = NULL;
    sender->hold_until = sender->pressed_at = 0;
    sender->state = (struct yk_input_state){0};
    yk_input_queue_clear(&sender->queue);
}

static void give_up_hold(struct yk_input_sender *sender, yk_time now)
{
    if (sender->queue.count > 0 && sender->pressed_at != 0) {
        sender->loss = (struct yk_input_loss){now, NOT_CONNECTED};
    }
    forget_destination(sender);
}

/* Sends, queues or discards the current state. */
static void emit(struct yk_input_sender *sender, yk_time now)
{
    if (sender->holder != NULL) {
        send_report(sender, &sender->state);
    } else if (sender->hold_until == 0 || !yk_input_queue_push(&sender->queue, &sender->state)) {
        give_up_hold(sender, now);
    }
    memset(sender->state.motion, 0, sizeof sender->state.motion);
}

static void grant(struct yk_input_sender *sender, struct yk_input_port *port, yk_time now)
{
    assert(sender->queue.count == 0 || yk_id_equal(&port->id, &sender->allowed));
    sender->holder = port;
    sender->hold_until = 0;
    for (; sender->queue.count > 0; yk_input_queue_pop(&sender->queue)) {
        send_report(sender, yk_input_queue_peek(&sender->queue));
    }
    emit(sender, now);
}

void yk_input_sender_tick(struct yk_input_sender *sender, yk_time now)
{
    if (sender->holder != NULL && !may_receive(sender, sender->holder, now)) {
        if (now > sender->holder->heard_at + YK_INPUT_AGE_MAX &&
            sender->pressed_at > sender->holder->heard_at) {
            sender->loss = (struct yk_input_loss){now, NOT_CONNECTED};
        }
        send_wait(sender, sender->holder);
        forget_destination(sender);
    }
    if (sender->hold_until != 0 && now > sender->hold_until) {
        give_up_hold(sender, now);
    }
    for (size_t i = 0; sender->holder == NULL && i < YK_INPUT_PORTS_MAX; i++) {
        if (may_receive(sender, &sender->ports[i], now)) {
            grant(sender, &sender->ports[i], now);
        }
    }
}

void yk_input_sender_gate(struct yk_input_sender *sender, enum yk_input_gate gate, const char *port,
                          yk_time now)
{
    struct yk_id allowed = {0};
    bool is_same_port, starts_hold;

    if (gate == YK_GATE_HOLD || gate == YK_GATE_OPEN) {
        (void)yk_id_parse(&allowed, yk_slice_of(port)); /* an invalid ID matches no port */
    }
    is_same_port = allowed.size > 0 && yk_id_equal(&allowed, &sender->allowed);
    starts_hold = gate == YK_GATE_HOLD && !(is_same_port && sender->gate == YK_GATE_HOLD);
    if (sender->holder == NULL && !is_same_port) {
        give_up_hold(sender, now);
    }
    sender->has_computer = gate != YK_GATE_ANY && port != NULL && port[0] != '\0';
    sender->gate = gate;
    sender->allowed = allowed;
    yk_input_sender_tick(sender, now);
    if (starts_hold && sender->hold_until == 0) {
        sender->hold_until = now + YK_INPUT_HOLD_MAX;
    }
}

struct yk_input_port *yk_input_sender_slot(struct yk_input_sender *sender, const struct yk_id *id)
{
    struct yk_input_port *quietest = NULL;

    for (size_t i = 0; i < YK_INPUT_PORTS_MAX; i++) {
        struct yk_input_port *port = &sender->ports[i];

        if (yk_id_equal(&port->id, id)) {
            return port;
        }
        if (port != sender->holder && (quietest == NULL || port->heard_at < quietest->heard_at)) {
            quietest = port;
        }
    }
    return quietest;
}

void yk_input_sender_remove(struct yk_input_sender *sender, struct yk_input_port *port)
{
    if (sender->holder == port) {
        forget_destination(sender);
    }
    *port = (struct yk_input_port){0};
}

bool yk_input_sender_receive(struct yk_input_sender *sender, struct yk_input_port *port,
                             const struct yk_input_message *message, yk_time now)
{
    bool was_holder;

    if (message->type != YK_INPUT_CLAIM && message->type != YK_INPUT_YIELD) {
        return false;
    }
    yk_input_sender_tick(sender, now); /* a late claim does not continue the previous one */
    was_holder = sender->holder == port;
    port->is_claiming = message->type == YK_INPUT_CLAIM;
    port->heard_at = now;
    port->token = message->token;
    port->leds = message->leds;
    port->received = message->received;
    yk_input_sender_tick(sender, now); /* answers a port that gains or loses the input */
    if (was_holder && sender->holder == port) {
        emit(sender, now);
    } else if (!was_holder && sender->holder != port) {
        send_wait(sender, port);
    }
    return true;
}

void yk_input_sender_key(struct yk_input_sender *sender, unsigned code, bool is_down, yk_time now)
{
    bool is_key = code > 0 && code < YK_INPUT_KEYS;
    bool is_button =
        code >= YK_INPUT_FIRST_BUTTON && code < YK_INPUT_FIRST_BUTTON + YK_INPUT_BUTTONS;
    uint8_t *bits = is_key ? &sender->state.keys[code / 8] : &sender->state.buttons;
    uint8_t bit = (uint8_t)(1U << code % 8);

    yk_input_sender_tick(sender, now);
    if (is_down && code != FN_KEY) {
        if (!has_destination(sender) && sender->has_computer) {
            sender->loss = (struct yk_input_loss){now, NOT_CONNECTED};
        } else if (has_destination(sender) && !is_key && !is_button) {
            sender->loss = (struct yk_input_loss){now, NOT_CARRIED};
        }
    }
    if (!(is_key || is_button) || !has_destination(sender) || ((*bits & bit) != 0) == is_down) {
        return;
    }
    sender->pressed_at = is_down ? now : sender->pressed_at;
    if (yk_input_has_motion(&sender->state)) { /* a click must not overtake it */
        emit(sender, now);
    }
    *bits ^= bit;
    emit(sender, now);
}

void yk_input_sender_move(struct yk_input_sender *sender, const int16_t motion[YK_INPUT_AXES],
                          yk_time now)
{
    yk_input_sender_tick(sender, now);
    for (enum yk_input_axis axis = 0; axis < YK_INPUT_AXES; axis++) {
        yk_input_move(&sender->state, axis, motion[axis]);
    }
    if (sender->holder == NULL ||
        (uint16_t)(sender->holder->sent - sender->holder->received) < WINDOW) {
        emit(sender, now);
    }
}
