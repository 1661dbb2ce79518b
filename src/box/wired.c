#include "box/wired.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netpacket/packet.h>
#include <stdio.h>
#include <string.h>

#include "base/interface.h"
#include "config/config.h"

/* False unless the entry is the link layer of an Ethernet interface. */
static bool read_mac(char mac[YK_BOX_MAC_SIZE], const struct ifaddrs *entry)
{
    const struct sockaddr_ll *link = (const struct sockaddr_ll *)(const void *)entry->ifa_addr;

    if (link == NULL || link->sll_family != AF_PACKET || link->sll_hatype != ARPHRD_ETHER ||
        link->sll_halen != ETH_ALEN) {
        return false;
    }
    snprintf(mac, YK_BOX_MAC_SIZE, "%02x:%02x:%02x:%02x:%02x:%02x", link->sll_addr[0],
             link->sll_addr[1], link->sll_addr[2], link->sll_addr[3], link->sll_addr[4],
             link->sll_addr[5]);
    return true;
}

static void read_state(struct yk_wired *wired, const struct ifaddrs *entry)
{
    struct in_addr address;
    int index = 0;

    snprintf(wired->name, sizeof wired->name, "%s", entry->ifa_name);
    if ((entry->ifa_flags & IFF_RUNNING) == 0) {
        wired->state = YK_WIRED_NO_CARRIER;
    } else if (!yk_interface_find(wired->name, &index, &address, &(struct yk_refusal){0})) {
        wired->state = YK_WIRED_NO_ADDRESS;
    } else {
        wired->state = yk_address_is_link_local(address) ? YK_WIRED_LINK_LOCAL : YK_WIRED_CONNECTED;
        inet_ntop(AF_INET, &address, wired->address, sizeof wired->address);
    }
}

void yk_wired_find(struct yk_wired *wired, const char *name)
{
    const struct yk_network site = YK_NETWORK_DEFAULT;
    struct ifaddrs *list = NULL;
    int routed = 0;

    *wired = (struct yk_wired){0};
    if (getifaddrs(&list) != 0) {
        return;
    }
    yk_interface_for_group(YK_INTERFACE_ANY, site.group, &routed, &(struct in_addr){0});
    for (const struct ifaddrs *entry = list; entry != NULL; entry = entry->ifa_next) {
        struct yk_wired found = {0};

        if ((name != NULL && strcmp(name, entry->ifa_name) != 0) || !read_mac(found.mac, entry)) {
            continue;
        }
        read_state(&found, entry);
        if (found.state > wired->state ||
            (found.state == wired->state && (int)if_nametoindex(found.name) == routed)) {
            *wired = found;
        }
    }
    freeifaddrs(list);
}

bool yk_wired_equal(const struct yk_wired *a, const struct yk_wired *b)
{
    return a->state == b->state && strcmp(a->name, b->name) == 0 &&
           strcmp(a->address, b->address) == 0;
}

bool yk_wired_is_local(const char *address)
{
    struct in_addr parsed;

    return inet_pton(AF_INET, address, &parsed) == 1 &&
           yk_interface_in(parsed, 32, (char[IF_NAMESIZE]){0});
}

bool yk_wired_has_mac(const char *mac)
{
    struct ifaddrs *list = NULL;
    char found[YK_BOX_MAC_SIZE];
    bool has_it = false;

    if (getifaddrs(&list) != 0) {
        return false;
    }
    for (const struct ifaddrs *entry = list; entry != NULL && !has_it; entry = entry->ifa_next) {
        has_it = read_mac(found, entry) && strcmp(found, mac) == 0;
    }
    freeifaddrs(list);
    return has_it;
}
