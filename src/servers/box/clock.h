/* clock.h - a box's clock, its time server, and the request `time` (docs/reference/boxes.md#time). */
#pragma once

#include "box/link/request.h"

/* Sets the clock, unless it agrees or NTP has set it. */
bool yk_box_set_clock(int64_t time_s, struct yk_refusal *why);
/* Makes the host at `server` chrony's time source, if chrony is installed. If that is this host, it
 * serves time instead. NULL undoes either. */
bool yk_box_configure_time(const char *server, struct yk_refusal *why);

bool yk_box_time_execute(const struct yk_box_request *request, struct yk_box_reply *reply);
