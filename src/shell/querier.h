/* querier.h - receives the IGMP queries that reach this host. Without a querier, switches with
 * IGMP snooping stop forwarding a stream after some minutes. It needs CAP_NET_RAW; without that
 * the agent runs normally but cannot detect a querier. It never transmits. */
#pragma once

#include <net/if.h>
#include <uv.h>

#include "config/config.h"
#include "diagnosis/diagnosis.h"

/* Interfaces remembered; a new one replaces the one queried longest ago. */
#define YK_QUERIERS_MAX 8

struct yk_query {
    int ifindex; /* 0: free */
    uint8_t from[4];
    int version; /* of IGMP, 1 to 3 */
    yk_time at;
};

struct yk_querier {
    uv_poll_t poll;
    int fd;    /* -1: queries cannot be received */
    int error; /* errno: why they cannot */
    yk_time since;
    const char *media_interface; /* as configured; borrowed */
    struct yk_query queries[YK_QUERIERS_MAX];
};

/* Starts receiving queries. On failure yk_querier_see gives the reason. Also makes sure that
 * child processes do not inherit the capability. */
void yk_querier_open(struct yk_querier *querier, uv_loop_t *loop, const struct yk_config *config);
void yk_querier_close(struct yk_querier *querier);

/* Returns the IGMP version of a query (1 to 3), or 0 when the packet is not a query. `packet`
 * begins with the IP header, as raw sockets deliver it. */
int yk_querier_version(const uint8_t *packet, size_t size);

/* Fills `seen` with the queries received on the media interface. `control_ifindex` is the
 * interface on which the control group is joined (0: none); media use it too when the
 * configuration names no interface. */
void yk_querier_see(const struct yk_querier *querier, int control_ifindex, yk_time now,
                    struct yk_querier_seen *seen);
