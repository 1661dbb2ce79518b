#include "web/gate.h"

#include <string.h>

#include "base/address_class.h"

/* A range does not open the host's own services. */
static bool is_listed(const struct yk_page_rules *rules, const struct sockaddr *address,
                      bool is_own)
{
    struct sockaddr_in ipv4;

    memcpy(&ipv4, address, sizeof ipv4);
    for (size_t i = 0; i < rules->count && address->sa_family == AF_INET; i++) {
        const struct yk_page_rule *rule = &rules->rules[i];

        if (yk_subnet_contains(rule->subnet, ipv4.sin_addr) &&
            (rule->port == 0 || rule->port == ntohs(ipv4.sin_port)) &&
            (!is_own || rule->subnet.mask == UINT32_MAX)) {
            return true;
        }
    }
    return false;
}

static bool is_home(const struct yk_gate *gate, const struct sockaddr *address)
{
    struct sockaddr_in6 secure; /* IPv4 has its port in the same place */

    memcpy(&secure, &gate->home, sizeof secure);
    secure.sin6_port = htons((uint16_t)gate->secure_port);
    return address->sa_family == gate->home.ss_family &&
           (memcmp(address, &gate->home, gate->home_size) == 0 ||
            (gate->secure_port != 0 && memcmp(address, &secure, gate->home_size) == 0));
}

bool yk_gate_admits(const struct yk_gate *gate, const struct sockaddr *address, bool is_own_name,
                    const struct ifaddrs *own)
{
    enum yk_address_class class = yk_address_classify(address, own, (struct yk_appliances){0});

    if (class == YK_ADDRESS_NOT_UNICAST) {
        return false;
    }
    if (gate->home_size == 0 ? is_own_name : is_home(gate, address)) {
        return true;
    }
    /* Another server under the same name could send scripts that use the private one. */
    if (is_own_name && !yk_address_is_public((const struct sockaddr *)&gate->home, own)) {
        return false;
    }
    return yk_address_is_public(address, own) ||
           is_listed(&gate->rules, address,
                     class == YK_ADDRESS_OWN || class == YK_ADDRESS_LOOPBACK);
}
