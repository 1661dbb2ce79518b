/* duration.h - durations as text for people. */
#pragma once

#include <stdint.h>

#define YK_DURATION_MAX 32 /* bytes of the text */

/* Writes a duration in a suitable unit: "400 ms", "1.5 s", "12 s", "5 min", "3 h", "9 days". `out`
 * needs YK_DURATION_MAX bytes and is returned. */
const char *yk_duration(char *out, uint64_t nanoseconds);
