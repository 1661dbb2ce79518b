/* outlets.h - sends relayed frames to the control group, from one source port for each network
 * (docs/spec/extensions.md#relays). */
#pragma once

#include "net/socket.h"

#define YK_OUTLETS_MAX 128 /* a further network takes the place of the one unused for longest */

struct yk_outlet {
    struct yk_id network;
    int fd; /* -1: closed */
    int ifindex;
    struct in_addr interface_address;
    struct sockaddr_in source;
    uint64_t used_at; /* in sends */
};

/* Zeroed before use. */
struct yk_outlets {
    struct yk_outlet all[YK_OUTLETS_MAX];
    size_t count;
    uint64_t sends;
};

/* Sends on the interface where `group` is joined, with TTL 1. Returns 0 or an errno. */
int yk_outlets_send(struct yk_outlets *outlets, const struct yk_socket *group,
                    const struct yk_id *network, struct yk_slice frame);
/* True for the source of a datagram that this relay has sent. */
bool yk_outlets_include(const struct yk_outlets *outlets, struct yk_address from);
void yk_outlets_close(struct yk_outlets *outlets);
