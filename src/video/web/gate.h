/* gate.h - decides which addresses a page may connect to (ADR 89). No I/O. */
#pragma once

#include <ifaddrs.h>

#include "media/page.h"

struct yk_gate {
    struct yk_page_rules rules;
    /* Where the page's own name and port led first. Without it, a name that resolves to another
     * address later would take the page there. */
    struct sockaddr_storage home;
    socklen_t home_size; /* 0: there was no connection yet */
    int secure_port;     /* of the same address, if that has redirected the page to HTTPS; or 0 */
};

/* `is_own_name`: the browser asked for the page's own host and port. `own` lists the interfaces. */
bool yk_gate_admits(const struct yk_gate *gate, const struct sockaddr *address, bool is_own_name,
                    const struct ifaddrs *own);
