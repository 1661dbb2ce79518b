/* message.h - the messages between a desk and a port, inside the encrypted link
 * (docs/spec/input-link.md#messages). */
#pragma once

#include "core/wire/types.h"
#include "drivers/input/state.h"

#define YK_INPUT_MESSAGE_SIZE 50
#define YK_INPUT_HEARTBEAT_MS 200
#define YK_INPUT_AGE_MAX YK_SECOND /* of a claim, a token or a key press */
#define YK_INPUT_REPORTS_PER_CLAIM 16

enum yk_input_message_type {
    YK_INPUT_CLAIM = 1, /* from a port: it wants the input; repeated as its heartbeat */
    YK_INPUT_YIELD,     /* from a port: it no longer does */
    YK_INPUT_REPORT,    /* from a desk: the port has the input, in this state */
    YK_INPUT_WAIT       /* from a desk: the port does not have it */
};

struct yk_input_message {
    enum yk_input_message_type type;
    yk_time token;               /* the port's clock; a desk echoes the newest */
    uint8_t leds;                /* of a claim */
    uint16_t received;           /* of a claim: reports on this connection; wraps */
    struct yk_input_state state; /* of a report */
};

void yk_input_message_write(uint8_t out[YK_INPUT_MESSAGE_SIZE],
                            const struct yk_input_message *message);
/* Refuses unknown types, reserved bits, and data in a field that the type does not use. */
YK_MUST_USE bool yk_input_message_parse(struct yk_input_message *message,
                                        const uint8_t bytes[YK_INPUT_MESSAGE_SIZE]);
