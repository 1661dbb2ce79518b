/* clock.h - the clock that gives input its age. Unlike uv_hrtime, it runs during suspend, so a host
 * that wakes up does not take old keystrokes for new ones. */
#pragma once

#include <time.h>

#include "core/wire/types.h"

#define YK_INPUT_CLOCK CLOCK_BOOTTIME

static inline yk_time yk_input_now(void)
{
    struct timespec now = {0};

    (void)clock_gettime(YK_INPUT_CLOCK, &now);
    return (yk_time)now.tv_sec * YK_SECOND + (yk_time)now.tv_nsec;
}
