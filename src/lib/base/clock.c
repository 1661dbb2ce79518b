#include "base/clock.h"

#include <time.h>

static int64_t read_clock(clockid_t clock)
{
    struct timespec time;

    clock_gettime(clock, &time);
    return (int64_t)time.tv_sec * 1000000000 + time.tv_nsec;
}

uint64_t yk_now(void)
{
    return (uint64_t)read_clock(CLOCK_MONOTONIC);
}

int64_t yk_wall_now(void)
{
    return read_clock(CLOCK_REALTIME);
}
