/* times.h - comparisons of times and durations. */
#pragma once

#include "core/wire/types.h"

static inline yk_time yk_earlier(yk_time a, yk_time b)
{
    return a < b ? a : b;
}

static inline yk_time yk_time_clamp(yk_time value, yk_time low, yk_time high)
{
    return value < low ? low : yk_earlier(value, high);
}
