/* server.h - the API on this host: HTTP on a Unix socket, where the kernel says who calls. It
 * translates between connections and the core's inputs and effects, and decides nothing. */
#pragma once

#include <uv.h>

#include "base/refusal.h"
#include "control/core/control.h"

struct yk_server;

/* Listens at YK_CONTROL_SOCKET. `step` is called from the loop with each call and each end of a
 * stream, and has to set `now`. NULL and `why` on an error, or when another control runs on this
 * host. */
struct yk_server *yk_server_open(uv_loop_t *loop, void *owner,
                                 void (*step)(void *owner, struct yk_control_input *input),
                                 struct yk_refusal *why);
/* Performs YK_CONTROL_ANSWER, YK_CONTROL_STREAM or YK_CONTROL_EVENT. Never calls `step`. */
void yk_server_perform(struct yk_server *server, const struct yk_control_effect *effect);
/* Sends what can be sent at once, and ends all connections. The loop has to run once more. */
void yk_server_close(struct yk_server *server);
