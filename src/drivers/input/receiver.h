/* receiver.h - a port's claim on a desk's input, and which reports it accepts. No I/O. */
#pragma once

#include "drivers/input/message.h"

enum yk_input_stage {
    YK_STAGE_IDLE,    /* no claim */
    YK_STAGE_ASKING,  /* the desk has not answered the claim yet */
    YK_STAGE_WAITING, /* the desk sends its input elsewhere, or nowhere */
    YK_STAGE_RECEIVING,
    YK_STAGE_SILENT,  /* the desk's answers are missing or late */
    YK_STAGE_YIELDING /* the claim is withdrawn, but earlier input may be on its way */
};

/* Zeroed, with the first four members set, it is idle. The callbacks must not call it. */
struct yk_input_receiver {
    void *owner;
    void (*send)(void *owner, const struct yk_input_message *message);
    void (*present)(void *owner, const struct yk_input_state *state);
    void (*release)(void *owner); /* all keys and buttons */
    uint8_t leds;                 /* set by the owner, for the next heartbeat */
    enum yk_input_stage stage;
    yk_time sent;      /* the newest token */
    yk_time echoed;    /* the newest that has returned, or the first of this claim */
    unsigned reports;  /* since the last heartbeat */
    uint16_t received; /* reports on this connection, including discarded ones */
};

void yk_input_receiver_claim(struct yk_input_receiver *receiver, yk_time now);
/* The receiver becomes idle now, or when the desk has confirmed or fallen silent. */
void yk_input_receiver_yield(struct yk_input_receiver *receiver, yk_time now);
/* The connection has ended. */
void yk_input_receiver_reset(struct yk_input_receiver *receiver);
/* Call it every YK_INPUT_HEARTBEAT_MS unless it is idle, and when `leds` has changed. */
void yk_input_receiver_tick(struct yk_input_receiver *receiver, yk_time now);
/* False for a message that a desk must not send. */
YK_MUST_USE bool yk_input_receiver_receive(struct yk_input_receiver *receiver,
                                           const struct yk_input_message *message, yk_time now);
