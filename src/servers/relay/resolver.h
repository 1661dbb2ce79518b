/* resolver.h - looks up the broker's addresses in a thread. The last result stays usable during a
 * lookup and after a failed one, because the DNS server may be behind the same cut link. */
#pragma once

#include <netinet/in.h>
#include <stdbool.h>

#include "base/hostname.h"
#include "base/work.h"

#define YK_RESOLVER_ADDRESSES_MAX 8

struct yk_addresses {
    char text[YK_RESOLVER_ADDRESSES_MAX][INET6_ADDRSTRLEN];
    unsigned count;
    int error; /* of getaddrinfo */
};

/* Zeroed before use. Must stay valid while `is_busy`. */
struct yk_resolver {
    struct yk_addresses known; /* with the error of the last lookup */
    bool is_busy;
    struct yk_work work;
    /* The thread's, while it runs. */
    char host[YK_HOSTNAME_MAX + 1];
    struct yk_addresses found;
};

/* Starts a lookup, unless one is running. */
void yk_resolver_refresh(struct yk_resolver *resolver, uv_loop_t *loop, const char *host);
