/* clock.h - the clocks of this host, in nanoseconds. */
#pragma once

#include <stdint.h>

/* Time since some point in the past. Never goes back, and stops while the host is suspended. */
uint64_t yk_now(void);
/* Time since 1970 (UTC). Can jump, as anybody may set the clock. */
int64_t yk_wall_now(void);
