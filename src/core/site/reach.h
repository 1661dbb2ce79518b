/* reach.h - where a source's stream can be received (docs/spec/extensions.md#relays). Networks are
 * the numbers of struct yk_address. They differ between observers, but their equality does not. */
#pragma once

#include "core/wire/stream_address.h"

#define YK_OWN_NETWORK 0

/* Where a node is. Zeroed: in the observer's network, and it reaches all others. */
struct yk_place {
    uint16_t network;
    bool is_confined; /* it sends multicast that no router forwards */
};

/* True for a multicast stream or channel without a TTL above 1. `address` is that of `media`. */
bool yk_media_is_confined(const struct yk_stream_address *address, struct yk_slice media);
bool yk_reaches(struct yk_place source, uint16_t network);
