#include "encoder/frame_rate.h"

#include <math.h>
#include <stddef.h>

#include "media/encoder_settings.h"

#define SECOND 1000000
#define WINDOWS_TO_RISE 2
#define WINDOWS_TO_FALL 5
#define SNAP_FACTOR 1.05
#define NTSC_PRECISION 0.0002
#define CLOCK_RATE_MIN 300 /* a higher base rate is the container's clock */

static bool is_near(double a, double b, double factor)
{
    return a <= b * factor && b <= a * factor;
}

/* The common rate that a measured one stands for, or else the next whole number. */
static double snap(double rate)
{
    static const double common[] = {24, 25, 30, 48, 50, 60, 100, 120};
    double best = common[0];

    for (size_t i = 1; i < sizeof common / sizeof *common; i++) {
        best = fabs(common[i] - rate) < fabs(best - rate) ? common[i] : best;
    }
    if (is_near(rate, YK_NTSC_RATE(best), 1 + NTSC_PRECISION)) {
        return YK_NTSC_RATE(best);
    }
    return is_near(rate, best, SNAP_FACTOR) ? best : round(rate);
}

double yk_frame_rate_of_file(double base, double average)
{
    bool has_base = base > 0 && base < CLOCK_RATE_MIN;

    if (!(average > 0)) {
        return has_base ? base : 0;
    }
    if (has_base && is_near(base, average, YK_RATE_TOLERANCE)) {
        return base;
    }
    if (has_base && is_near(base, 2 * average, 1 + NTSC_PRECISION)) {
        return base / 2; /* the timestamps count fields */
    }
    /* The rate varies, so leave room for the fast parts. */
    if (has_base && base > average && base >= YK_NTSC_RATE(24) && base <= YK_FRAME_RATE_MAX) {
        return base;
    }
    return average > YK_FRAME_RATE_DEFAULT * SNAP_FACTOR ? YK_FRAME_RATE_MAX
                                                         : YK_FRAME_RATE_DEFAULT;
}

static void end_window(struct yk_rate_meter *meter, double measured)
{
    if (is_near(measured, meter->rate, YK_RATE_TOLERANCE)) {
        meter->trend = 0;
    } else if (measured > meter->rate) {
        meter->trend = meter->trend > 0 ? meter->trend + 1 : 1;
    } else {
        meter->trend = meter->only_rises ? 0 : meter->trend < 0 ? meter->trend - 1 : -1;
    }
    if (meter->rate == 0 || meter->trend == WINDOWS_TO_RISE || meter->trend == -WINDOWS_TO_FALL) {
        meter->rate = snap(measured);
        meter->trend = 0;
    }
}

void yk_rate_meter_add(struct yk_rate_meter *meter, int64_t pts)
{
    int64_t window = meter->rate == 0 ? SECOND / 2 : SECOND;

    if (meter->frames == 0 || pts < meter->last || pts - meter->last > SECOND) {
        meter->frames = 0;
    } else if (pts - meter->start >= window) {
        end_window(meter, (double)meter->frames * SECOND / (double)(pts - meter->start));
        meter->frames = 0;
    }
    if (meter->frames++ == 0) {
        meter->start = pts;
    }
    meter->last = pts;
}
