/* interface.h - the present state of this host's network interfaces. */
#pragma once

#include <net/if.h>
#include <netinet/in.h>

#include "base/refusal.h"

#define YK_INTERFACE_ANY "0.0.0.0" /* let the kernel choose, by its route to the group */

/* The last time that the route to a group led a program to another interface. */
struct yk_interface_move {
    uint64_t at; /* of yk_now; 0: never */
    char from[IF_NAMESIZE], to[IF_NAMESIZE];
    struct in_addr address; /* of `to` */
};

struct yk_interface_addresses {
    size_t count;
    struct in_addr list[16];
};

/* True for 169.254.0.0/16, which a host assigns to itself while DHCP does not respond. */
_Bool yk_address_is_link_local(struct in_addr address);
/* Finds an interface by one of its names or IPv4 addresses; a port stands for its bridge or bond.
 * Gives its index and first IPv4 address (a link-local one only if there is no other), or 0 for
 * both if `interface` is "0.0.0.0", when the kernel chooses. False and `why` if it does not exist,
 * is down or has no address; that may change later. */
_Bool yk_interface_find(const char *interface, int *ifindex, struct in_addr *address,
                        struct yk_refusal *why);
/* Finds the interface to which the kernel's route to a group or a host leads. False and errno
 * when there is no route. */
_Bool yk_interface_towards(struct in_addr group, int *ifindex, struct in_addr *address);
/* Finds the interface that carries a group: `interface`, or for "0.0.0.0" the one that the route
 * leads to. False when there is none at present. */
_Bool yk_interface_for_group(const char *interface, const uint8_t group[4], int *ifindex,
                             struct in_addr *address);
/* Returns how many bits of an address of this host are its network's; 0: unknown. */
unsigned yk_interface_prefix(struct in_addr address);
/* Finds the first interface that is up and has an address in a network, which any address there and
 * its prefix name. False when this host is not in it. */
_Bool yk_interface_in(struct in_addr network, unsigned prefix, char name[IF_NAMESIZE]);
/* True if the address is in a subnet of this host, so that no router lies between. */
_Bool yk_address_is_in_subnet(struct in_addr address);
/* The first IPv4 addresses of the interface with this name. */
struct yk_interface_addresses yk_interface_addresses(const char *name);
/* Writes the names of the interfaces that are up, have an IPv4 address and can reach other hosts by
 * multicast, with commas between them. Returns their number. */
unsigned yk_interface_list(char *names, size_t capacity);
/* False while there is no carrier. The kernel then stays a member of its groups, but does not
 * report them to the switch when the carrier returns. */
_Bool yk_interface_has_carrier(int ifindex);
/* True for Wi-Fi. */
_Bool yk_interface_is_wireless(int ifindex);
/* True for loopback, where only programs on this host can be reached. */
_Bool yk_interface_is_loopback(int ifindex);
