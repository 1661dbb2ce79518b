/* describer.h - makes the relay's only frame of its own: the `network` event, from which the
 * control server learns which networks hear each other (docs/spec/extensions.md#network). No I/O
 * and no clock. */
#pragma once

#include "relay/settings.h"

/* Zeroed, apart from `instance`. */
struct yk_describer {
    const char *instance; /* random, for each process */
    struct yk_id origin;
    unsigned origins; /* used so far */
    uint64_t seq;     /* the last one used */
    yk_time due;      /* 0: no event was needed yet */
};

struct yk_describer_input {
    const struct yk_relay_settings *settings;
    const struct yk_auth *auth;
    bool is_unheard; /* another network does not hear this one */
    yk_time now;
    int64_t wall_ns;
};

/* Writes the frame that is due, and returns its size; 0 when none is due. */
size_t yk_describer_next(struct yk_describer *describer, const struct yk_describer_input *input,
                         uint8_t out[YK_FRAME_MAX]);
