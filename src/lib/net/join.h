/* join.h - keeps the control group joined. It waits for an interface that is missing, down, or
 * without address or carrier, joins again when the interface is back, changed or created again,
 * and logs each change once. */
#pragma once

#include <net/if.h>

#include "base/interface.h"
#include "core/wire/mac.h"
#include "net/socket.h"
#include "net/watch.h"

/* Between two attempts while waiting, besides the events from netlink. */
#define YK_JOIN_RETRY_MS 5000

struct yk_join {
    struct yk_watch watch;
    uv_timer_t retry, refresh;
    struct yk_socket *socket;
    const char *interface;
    void *owner;
    void (*changed)(void *owner);
    bool carrier_lost; /* since the group was joined */
    bool returned;     /* the network was lost and is back; the owner clears this */
    /* Interface on which the group is or was joined; "" before the first join. */
    char joined_name[IF_NAMESIZE];
    /* The kernel chose the loopback interface: only this host can be reached. */
    bool is_loopback;
    struct yk_interface_move move;
    uint8_t prefix;              /* of the socket's joined_address */
    struct yk_mac mac;           /* of that interface; none unless it has six bytes */
    char logged[YK_REFUSAL_MAX]; /* the last line logged */
    /* Why the group is not joined or not reachable; "" without a problem. */
    char problem[YK_REFUSAL_MAX];
};

/* Joins the group and keeps it joined. `socket` and `interface` are borrowed. `changed` is
 * called from the loop after any link or address of this host changed, and when the group is
 * joined again. False when the kernel provides no netlink socket; a missing interface is not a
 * failure. */
bool yk_join_open(struct yk_join *join, uv_loop_t *loop, struct yk_socket *socket,
                  const char *interface, void *owner, void (*changed)(void *owner),
                  struct yk_refusal *why);
/* Leaves the group and stops watching. The memory must stay until the loop has run once more. */
void yk_join_close(struct yk_join *join);
