/* allowance.h - a rate limit that permits a short burst. */
#pragma once

#include "core/wire/types.h"

/* Zero is a full allowance. */
struct yk_allowance {
    yk_time full_at;
};

/* The earliest time of the next use, for one use per `interval` after `burst` uses at once. */
static inline yk_time yk_allowance_next(const struct yk_allowance *allowance, yk_time interval,
                                        unsigned burst)
{
    yk_time credit = (burst - 1) * interval;

    return allowance->full_at > credit ? allowance->full_at - credit : 0;
}

static inline void yk_allowance_use(struct yk_allowance *allowance, yk_time interval, yk_time now)
{
    allowance->full_at = (allowance->full_at > now ? allowance->full_at : now) + interval;
}
