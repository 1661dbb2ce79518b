#include "control/web_address.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>

#include "base/address_rank.h"
#include "base/interface.h"

bool yk_web_followed_address(struct in_addr *address, const struct yk_web_config *config)
{
    return config->follows != NULL &&
           yk_interface_for_group(config->follows->interface, config->follows->group, &(int){0},
                                  address);
}

size_t yk_web_addresses(const struct yk_web_config *config, uint8_t out[YK_WEB_ADDRESSES_MAX][4])
{
    bool is_any = memcmp(config->listen.ip, (uint8_t[4]){0}, 4) == 0;
    struct ifaddrs *all;
    struct in_addr followed;
    size_t count = 0;

    if (yk_web_followed_address(&followed, config)) {
        memcpy(out[0], &followed, 4);
        return 1;
    }
    if (is_any && getifaddrs(&all) == 0) {
        for (struct ifaddrs *at = all; at != NULL && count + 1 < YK_WEB_ADDRESSES_MAX;
             at = at->ifa_next) {
            if (at->ifa_addr != NULL && at->ifa_addr->sa_family == AF_INET &&
                (at->ifa_flags & IFF_LOOPBACK) == 0) {
                memcpy(out[count++], &((struct sockaddr_in *)at->ifa_addr)->sin_addr, 4);
            }
        }
        freeifaddrs(all);
    }
    memcpy(out[count], is_any ? (const uint8_t[]){127, 0, 0, 1} : config->listen.ip, 4);
    return count + 1;
}

bool yk_web_has_names(const struct yk_web_config *config)
{
    return config->names.count > 0 && config->names.names[0] != config->own_name;
}

const char *yk_web_address(char out[INET_ADDRSTRLEN], const struct yk_web_config *config)
{
    uint8_t addresses[YK_WEB_ADDRESSES_MAX][4];
    struct yk_ranked_address ranked[YK_RANKED_MAX];
    const size_t count = yk_web_addresses(config, addresses) > 1 ? yk_addresses_rank(ranked) : 0;

    inet_ntop(AF_INET, addresses[0], out, INET_ADDRSTRLEN);
    /* A reachable address stays, because a certificate may be for that one alone. */
    for (size_t i = 0; i < count; i++) {
        if (ranked[i].rank >= YK_RANK_GUESTS && ranked[0].rank <= YK_RANK_NETWORK &&
            strcmp(ranked[i].text, out) == 0) {
            snprintf(out, INET_ADDRSTRLEN, "%s", ranked[0].text);
        }
    }
    return out;
}

const char *yk_web_host(char out[YK_HOST_MAX + 1], const struct yk_web_config *config)
{
    if (yk_web_has_names(config)) {
        snprintf(out, YK_HOST_MAX + 1, "%s", config->names.names[0]);
        return out;
    }
    return yk_web_address(out, config);
}
