/* interface.h - finds and checks the network interface that media use. */
#pragma once

#include <net/if.h>
#include <netinet/in.h>
#include <stdbool.h>

#include "base/refusal.h"

struct yk_igmp_interface {
    char name[IF_NAMESIZE];
    unsigned index; /* changes when the interface is created again under the same name */
    struct in_addr address;
    bool is_provisional; /* the address is link-local, and is used only until there is another */
};

/* Finds the interface `wanted`: a name, an IPv4 address of this host, or "" for the one on the
 * route to `group`. Uses its first IPv4 address. False and `why` when it is missing, down or
 * without address. */
bool yk_igmp_interface_find(struct yk_igmp_interface *found, const char *wanted,
                            struct in_addr group, struct yk_refusal *why);
/* True when the interface is unchanged; false and `why` when it was replaced, is down, has
 * lost its address or has a better one. */
bool yk_igmp_interface_holds(const struct yk_igmp_interface *interface, struct yk_refusal *why);
