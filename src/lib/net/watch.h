/* watch.h - reports through netlink when a link, an IPv4 address or a route of this host
 * changed. */
#pragma once

#include <uv.h>

#include "core/wire/types.h"

#define YK_WATCH_ANY 0 /* as an interface index: any interface */

struct yk_watch {
    uv_poll_t poll;
    int fd;
    int refusal; /* errno if the kernel sends no notices, so that no callback is called; else 0 */
    void *owner;
    void (*carrier_lost)(void *owner, int ifindex);
    void (*changed)(void *owner);
};
/* Returns 0 or a negative libuv error. From the loop, `carrier_lost` is called for each
 * interface that lost its carrier, even when it is back already; then `changed` is called once,
 * for any change. */
int yk_watch_open(struct yk_watch *watch, uv_loop_t *loop, void *owner,
                  void (*carrier_lost)(void *owner, int ifindex), void (*changed)(void *owner));
/* Starts receiving again after an error, because libuv stops at each one, even an overflow. Call
 * it from time to time. */
void yk_watch_again(struct yk_watch *watch);
/* The memory must stay until the loop has run once more. */
void yk_watch_close(struct yk_watch *watch);
