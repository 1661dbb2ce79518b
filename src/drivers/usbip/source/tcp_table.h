/* tcp_table.h - reads the kernel's lists of TCP sockets, for IPv4 and IPv6. */
#pragma once

#include <netinet/in.h>
#include <sys/types.h>

#include "drivers/usbip/places.h"

/* The values are the kernel's. */
enum yk_usbip_tcp_state { YK_USBIP_TCP_ESTABLISHED = 0x01, YK_USBIP_TCP_LISTENING = 0x0a };

struct yk_usbip_tcp_socket {
    char peer[INET6_ADDRSTRLEN]; /* an IPv4 peer is in dotted form, also on an IPv6 socket */
    uint16_t peer_port;
    uid_t user;
};

/* Calls `found` for each socket in this state whose local port is `port`. */
void yk_usbip_tcp_each(const struct yk_usbip_paths *paths, uint16_t port,
                       enum yk_usbip_tcp_state state, void *owner,
                       void (*found)(void *owner, const struct yk_usbip_tcp_socket *socket));
