/* address_rank.h - ranks this host's IPv4 addresses for links that another device opens. */
#pragma once

#include <net/if.h>
#include <netinet/in.h>

#define YK_RANKED_MAX 16

/* How likely a tablet is to reach an address, best first. */
enum yk_address_rank {
    YK_RANK_WIFI,
    YK_RANK_DEFAULT_ROUTE,
    YK_RANK_NETWORK,
    YK_RANK_LINK_LOCAL,
    YK_RANK_TUNNEL, /* a VPN, or another point-to-point link */
    YK_RANK_GUESTS, /* the network of this host's containers or virtual machines */
    YK_RANK_NO_CARRIER,
};

struct yk_ranked_address {
    char interface[IF_NAMESIZE], text[INET_ADDRSTRLEN];
    enum yk_address_rank rank;
};

/* Writes the addresses other than loopback's, best first, and returns their number. */
size_t yk_addresses_rank(struct yk_ranked_address out[YK_RANKED_MAX]);
