#include "base/address_rank.h"

#include <arpa/inet.h>
#include <fnmatch.h>
#include <ifaddrs.h>
#include <stdio.h>
#include <string.h>

#include "base/interface.h"
#include "base/interface_master.h"
#include "base/link_info.h"

#define GUEST_NETWORKS "@(docker|br-????????????|podman|cni|lx[cd]br|incusbr|virbr|vboxnet|vmnet)*"

/* A tap device has the flags of Ethernet, and a VPN's kill switch is a dummy without ARP. */
static bool is_tunnel(const char *name)
{
    union yk_link_info info;

    return yk_link_info_read(&info, if_nametoindex(name)) &&
           ((yk_link_info_flags(&info) & (IFF_POINTOPOINT | IFF_NOARP)) != 0 ||
            yk_link_info_has_kind(&info, IFLA_INFO_KIND, "tun"));
}

/* A route lookup would end in the VPN. This file has the main table, lowest metric first. */
static bool has_default_route(const char *name)
{
    FILE *file = fopen("/proc/net/route", "re");
    char routed[IF_NAMESIZE], mask[sizeof "00000000"];
    bool is_found = false;

    if (file == NULL) {
        return false;
    }
    while (!is_found &&
           fscanf(file, "%15s %*s %*s %*s %*s %*s %*s %8s%*[^\n]", routed, mask) == 2) {
        is_found = strcmp(mask, "00000000") == 0 && !is_tunnel(routed);
    }
    fclose(file);
    return is_found && strcmp(routed, name) == 0;
}

static enum yk_address_rank rank_of(const char *name, struct in_addr address)
{
    const int ifindex = (int)if_nametoindex(name);

    return !yk_interface_has_carrier(ifindex)                 ? YK_RANK_NO_CARRIER
           : is_tunnel(name)                                  ? YK_RANK_TUNNEL
           : yk_address_is_link_local(address)                ? YK_RANK_LINK_LOCAL
           : yk_interface_is_wireless(ifindex)                ? YK_RANK_WIFI
           : has_default_route(name)                          ? YK_RANK_DEFAULT_ROUTE
           : fnmatch(GUEST_NETWORKS, name, FNM_EXTMATCH) == 0 ? YK_RANK_GUESTS
                                                              : YK_RANK_NETWORK;
}

static bool read_entry(struct yk_ranked_address *out, const struct ifaddrs *entry)
{
    const struct sockaddr_in *address = (const void *)entry->ifa_addr;

    if (address == NULL || address->sin_family != AF_INET ||
        (entry->ifa_flags & (IFF_UP | IFF_LOOPBACK)) != IFF_UP ||
        if_indextoname(if_nametoindex(entry->ifa_name), out->interface) == NULL) {
        return false;
    }
    inet_ntop(AF_INET, &address->sin_addr, out->text, sizeof out->text);
    out->rank = rank_of(out->interface, address->sin_addr);
    return !yk_interface_master(out->interface, (char[IF_NAMESIZE]){0});
}

/* After those of the same rank. A full list loses its last address. Returns the new count. */
static size_t insert(struct yk_ranked_address *list, size_t count,
                     const struct yk_ranked_address *next)
{
    size_t at = count;

    while (at > 0 && list[at - 1].rank > next->rank) {
        at--;
    }
    if (at < YK_RANKED_MAX) {
        count += count < YK_RANKED_MAX;
        memmove(&list[at + 1], &list[at], (count - 1 - at) * sizeof *list);
        list[at] = *next;
    }
    return count;
}

size_t yk_addresses_rank(struct yk_ranked_address out[YK_RANKED_MAX])
{
    struct ifaddrs *list = NULL;
    size_t count = 0;

    if (getifaddrs(&list) != 0) {
        return 0;
    }
    for (const struct ifaddrs *entry = list; entry != NULL; entry = entry->ifa_next) {
        struct yk_ranked_address next;

        if (read_entry(&next, entry)) {
            count = insert(out, count, &next);
        }
    }
    freeifaddrs(list);
    return count;
}
