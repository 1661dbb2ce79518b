/* address_class.h - tells the addresses that a user of the web UI must not make the server connect
 * to from ordinary ones. No I/O. */
#pragma once

#include <ifaddrs.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stddef.h>

enum yk_address_class {
    YK_ADDRESS_ORDINARY,
    YK_ADDRESS_LOOPBACK,
    YK_ADDRESS_LINK_LOCAL,
    YK_ADDRESS_NOT_UNICAST, /* unspecified, multicast, reserved, or not IP at all */
    YK_ADDRESS_OWN,
    YK_ADDRESS_APPLIANCE
};

struct yk_appliances {
    struct in_addr *addresses;
    size_t count;
};

/* `own` lists the host's interfaces. An IPv6 address that stands for an IPv4 address (mapped,
 * compatible, translated, NAT64 or 6to4) also has the class of that one. */
enum yk_address_class yk_address_classify(const struct sockaddr *address, const struct ifaddrs *own,
                                          struct yk_appliances appliances);
/* True for an ordinary address that is neither in a private range nor in a subnet of this host. */
bool yk_address_is_public(const struct sockaddr *address, const struct ifaddrs *own);
