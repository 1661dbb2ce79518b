#include "base/subnet.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#define BLANKS " \t\r\n"
#define ADDRESS_BITS 32
#define SCAN_PREFIX_MIN 22

/* Copies `size` bytes without the blanks around them. False: they do not fit. */
static bool copy_trimmed(char out[INET_ADDRSTRLEN], const char *text, size_t size)
{
    for (; size > 0 && strchr(BLANKS, *text) != NULL; size--) {
        text++;
    }
    while (size > 0 && strchr(BLANKS, text[size - 1]) != NULL) {
        size--;
    }
    if (size >= INET_ADDRSTRLEN) {
        return false;
    }
    memcpy(out, text, size);
    out[size] = 0;
    return true;
}

static bool parse_address(uint32_t *value, const char *text)
{
    struct in_addr address;

    if (inet_pton(AF_INET, text, &address) != 1) {
        return false;
    }
    *value = ntohl(address.s_addr);
    return true;
}

static bool parse_mask(uint32_t *mask, const char *text)
{
    size_t digits = strspn(text, "0123456789");
    unsigned long bits = strtoul(text, NULL, 10);

    if (digits > 0 && text[digits] == 0 && bits <= ADDRESS_BITS) {
        *mask = bits == 0 ? 0 : UINT32_MAX << (ADDRESS_BITS - bits);
        return true;
    }
    /* In a router's access list, the mask 0.0.0.0 means one host; here it would mean all. */
    return parse_address(mask, text) && *mask != 0 && (~*mask & (~*mask + 1)) == 0;
}

bool yk_subnet_parse(struct yk_subnet *subnet, const char *text, const char *place,
                     struct yk_refusal *why)
{
    const char *slash = strchr(text, '/');
    char host[INET_ADDRSTRLEN], suffix[INET_ADDRSTRLEN], network[INET_ADDRSTRLEN];
    uint32_t address, mask = UINT32_MAX;

    if (!copy_trimmed(host, text, strcspn(text, "/")) || !parse_address(&address, host)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"%.64s\" is not an IPv4 address or range; use a form such as "
                         "\"10.0.9.21\" or \"10.0.9.0/24\"",
                         place, text);
    }
    if (slash != NULL &&
        (!copy_trimmed(suffix, slash + 1, strlen(slash + 1)) || !parse_mask(&mask, suffix))) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"%.64s\" has an invalid prefix length; use 0 to 32, as in "
                         "\"10.0.9.0/24\"",
                         place, text);
    }
    if ((address & ~mask) != 0) {
        inet_ntop(AF_INET, &(struct in_addr){htonl(address & mask)}, network, sizeof network);
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"%.64s\" is ambiguous; use \"%s\" for this host, or \"%s/%d\" for "
                         "its whole network",
                         place, text, host, network, __builtin_popcount(mask));
    }
    *subnet = (struct yk_subnet){.network = address, .mask = mask};
    return true;
}

static bool check_scan(struct yk_subnet subnet, const char *text, struct yk_refusal *why)
{
    if (__builtin_popcount(subnet.mask) < SCAN_PREFIX_MIN) {
        return yk_refuse(why, YK_EXIT_USAGE,
                         "scan: %s is larger than a /%d; scan only the part that has appliances",
                         text, SCAN_PREFIX_MIN);
    }
    return ((subnet.network & IN_CLASSA_NET) != 0 && subnet.network < INADDR_UNSPEC_GROUP) ||
           yk_refuse(why, YK_EXIT_USAGE,
                     "scan: %s is not a unicast range; use the devices' own addresses, such as "
                     "10.0.5.0/24",
                     text);
}

bool yk_subnet_parse_scan(struct yk_subnet *subnet, const char *text, struct yk_refusal *why)
{
    return (yk_subnet_parse(subnet, text, "scan", why) && check_scan(*subnet, text, why)) ||
           yk_blame(why, YK_REFUSED_INVALID, "scan");
}

bool yk_subnet_contains(struct yk_subnet subnet, struct in_addr address)
{
    return (ntohl(address.s_addr) & subnet.mask) == subnet.network;
}
