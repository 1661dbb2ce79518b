/* relays.h - decides whether a datagram comes from a relay, and so from another network
 * (docs/spec/extensions.md#relays). Any sender may use a relay's port, so further evidence is
 * required. */
#pragma once

#include "core/site/receiver.h"

#define YK_RELAYS_MAX 128 /* a further one replaces the one that was silent for longest */

/* The addresses and ports that have proved to be a relay's. Zeroed: none. */
struct yk_relays {
    struct yk_relay_sender {
        uint8_t ip[4];
        uint16_t network;
    } list[YK_RELAYS_MAX]; /* the most recently heard first */
    size_t count;
};

/* Examines a correctly signed frame for evidence. A `from` whose network is set already counts as
 * such: another listener of this host has located it. True when the sender becomes known. */
bool yk_relays_note(struct yk_relays *relays, const struct yk_frame *frame, enum yk_drop drop,
                    struct yk_address from);
/* Returns `from`, with its network set if it is a relay's. */
struct yk_address yk_relays_locate(const struct yk_relays *relays, struct yk_address from);
