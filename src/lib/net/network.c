/* Reads address, port and interface of the control group, for agents and tools. */
#include <arpa/inet.h>
#include <limits.h>
#include <net/if.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/interface_name.h"
#include "net/network.h"

bool yk_network_set_group(struct yk_network *network, const char *text, const char *json_path,
                          struct yk_refusal *why)
{
    struct in_addr address;

    if (inet_pton(AF_INET, text, &address) != 1 || !IN_MULTICAST(ntohl(address.s_addr))) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"%.64s\" is not an IPv4 multicast address; use one from 224.0.0.0 "
                         "to 239.255.255.255, such as 239.121.111.107",
                         json_path, text);
    }
    memcpy(network->group, &address, sizeof network->group);
    return true;
}

/* Text that has only digits and dots is meant as an address, although the kernel would accept it
 * as an interface name. */
static bool is_like_address(const char *text)
{
    return text[strspn(text, "0123456789.")] == 0 || strchr(text, ':') != NULL;
}

static bool check_address(const char *text, const char *json_path, struct yk_refusal *why)
{
    struct in_addr address;
    uint32_t host;

    if (inet_pton(AF_INET, text, &address) != 1) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"%.64s\" is not an IPv4 address; use a local IPv4 address or an "
                         "interface name (see \"ip -br address\")",
                         json_path, text);
    }
    host = ntohl(address.s_addr);
    if (host != INADDR_ANY && (host >> 24 == 0 || host >> 28 >= 14)) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"%.64s\" is not a unicast address; use a local IPv4 address, or "
                         "0.0.0.0 to let the kernel choose",
                         json_path, text);
    }
    return true;
}

bool yk_network_set_interface(struct yk_network *network, const char *text, const char *json_path,
                              struct yk_refusal *why)
{
    char primary[IF_NAMESIZE];

    if (strlen(text) >= IF_NAMESIZE && yk_interface_primary_name(text, primary)) {
        text = primary;
    }
    if (is_like_address(text)) {
        if (!check_address(text, json_path, why)) {
            return false;
        }
    } else if (strlen(text) >= IF_NAMESIZE || strpbrk(text, "/ \t\r\n\v\f") != NULL) {
        return yk_refuse(why, YK_EXIT_CONFIG,
                         "%s: \"%.64s\" is not an interface name (1 to %d bytes, no spaces or "
                         "\"/\"); see \"ip -br link\"",
                         json_path, text, IF_NAMESIZE - 1);
    }
    snprintf(network->interface, sizeof network->interface, "%s", text);
    return true;
}

void yk_host_for_origin(char *host, size_t capacity)
{
    char whole[HOST_NAME_MAX + 1] = "";

    gethostname(whole, sizeof whole);
    host[0] = '\0';
    yk_append(host, capacity, "", "%s", whole[0] != '\0' ? whole : "host");
    for (char *at = host; *at != '\0'; at++) {
        struct yk_id one;

        if (!yk_id_parse(&one, (struct yk_slice){(const uint8_t *)at, 1}) &&
            strchr("._-", *at) == NULL) {
            *at = '-';
        }
    }
}
