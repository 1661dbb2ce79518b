/* relay_port.h - the UDP source ports that mark relayed frames (docs/protocol.md#relays). A relay
 * cannot change a signed frame, so it sends the frames of each other network from a port of its own. */
#pragma once

#include "core/wire/types.h"

#define YK_RELAY_PORT_FIRST 20480 /* below the ephemeral ports of all common systems */
#define YK_RELAY_PORTS 4096
/* A relay drops older frames from other networks. When it is new, it has no sequence numbers to
 * compare a replayed frame with, only the frame's age. */
#define YK_RELAY_AGE_MAX (300 * YK_SECOND)

/* The network that a datagram to `control_port` comes from; see struct yk_address. */
static inline uint16_t yk_relay_network(uint16_t source_port, uint16_t control_port)
{
    bool is_relayed = source_port >= YK_RELAY_PORT_FIRST &&
                      source_port < YK_RELAY_PORT_FIRST + YK_RELAY_PORTS &&
                      source_port != control_port;

    return is_relayed ? source_port : 0;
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
