/* network.h - the control group's address and interface, and this host's name in it. */
#pragma once

#include "base/interface.h"
#include "base/refusal.h"
#include "core/wire/types.h"

/* Address and interface of the control group; agents and tools both need them. */
struct yk_network {
    uint8_t group[4];
    uint16_t port;
    char interface[64]; /* an IPv4 address of this host, an interface name, or "0.0.0.0" */
};
#define YK_NETWORK_DEFAULT                                                  \
    (struct yk_network)                                                     \
    {                                                                       \
        .group = {239, 121, 111, 107}, .port = 9753, .interface = "0.0.0.0" \
    }

/* Each checks one value and stores it. On a refusal `json_path` names the value ("network.group",
 * "--group"). */
bool yk_network_set_group(struct yk_network *network, const char *text, const char *json_path,
                          struct yk_refusal *why);
bool yk_network_set_interface(struct yk_network *network, const char *text, const char *json_path,
                              struct yk_refusal *why);

/* Writes this host's name in the characters of an id; it is cut to `capacity` bytes. */
void yk_host_for_origin(char *host, size_t capacity);
