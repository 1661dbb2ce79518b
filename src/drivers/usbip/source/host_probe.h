/* host_probe.h - finds out whether an importer's host is still on the network, without its agent.
 * A host answers a TCP connection attempt with a reset. If its firewall drops that, it still
 * answers ARP, unless there is a router in between. */
#pragma once

#include "core/wire/types.h"
#include "drivers/usbip/source/tcp_table.h"

#define YK_USBIP_PROBE_TIME (2 * YK_SECOND) /* that a host has to answer one attempt */

/* All zeros: not running. */
struct yk_usbip_host_probe {
    yk_time started; /* of the current attempt; 0: there is none */
    int fd;
    bool is_unanswered; /* the last finished attempt */
};

/* Finishes an attempt whose time is up, and starts the next. Never blocks. A local error counts as
 * an answer. */
void yk_usbip_host_probe_run(struct yk_usbip_host_probe *probe,
                             const struct yk_usbip_tcp_socket *connection,
                             const struct yk_usbip_paths *paths, yk_time now);
void yk_usbip_host_probe_stop(struct yk_usbip_host_probe *probe);
