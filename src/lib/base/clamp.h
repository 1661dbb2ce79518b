/* clamp.h - limits a number to a range. */
#pragma once

static inline double yk_clamp(double value, double low, double high)
{
    return value < low ? low : value > high ? high : value;
}
