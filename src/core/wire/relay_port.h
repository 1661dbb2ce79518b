/* relay_port.h - the UDP source ports and DSCP of relayed frames (docs/spec/extensions.md#relays).
 * A relay cannot change a signed frame, so it sends the frames of each other network from a port of
 * its own. */
#pragma once

#include "core/wire/types.h"

#define YK_RELAY_PORT_FIRST 20480 /* below the ephemeral ports of all common systems */
#define YK_RELAY_PORTS 4096
/* DSCP 7 marks a relay's datagrams. It is reserved for local use, and its class is best effort. */
#define YK_RELAY_TOS (7 << 2)
/* A relay drops older frames from other networks. When it is new, it has no sequence numbers to
 * compare a replayed frame with, only the frame's age. */
#define YK_RELAY_AGE_MAX (300 * YK_SECOND)

/* Records what the headers of a datagram to `control_port` have in common with a relay's. */
static inline void yk_relay_read_headers(struct yk_address *from, uint16_t control_port,
                                         uint8_t tos)
{
    from->network = 0;
    from->has_relay_port = from->port >= YK_RELAY_PORT_FIRST &&
                           from->port < YK_RELAY_PORT_FIRST + YK_RELAY_PORTS &&
                           from->port != control_port;
    from->has_relay_mark = tos >> 2 == YK_RELAY_TOS >> 2; /* the low bits are ECN */
}

/* The port for the network with this name. If it is in use or is the control port, the relay tries
 * the next `attempt`, counted from 0. */
static inline uint16_t yk_relay_port(struct yk_slice name, unsigned attempt)
{
    uint32_t hash = 0;

    for (size_t i = 0; i < name.size; i++) {
        hash = hash * 131 + name.data[i];
    }
    return (uint16_t)(YK_RELAY_PORT_FIRST + (hash + attempt) % YK_RELAY_PORTS);
}
