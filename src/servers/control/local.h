/* local.h - the API on this host: a Unix socket, where the kernel says who calls. */
#pragma once

#include "control/server.h"

/* Adds the surface, listening at YK_CONTROL_SOCKET. If $YOKE_CONTROL_SOCKET names another, the
 * server's own user counts as root there. `origin` is the page's, for links; it and `monitoring`
 * are borrowed. False and `why` on an error, or when another control runs here. */
bool yk_local_open(struct yk_surfaces *all, struct yk_monitoring *monitoring, const char *origin,
                   struct yk_refusal *why);
/* False and `why` if a control server runs on this host. Otherwise it takes that server's lock, if
 * there is one, until the process ends. */
[[nodiscard]] bool yk_local_keep_stopped(struct yk_refusal *why);
/* The socket of a server that is not this host's own, such as a trial; NULL: it is. */
const char *yk_local_private_socket(void);
