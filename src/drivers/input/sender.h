/* sender.h - decides which port receives a desk's input, and what is sent to it. No I/O. */
#pragma once

#include "drivers/driver.h"
#include "drivers/input/loss.h"
#include "drivers/input/message.h"

#define YK_INPUT_PORTS_MAX 64
#define YK_INPUT_HOLD_MAX (3 * YK_SECOND)
#define YK_INPUT_FIRST_BUTTON 0x110 /* BTN_LEFT */

struct yk_input_port {
    struct yk_id id;
    void *connection; /* the owner's; NULL: this slot is free */
    bool is_claiming;
    yk_time heard_at, token;
    uint8_t leds;
    uint16_t sent, received; /* reports; both wrap */
};

/* Zeroed, with `send` set, it is ready, and its gate is closed. */
struct yk_input_sender {
    /* Must not call the sender. */
    void (*send)(void *connection, const struct yk_input_message *message);
    struct yk_input_port ports[YK_INPUT_PORTS_MAX];
    enum yk_input_gate gate;
    struct yk_id allowed;         /* by HOLD or OPEN */
    struct yk_input_port *holder; /* receives the input; NULL: none */
    /* Keys that were pressed for the current destination, and motion that is not sent yet. */
    struct yk_input_state state;
    yk_time hold_until; /* input is queued for `allowed` until then; 0: it is not */
    struct yk_input_queue queue;
    bool has_computer;  /* one is selected, even if the gate is closed */
    yk_time pressed_at; /* the last key or button for the current destination; 0: none */
    struct yk_input_loss loss;
};

/* Returns the slot for a new connection: that of the same ID, a free one, or the one that has been
 * silent longest. If it is in use, the caller removes it first. */
struct yk_input_port *yk_input_sender_slot(struct yk_input_sender *sender, const struct yk_id *id);
void yk_input_sender_remove(struct yk_input_sender *sender, struct yk_input_port *port);
/* False for a message that a port must not send. */
YK_MUST_USE bool yk_input_sender_receive(struct yk_input_sender *sender, struct yk_input_port *port,
                                         const struct yk_input_message *message, yk_time now);
void yk_input_sender_gate(struct yk_input_sender *sender, enum yk_input_gate gate, const char *port,
                          yk_time now);
/* Applies the time limits, as every function with `now` does. */
void yk_input_sender_tick(struct yk_input_sender *sender, yk_time now);

/* `code` is Linux's, of a key or a button. Ignores the release of a key that was not pressed for
 * the current destination. */
void yk_input_sender_key(struct yk_input_sender *sender, unsigned code, bool is_down, yk_time now);
void yk_input_sender_move(struct yk_input_sender *sender, const int16_t motion[YK_INPUT_AXES],
                          yk_time now);
