/* subnet.h - an IPv4 address or range of addresses, as written in a list of allowed clients. */
#pragma once

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/refusal.h"

/* In host byte order. `network` has no bit outside `mask`. */
struct yk_subnet {
    uint32_t network, mask;
};

/* Reads "10.0.9.21", "10.0.9.0/24" or "10.0.9.0/255.255.255.0", with any blanks around it. Refuses
 * "10.0.9.21/24", which may mean a host or its network. `place` names the value in a refusal. */
bool yk_subnet_parse(struct yk_subnet *subnet, const char *text, const char *place,
                     struct yk_refusal *why);
/* The same for the range of `yoke scan`. The remedy of a refusal is plain. */
bool yk_subnet_parse_scan(struct yk_subnet *subnet, const char *text, struct yk_refusal *why);
bool yk_subnet_contains(struct yk_subnet subnet, struct in_addr address);
