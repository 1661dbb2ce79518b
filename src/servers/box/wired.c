#include "box/wired.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netpacket/packet.h>
#include <stdio.h>
#include <string.h>

#include "base/file.h"
#include "base/interface.h"
#include "config/config.h"

#define NET_ADDR_RANDOM 1 /* in linux/netdevice.h, which conflicts with net/if.h */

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

static bool has_random_mac(const struct yk_wired *wired)
{
    char path[64];

    snprintf(path, sizeof path, "/sys/class/net/%s/addr_assign_type", wired->name);

    FILE *file = fopen(path, "re");
    bool is_random = file != NULL && fgetc(file) == '0' + NET_ADDR_RANDOM;

    if (file != NULL) {
        fclose(file);
    }
    return is_random;
}

bool yk_wired_find(struct yk_wired *wired, const char *key)
{
    const struct yk_network site = YK_NETWORK_DEFAULT;
    struct ifaddrs *list = NULL;
    int routed = 0;

    *wired = (struct yk_wired){0};
    if (getifaddrs(&list) != 0) {
        return false;
    }
    yk_interface_for_group(YK_INTERFACE_ANY, site.group, &routed, &(struct in_addr){0});
    for (const struct ifaddrs *entry = list; entry != NULL; entry = entry->ifa_next) {
        struct yk_wired found = {0};

        if (!read_mac(found.mac, entry)) {
            continue;
        }
        read_state(&found, entry);
        if (key != NULL &&
            (key[0] == '\0' || (strcmp(key, found.name) != 0 && strcmp(key, found.address) != 0 &&
                                strcmp(key, found.mac) != 0))) {
            continue;
        }
        if (found.state > wired->state ||
            (found.state == wired->state && (int)if_nametoindex(found.name) == routed)) {
            *wired = found;
        }
    }
    freeifaddrs(list);
    if (has_random_mac(wired)) {
        wired->mac[0] = '\0';
    }
    return wired->state != YK_WIRED_MISSING;
}

static bool has_attribute(const char *interface, const char *attribute)
{
    char path[64];

    snprintf(path, sizeof path, "/sys/class/net/%s/%s", interface, attribute);
    return yk_file_is_there(path);
}

static bool is_port(const char *name)
{
    return !yk_interface_is_wireless((int)if_nametoindex(name)) &&
           (has_attribute(name, "device") || !has_attribute(name, "."));
}

unsigned yk_wired_count_cables(struct yk_wired *last)
{
    struct ifaddrs *list = NULL;
    unsigned count = 0;

    *last = (struct yk_wired){0};
    if (getifaddrs(&list) != 0) {
        return 0;
    }
    for (const struct ifaddrs *entry = list; entry != NULL; entry = entry->ifa_next) {
        struct yk_wired found = {0};

        if ((entry->ifa_flags & IFF_RUNNING) != 0 && read_mac(found.mac, entry) &&
            is_port(entry->ifa_name)) {
            read_state(&found, entry);
            *last = found;
            count++;
        }
    }
    freeifaddrs(list);
    return count;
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
