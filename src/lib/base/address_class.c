#include "base/address_class.h"

#include <net/if.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>

#define IPV4_SIZE sizeof(struct in_addr)
#define IPV6_SIZE sizeof(struct in6_addr)

static const uint8_t *bytes_of(const struct sockaddr *address, sa_family_t family)
{
    return (const uint8_t *)address + (family == AF_INET
                                           ? offsetof(struct sockaddr_in, sin_addr)
                                           : offsetof(struct sockaddr_in6, sin6_addr));
}

static bool is_at(const struct ifaddrs *interface, sa_family_t family, const uint8_t *ip,
                  bool with_subnet)
{
    bool has_subnet = with_subnet && interface->ifa_netmask != NULL;
    bool is_equal = interface->ifa_addr != NULL && interface->ifa_addr->sa_family == family;

    for (size_t i = 0; is_equal && i < (family == AF_INET ? IPV4_SIZE : IPV6_SIZE); i++) {
        uint8_t mask = has_subnet ? bytes_of(interface->ifa_netmask, family)[i] : UINT8_MAX;

        is_equal = ((bytes_of(interface->ifa_addr, family)[i] ^ ip[i]) & mask) == 0;
    }
    return is_equal;
}

/* On a loopback interface, the kernel treats the whole subnet of an address as local. */
static bool is_own(const struct ifaddrs *own, sa_family_t family, const uint8_t *ip)
{
    while (own != NULL && !is_at(own, family, ip, (own->ifa_flags & IFF_LOOPBACK) != 0)) {
        own = own->ifa_next;
    }
    return own != NULL;
}

static enum yk_address_class classify_ipv4(const uint8_t *ip, const struct ifaddrs *own,
                                           struct yk_appliances appliances)
{
    if (ip[0] == 127) {
        return YK_ADDRESS_LOOPBACK;
    }
    if (ip[0] == 169 && ip[1] == 254) {
        return YK_ADDRESS_LINK_LOCAL;
    }
    if (ip[0] == 0 || ip[0] >= 224) {
        return YK_ADDRESS_NOT_UNICAST;
    }
    if (is_own(own, AF_INET, ip)) {
        return YK_ADDRESS_OWN;
    }
    for (size_t i = 0; i < appliances.count; i++) {
        if (memcmp(&appliances.addresses[i], ip, IPV4_SIZE) == 0) {
            return YK_ADDRESS_APPLIANCE;
        }
    }
    return YK_ADDRESS_ORDINARY;
}

/* NULL: the address does not stand for an IPv4 address. */
static const uint8_t *embedded_ipv4(const uint8_t *ip)
{
    static const struct {
        uint8_t prefix[12];
        size_t size, offset;
    } forms[] = {
        {{0}, 12, 12},                        /* compatible, and "::" */
        {{[10] = 0xff, 0xff}, 12, 12},        /* mapped */
        {{[8] = 0xff, 0xff}, 12, 12},         /* translated */
        {{0, 0x64, 0xff, 0x9b}, 12, 12},      /* NAT64 */
        {{0, 0x64, 0xff, 0x9b, 0, 1}, 6, 12}, /* local NAT64, with the usual prefix length */
        {{0x20, 0x02}, 2, 2},                 /* 6to4 */
    };

    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        if (memcmp(ip, forms[i].prefix, forms[i].size) == 0) {
            return ip + forms[i].offset;
        }
    }
    return NULL;
}

static enum yk_address_class classify_ipv6(const uint8_t *ip, const struct ifaddrs *own,
                                           struct yk_appliances appliances)
{
    const uint8_t *ipv4 = embedded_ipv4(ip);

    if (memcmp(ip, &in6addr_loopback, IPV6_SIZE) == 0) {
        return YK_ADDRESS_LOOPBACK;
    }
    if (ip[0] == 0xfe && (ip[1] & 0xc0) == 0x80) {
        return YK_ADDRESS_LINK_LOCAL;
    }
    if (ip[0] == 0xff) {
        return YK_ADDRESS_NOT_UNICAST;
    }
    if (is_own(own, AF_INET6, ip)) {
        return YK_ADDRESS_OWN;
    }
    return ipv4 != NULL ? classify_ipv4(ipv4, own, appliances) : YK_ADDRESS_ORDINARY;
}

enum yk_address_class yk_address_classify(const struct sockaddr *address, const struct ifaddrs *own,
                                          struct yk_appliances appliances)
{
    switch (address->sa_family) {
    case AF_INET:
        return classify_ipv4(bytes_of(address, AF_INET), own, appliances);
    case AF_INET6:
        return classify_ipv6(bytes_of(address, AF_INET6), own, appliances);
    default:
        return YK_ADDRESS_NOT_UNICAST;
    }
}

static bool is_private(sa_family_t family, const uint8_t *ip, const struct ifaddrs *own)
{
    static const struct {
        sa_family_t family;
        uint16_t first, last; /* the first two bytes */
    } ranges[] = {
        {AF_INET, 0x0a00, 0x0aff},  /* 10.0.0.0/8 */
        {AF_INET, 0x6440, 0x647f},  /* 100.64.0.0/10, of carriers and VPNs */
        {AF_INET, 0xac10, 0xac1f},  /* 172.16.0.0/12 */
        {AF_INET, 0xc0a8, 0xc0a8},  /* 192.168.0.0/16 */
        {AF_INET, 0xc612, 0xc613},  /* 198.18.0.0/15, for tests */
        {AF_INET6, 0xfc00, 0xfeff}, /* unique local and site-local */
    };
    int start = ip[0] << 8 | ip[1];

    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
        if (ranges[i].family == family && start >= ranges[i].first && start <= ranges[i].last) {
            return true;
        }
    }
    while (own != NULL && !is_at(own, family, ip, true)) {
        own = own->ifa_next;
    }
    return own != NULL;
}

bool yk_address_is_public(const struct sockaddr *address, const struct ifaddrs *own)
{
    if (yk_address_classify(address, own, (struct yk_appliances){0}) != YK_ADDRESS_ORDINARY) {
        return false;
    }

    const uint8_t *ip = bytes_of(address, address->sa_family);
    const uint8_t *ipv4 = address->sa_family == AF_INET6 ? embedded_ipv4(ip) : NULL;

    return !is_private(address->sa_family, ip, own) &&
           (ipv4 == NULL || !is_private(AF_INET, ipv4, own));
}
