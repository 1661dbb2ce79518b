/* listener.h - makes the socket of the API. */
#pragma once

#include "base/refusal.h"

/* Returns a descriptor that listens at YK_CONTROL_SOCKET, or -1 and `why`. No other control can
 * have it until this process ends. */
int yk_listener_open(struct yk_refusal *why);
