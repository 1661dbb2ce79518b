#include "base/interface.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/interface_master.h"
#include "base/interface_name.h"

/* True when the entry belongs to interface `name`; the label "eth0:1" belongs to "eth0". */
static _Bool is_on(const struct ifaddrs *entry, const char *name)
{
    size_t size = strlen(name);

    return strncmp(entry->ifa_name, name, size) == 0 &&
           (entry->ifa_name[size] == 0 || entry->ifa_name[size] == ':');
}

static _Bool is_ipv4(const struct ifaddrs *entry)
{
    return entry->ifa_addr != NULL && entry->ifa_addr->sa_family == AF_INET;
}

static struct in_addr address_of(const struct ifaddrs *entry)
{
    struct sockaddr_in address;

    memcpy(&address, entry->ifa_addr, sizeof address);
    return address.sin_addr;
}

_Bool yk_address_is_link_local(struct in_addr address)
{
    return ntohl(address.s_addr) >> 16 == (169 << 8 | 254);
}

/* Finds the entry of an address, or the first IPv4 entry of an interface name. The kernel lists a
 * link-local address first, but it counts only where there is no other. */
static const struct ifaddrs *find_entry(const struct ifaddrs *list, const char *interface)
{
    struct in_addr wanted;
    _Bool by_address = inet_pton(AF_INET, interface, &wanted) == 1;
    const struct ifaddrs *link_local = NULL;

    for (; list != NULL; list = list->ifa_next) {
        if (!is_ipv4(list) ||
            !(by_address ? address_of(list).s_addr == wanted.s_addr : is_on(list, interface))) {
            continue;
        }
        if (!yk_address_is_link_local(address_of(list))) {
            return list;
        }
        link_local = link_local != NULL ? link_local : list;
    }
    return link_local;
}

static _Bool refuse_absent(const char *interface, struct yk_refusal *why)
{
    struct in_addr address;

    if (inet_pton(AF_INET, interface, &address) == 1) {
        return yk_refuse(
            why, YK_EXIT_CONFIG,
            "interface \"%s\": no local interface has this address; see \"ip -br address\"",
            interface);
    }
    if (if_nametoindex(interface) == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "interface \"%s\": does not exist; see \"ip -br link\"", interface);
    }
    return yk_refuse(why, YK_EXIT_CONFIG,
                     "interface \"%s\": has no IPv4 address; check its link and DHCP, or assign "
                     "one with \"ip address add\"",
                     interface);
}

static _Bool handle_entry(const struct ifaddrs *entry, const char *interface, int *ifindex,
                          struct in_addr *address, struct yk_refusal *why)
{
    if (entry == NULL) {
        return refuse_absent(interface, why);
    }
    if ((entry->ifa_flags & IFF_UP) == 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "interface \"%s\": is down; run \"ip link set %s up\"", interface,
                         entry->ifa_name);
    }
    *ifindex = (int)if_nametoindex(entry->ifa_name);
    *address = address_of(entry);
    return *ifindex != 0 || refuse_absent(interface, why);
}

static _Bool handle_master(const struct ifaddrs *list, const char *interface, const char *master,
                           int *ifindex, struct in_addr *address, struct yk_refusal *why)
{
    struct yk_refusal cause;

    return handle_entry(find_entry(list, master), master, ifindex, address, &cause) ||
           yk_refuse(why, YK_EXIT_CONFIG, "interface \"%s\": is a port of %s; %.200s", interface,
                     master, cause.text);
}

_Bool yk_interface_find(const char *interface, int *ifindex, struct in_addr *address,
                        struct yk_refusal *why)
{
    char primary[IF_NAMESIZE], master[IF_NAMESIZE];
    const struct ifaddrs *entry;
    struct ifaddrs *list;
    _Bool found;

    if (strcmp(interface, YK_INTERFACE_ANY) == 0) {
        *ifindex = 0;
        address->s_addr = INADDR_ANY;
        return 1;
    }
    if (getifaddrs(&list) != 0) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "interface \"%s\": lookup failed: %s; try again later", interface,
                         strerror(errno));
    }
    entry = find_entry(list, interface);
    if (entry == NULL && yk_interface_primary_name(interface, primary)) {
        entry = find_entry(list, primary);
    }
    found = yk_interface_master(entry != NULL ? entry->ifa_name : interface, master)
                ? handle_master(list, interface, master, ifindex, address, why)
                : handle_entry(entry, interface, ifindex, address, why);
    freeifaddrs(list);
    return found;
}

static uint32_t mask_of(const struct ifaddrs *entry)
{
    struct sockaddr_in mask;

    if (entry->ifa_netmask == NULL) {
        return 0;
    }
    memcpy(&mask, entry->ifa_netmask, sizeof mask);
    return ntohl(mask.sin_addr.s_addr);
}

unsigned yk_interface_prefix(struct in_addr address)
{
    char text[INET_ADDRSTRLEN];
    const struct ifaddrs *entry;
    struct ifaddrs *list;
    unsigned prefix = 0;

    if (getifaddrs(&list) != 0) {
        return 0;
    }
    inet_ntop(AF_INET, &address, text, sizeof text);
    entry = find_entry(list, text);
    for (uint32_t mask = entry != NULL ? mask_of(entry) : 0; mask != 0; mask <<= 1) {
        prefix++;
    }
    freeifaddrs(list);
    return prefix;
}

unsigned yk_interface_list(char *names, size_t capacity)
{
    const unsigned wanted = IFF_UP | IFF_MULTICAST;
    struct ifaddrs *list;
    unsigned count = 0, last = 0;
    char master[IF_NAMESIZE];

    names[0] = 0;
    if (getifaddrs(&list) != 0) {
        return 0;
    }
    for (const struct ifaddrs *entry = list; entry != NULL; entry = entry->ifa_next) {
        /* The addresses of one interface follow each other. */
        if (is_ipv4(entry) && (entry->ifa_flags & (wanted | IFF_LOOPBACK)) == wanted &&
            if_nametoindex(entry->ifa_name) != last &&
            !yk_interface_master(entry->ifa_name, master)) {
            /* Without the label of an address, like "eth0:avahi". */
            yk_append(names, capacity, ", ", "%.*s", (int)strcspn(entry->ifa_name, ":"),
                      entry->ifa_name);
            last = if_nametoindex(entry->ifa_name);
            count++;
        }
    }
    freeifaddrs(list);
    return count;
}

_Bool yk_interface_in(struct in_addr network, unsigned prefix, char name[IF_NAMESIZE])
{
    uint32_t mask = prefix == 0 ? 0 : UINT32_MAX << (32 - prefix);
    struct ifaddrs *list;
    _Bool found = 0;

    if (getifaddrs(&list) != 0) {
        return 0;
    }
    for (const struct ifaddrs *entry = list; entry != NULL && !found; entry = entry->ifa_next) {
        found = is_ipv4(entry) && (entry->ifa_flags & IFF_UP) != 0 &&
                ((ntohl(address_of(entry).s_addr) ^ ntohl(network.s_addr)) & mask) == 0;
        if (found) {
            /* Without the label of a further address, like "eth0:1". */
            snprintf(name, IF_NAMESIZE, "%.*s", (int)strcspn(entry->ifa_name, ":"),
                     entry->ifa_name);
        }
    }
    freeifaddrs(list);
    return found;
}

_Bool yk_address_is_in_subnet(struct in_addr address)
{
    struct ifaddrs *list;
    _Bool found = 0;

    if (getifaddrs(&list) != 0) {
        return 1;
    }
    for (const struct ifaddrs *entry = list; entry != NULL && !found; entry = entry->ifa_next) {
        found = is_ipv4(entry) &&
                (ntohl(address_of(entry).s_addr ^ address.s_addr) & mask_of(entry)) == 0;
    }
    freeifaddrs(list);
    return found;
}

struct yk_interface_addresses yk_interface_addresses(const char *name)
{
    struct yk_interface_addresses found = {0};
    struct ifaddrs *list;

    if (getifaddrs(&list) != 0) {
        return found;
    }
    for (const struct ifaddrs *entry = list; entry != NULL; entry = entry->ifa_next) {
        if (is_ipv4(entry) && is_on(entry, name) &&
            found.count < sizeof found.list / sizeof *found.list) {
            found.list[found.count++] = address_of(entry);
        }
    }
    freeifaddrs(list);
    return found;
}

/* The kernel's route to a group. */
struct route {
    int ifindex;
    struct in_addr source; /* INADDR_ANY: the route has none */
};

/* Asks the kernel, which has queued its answer when this returns. Uses write, not send: the snooper
 * contains this code and must not contain any call that sends. */
static _Bool ask_route(int fd, struct in_addr group)
{
    struct {
        struct nlmsghdr head;
        struct rtmsg route;
        struct rtattr attribute;
        struct in_addr group;
    } question = {
        .head = {.nlmsg_len = sizeof question,
                 .nlmsg_type = RTM_GETROUTE,
                 .nlmsg_flags = NLM_F_REQUEST},
        .route = {.rtm_family = AF_INET, .rtm_dst_len = 32},
        .attribute = {.rta_len = RTA_LENGTH(sizeof group), .rta_type = RTA_DST},
        .group = group,
    };

    return write(fd, &question, sizeof question) == sizeof question;
}

static void read_attribute(struct route *route, const struct rtattr *attribute)
{
    if (RTA_PAYLOAD(attribute) < sizeof(uint32_t)) {
        return;
    }
    if (attribute->rta_type == RTA_OIF) {
        memcpy(&route->ifindex, RTA_DATA(attribute), sizeof route->ifindex);
    } else if (attribute->rta_type == RTA_PREFSRC) {
        memcpy(&route->source, RTA_DATA(attribute), sizeof route->source);
    }
}

/* False and errno when the kernel has no route. */
static _Bool read_route(int fd, struct route *route)
{
    union {
        struct nlmsghdr head;
        char bytes[4096];
    } answer;
    ssize_t size = recv(fd, &answer, sizeof answer, MSG_DONTWAIT);
    const struct rtattr *attribute;
    unsigned left;

    if (size < 0) {
        return 0;
    }
    if (!NLMSG_OK(&answer.head, (size_t)size)) {
        errno = EPROTO;
        return 0;
    }
    if (answer.head.nlmsg_type != RTM_NEWROUTE) {
        const struct nlmsgerr *refusal = NLMSG_DATA(&answer.head);

        errno = answer.head.nlmsg_type == NLMSG_ERROR ? -refusal->error : EPROTO;
        return 0;
    }
    attribute = RTM_RTA((const struct rtmsg *)NLMSG_DATA(&answer.head));
    left = RTM_PAYLOAD(&answer.head);
    for (; RTA_OK(attribute, left); attribute = RTA_NEXT(attribute, left)) {
        read_attribute(route, attribute);
    }
    errno = ENODEV;
    return route->ifindex != 0;
}

/* Asks the routing table. To connect a socket instead would give wrong answers: the
 * kernel never chooses the address of loopback as source, and the source address may
 * belong to another interface. */
_Bool yk_interface_towards(struct in_addr group, int *ifindex, struct in_addr *address)
{
    struct route route = {0};
    char name[IF_NAMESIZE];
    struct yk_refusal why;
    int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
    _Bool ok = fd >= 0 && ask_route(fd, group) && read_route(fd, &route);
    int error = errno;

    if (fd >= 0) {
        close(fd);
    }
    errno = error;
    if (!ok || if_indextoname((unsigned)route.ifindex, name) == NULL) {
        return 0;
    }
    if (!yk_interface_find(name, ifindex, address, &why)) {
        errno = EADDRNOTAVAIL;
        return 0;
    }
    if (route.source.s_addr != INADDR_ANY && *ifindex == route.ifindex &&
        !yk_address_is_link_local(route.source)) {
        *address = route.source;
    }
    return 1;
}

_Bool yk_interface_for_group(const char *interface, const uint8_t group[4], int *ifindex,
                             struct in_addr *address)
{
    struct in_addr destination;
    struct yk_refusal why;

    memcpy(&destination, group, sizeof destination);
    return yk_interface_find(interface, ifindex, address, &why) &&
           (*ifindex != 0 || yk_interface_towards(destination, ifindex, address));
}

static _Bool has_flag(int ifindex, int flag)
{
    struct ifreq request = {0};
    int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    _Bool has;

    if (fd < 0) {
        return 0;
    }
    has = if_indextoname((unsigned)ifindex, request.ifr_name) != NULL &&
          ioctl(fd, SIOCGIFFLAGS, &request) == 0 && (request.ifr_flags & flag) != 0;
    close(fd);
    return has;
}

_Bool yk_interface_has_carrier(int ifindex)
{
    return has_flag(ifindex, IFF_RUNNING);
}

_Bool yk_interface_is_wireless(int ifindex)
{
    char name[IF_NAMESIZE], path[sizeof "/sys/class/net//wireless" + IF_NAMESIZE];

    return if_indextoname((unsigned)ifindex, name) != NULL &&
           snprintf(path, sizeof path, "/sys/class/net/%s/wireless", name) > 0 &&
           access(path, F_OK) == 0;
}

_Bool yk_interface_is_loopback(int ifindex)
{
    return has_flag(ifindex, IFF_LOOPBACK);
}
