/* ping_loop.h - sends the requests of pings and gives them the frames that arrive. */
#pragma once

#include "cli/transmit.h"
#include "diagnosis/ping.h"

/* Asks the nodes until each ping has a result. The caller sets only their `node`. */
void yk_ping_loop(struct yk_transmitter *transmitter, struct yk_ping *list, size_t count);
