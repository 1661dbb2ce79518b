/* server.h - the API on this host: HTTP on a Unix socket, where the kernel says who calls. */
#pragma once

#include "control/surface.h"

/* Listens at YK_CONTROL_SOCKET, and adds that surface. False and `why` on an error, or when another
 * control runs on this host. */
bool yk_server_open(struct yk_surfaces *all, struct yk_refusal *why);
