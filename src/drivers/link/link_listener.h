/* link_listener.h - accepts a source's TCP connections, and starts a link process for each. */
#pragma once

#include "drivers/driver.h"
#include "drivers/link/link.h"

#define YK_LINK_HANDSHAKES_MAX 8      /* at a time; a further one replaces the oldest */
#define YK_LINK_HANDSHAKES_PER_HOST 2 /* likewise, so that one host cannot displace the others */

struct yk_link_listener {
    const struct yk_driver_env *env;
    struct yk_links links;
    int fd; /* -1: not listening */
    uv_poll_t poll;
};

/* `env` is borrowed. `links` has the owner and its callbacks. */
void yk_link_listener_init(struct yk_link_listener *listener, const struct yk_driver_env *env,
                           struct yk_links links);
/* Listens at `port` if it does not yet. */
bool yk_link_listen(struct yk_link_listener *listener, uint16_t port, struct yk_refusal *why);
/* `listener` must stay valid until the loop has closed its handles. */
void yk_link_listener_close(struct yk_link_listener *listener);
