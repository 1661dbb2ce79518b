/* cec_follower.h - how a CEC playback device responds to other devices' messages. No I/O. */
#pragma once

#include <linux/cec.h>
#include <stdbool.h>
#include <stdint.h>

struct yk_cec_follower {
    uint16_t physical;
    uint8_t logical;
    bool is_active;    /* the TV shows our input, as far as is known */
    bool is_displaced; /* a message has said that it shows another one */
    bool is_on_tv;     /* that one is the TV's own source, address 0.0.0.0 */
};

/* Follows a received message. Returns true if it has filled `reply`. */
bool yk_cec_follow(struct yk_cec_follower *follower, const struct cec_msg *message,
                   struct cec_msg *reply);
/* True for messages that a TV sends when it is switched on or off. */
bool yk_cec_hints_at_power(const struct cec_msg *message);
