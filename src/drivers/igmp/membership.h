/* membership.h - one membership in a multicast group. The kernel ends it when the socket is closed,
 * also when the agent is killed. */
#pragma once

#include "core/wire/types.h"
#include "drivers/igmp/interface.h"

/* A switch that snoops IGMP without a querier forgets a membership after 260 s. */
#define YK_IGMP_RENEWAL (120 * YK_SECOND)

struct yk_igmp_membership {
    int fd; /* -1: no membership */
    struct in_addr group;
    struct in_addr sender; /* of a source-specific membership; 0: any */
    unsigned index;        /* of the interface */
    yk_time reported; /* when the kernel last reported it to the switches, as far as is known */
};

/* Initialises the structure, without a membership; call this first. */
void yk_igmp_membership_init(struct yk_igmp_membership *membership);
/* Joins `group` on that interface, after leaving any previous group. With a `port`, the socket
 * receives the stream and can be given to a player; with 0 it receives nothing. False and `why`
 * when the kernel refuses. */
bool yk_igmp_join(struct yk_igmp_membership *membership, struct in_addr group,
                  struct in_addr sender, uint16_t port, const struct yk_igmp_interface *interface,
                  struct yk_refusal *why);
void yk_igmp_leave(struct yk_igmp_membership *membership);
/* Every YK_IGMP_RENEWAL, leaves the group and joins it again at once, so that the kernel reports it
 * again. That has an effect only where no other program is a member. False when the group could not
 * be joined again. */
bool yk_igmp_renew(struct yk_igmp_membership *membership);

/* Empties the socket of a membership, which may be -1. True if it held a datagram. */
bool yk_igmp_discard(int socket);

/* Checks with the kernel that the group is joined on that interface; false and `why` when it is
 * not. Also notes whether the kernel reports it. */
bool yk_igmp_is_joined(struct yk_igmp_membership *membership, struct yk_refusal *why);
