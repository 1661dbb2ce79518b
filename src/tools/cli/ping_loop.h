/* ping_loop.h - sends the requests of pings and gives them the frames that arrive. */
#pragma once

#include "cli/local.h"
#include "cli/transmit.h"
#include "diagnosis/ping.h"

/* Finds all nodes, and returns a ping for each, sorted by ID. As many zeroed pings follow. The
 * caller frees them. Explains it if there are none. Returns nullptr and fills `why` on an error. */
struct yk_ping *yk_pings_for_site(struct yk_context *context, struct yk_local *local, size_t *count,
                                  struct yk_refusal *why);
/* Asks the nodes until each ping has a result. The caller sets only their `node`. */
void yk_ping_loop(struct yk_transmitter *transmitter, struct yk_ping *list, size_t count);
