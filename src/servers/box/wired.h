/* wired.h - the state of a box's Ethernet interfaces. */
#pragma once

#include "box/link/request.h"

/* In the order of preference. */
enum yk_wired_state {
    YK_WIRED_MISSING, /* the host has no Ethernet interface */
    YK_WIRED_NO_CARRIER,
    YK_WIRED_NO_ADDRESS,
    YK_WIRED_LINK_LOCAL,
    YK_WIRED_CONNECTED
};

struct yk_wired {
    enum yk_wired_state state;
    char name[IF_NAMESIZE];
    char address[INET_ADDRSTRLEN];
    char mac[YK_BOX_MAC_SIZE]; /* "": the kernel makes one up at each boot */
};

/* Describes the interface that has `key` as its name, IPv4 address or MAC address. For NULL,
 * describes the best connected one, and among equals the one with the route to the site. False if
 * there is none. */
bool yk_wired_find(struct yk_wired *wired, const char *key);
/* Counts the ports that have a link, and describes the last. Wi-Fi and virtual interfaces are no
 * ports. */
unsigned yk_wired_count_cables(struct yk_wired *last);
bool yk_wired_equal(const struct yk_wired *a, const struct yk_wired *b);
/* True when the text is an IPv4 address of this host. */
bool yk_wired_is_local(const char *address);
