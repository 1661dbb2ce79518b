/* signage_protocol.h - the frames of Samsung MDC, LG's Set ID protocol and Sony's Simple IP
 * Control. No I/O. Another maker is three functions and a row. */
#pragma once

#include "core/wire/types.h"

#define YK_SIGNAGE_QUERY (-1) /* a command's value that only reads */
#define YK_SIGNAGE_COMMAND_MAX 32
#define YK_SIGNAGE_HDMI_INPUTS 4

enum yk_signage_topic { YK_SIGNAGE_POWER, YK_SIGNAGE_INPUT, YK_SIGNAGE_OTHER };

/* A command, or its answer. */
struct yk_signage_message {
    enum yk_signage_topic topic;
    int id;
    int value; /* 0 for off, 1 for on, or an input's code */
    bool is_refusal;
};

enum yk_signage_frame { YK_SIGNAGE_INVALID, YK_SIGNAGE_PARTIAL, YK_SIGNAGE_COMPLETE };

struct yk_signage_protocol {
    const char *type; /* in the configuration */
    const char *title;
    uint16_t port;
    int first_id, last_id; /* the first is the default; both 0: it has no IDs */
    uint8_t hdmi[YK_SIGNAGE_HDMI_INPUTS];
    bool
        hides_own_source; /* it refuses to name its input while it shows its home screen or an app */
    /* Returns the size. */
    size_t (*write)(uint8_t out[YK_SIGNAGE_COMMAND_MAX], const struct yk_signage_message *command);
    /* Is called with one more byte each time, for as long as the frame is partial. */
    enum yk_signage_frame (*read)(struct yk_signage_message *answer, struct yk_slice bytes);
    /* An input may have a second code for its PC mode. Returns the first for both. */
    int (*plain_input)(int code);
};

/* NULL if no protocol has this `type`. */
const struct yk_signage_protocol *yk_signage_protocol_of(const char *type);
