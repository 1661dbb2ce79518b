#include "drivers/input/message.h"

#include <string.h>

enum { AT_TYPE = 0, AT_TOKEN = 1, AT_BITS = 9, AT_KEYS = 10, AT_RECEIVED = 10, AT_MOTION = 42 };
_Static_assert(AT_MOTION + 2 * YK_INPUT_AXES == YK_INPUT_MESSAGE_SIZE, "motion comes last");

static void write_number(uint8_t *out, size_t size, uint64_t value)
{
    for (; size > 0; value >>= 8) {
        out[--size] = (uint8_t)value;
    }
}

static uint64_t read_number(const uint8_t *bytes, size_t size)
{
    uint64_t value = 0;

    for (size_t i = 0; i < size; i++) {
        value = value << 8 | bytes[i];
    }
    return value;
}

void yk_input_message_write(uint8_t out[YK_INPUT_MESSAGE_SIZE],
                            const struct yk_input_message *message)
{
    out[AT_TYPE] = (uint8_t)message->type;
    write_number(out + AT_TOKEN, 8, message->token);
    out[AT_BITS] = message->state.buttons;
    memcpy(out + AT_KEYS, message->state.keys, sizeof message->state.keys);
    for (size_t axis = 0; axis < YK_INPUT_AXES; axis++) {
        write_number(out + AT_MOTION + 2 * axis, 2, (uint16_t)message->state.motion[axis]);
    }
    if (message->type == YK_INPUT_CLAIM) {
        out[AT_BITS] = message->leds;
        write_number(out + AT_RECEIVED, 2, message->received);
    }
}

bool yk_input_message_parse(struct yk_input_message *message,
                            const uint8_t bytes[YK_INPUT_MESSAGE_SIZE])
{
    static const uint8_t zeros[YK_INPUT_MESSAGE_SIZE - AT_KEYS];

    *message = (struct yk_input_message){.type = bytes[AT_TYPE],
                                         .token = read_number(bytes + AT_TOKEN, 8)};
    switch (message->type) {
    case YK_INPUT_CLAIM:
        message->leds = bytes[AT_BITS];
        message->received = (uint16_t)read_number(bytes + AT_RECEIVED, 2);
        return message->leds >> YK_INPUT_LEDS == 0 &&
               memcmp(bytes + AT_RECEIVED + 2, zeros, sizeof zeros - 2) == 0;
    case YK_INPUT_YIELD:
    case YK_INPUT_WAIT:
        return bytes[AT_BITS] == 0 && memcmp(bytes + AT_KEYS, zeros, sizeof zeros) == 0;
    case YK_INPUT_REPORT:
        message->state.buttons = bytes[AT_BITS];
        memcpy(message->state.keys, bytes + AT_KEYS, sizeof message->state.keys);
        for (size_t axis = 0; axis < YK_INPUT_AXES; axis++) {
            message->state.motion[axis] = (int16_t)read_number(bytes + AT_MOTION + 2 * axis, 2);
        }
        return !yk_input_has_key(&message->state, 0);
    }
    return false;
}
