#include "screen/ts/clock.h"

#include <float.h>

#include "screen/ts/pids.h"

#define PERIOD_S 0.5
#define PERIOD_MIN (100 * YK_MS) /* of arrival time */
#define EARLIEST_PERIODS 5       /* with the current one, which may have just begun */
#define OUTLIERS_MAX 4           /* periods; stalls and keyframes must not raise the hold */
#define PERIODS_PER_OUTLIER 3

static double seconds_since(yk_time origin, yk_time at)
{
    return (double)(int64_t)(at - origin) / YK_SECOND;
}

static double lateness(const struct yk_clock *clock, double timestamp, yk_time at)
{
    return seconds_since(clock->origin, at) - clock->elapsed -
           yk_timestamp_diff(timestamp, clock->timestamp);
}

static size_t period_count(const struct yk_clock *clock, size_t limit)
{
    return clock->count < limit ? (size_t)clock->count : limit;
}

/* `age` 0 is the current period. */
static size_t place_of(const struct yk_clock *clock, size_t age)
{
    return (size_t)((clock->count - 1 - age) % YK_CLOCK_PERIODS);
}

/* Periods are aligned to the timestamps, so that they are the same on every screen. What
 * arrives at once after a stall is one period, and so one outlier. */
static bool begins_period(const struct yk_clock *clock, double timestamp, yk_time at)
{
    return at - clock->begun_at >= PERIOD_MIN &&
           yk_timestamp_diff(timestamp, clock->timestamp) > 0 &&
           (int64_t)(timestamp / PERIOD_S) != (int64_t)(clock->timestamp / PERIOD_S);
}

void yk_clock_frame(struct yk_clock *clock, double timestamp, yk_time at)
{
    struct yk_clock_period *period;
    double late;

    if (clock->count == 0) {
        clock->origin = at;
        clock->timestamp = timestamp;
    }
    if (clock->count == 0 || begins_period(clock, timestamp, at)) {
        clock->begun_at = at;
        clock->elapsed += yk_timestamp_diff(timestamp, clock->timestamp);
        clock->timestamp = timestamp;
        clock->periods[clock->count++ % YK_CLOCK_PERIODS] =
            (struct yk_clock_period){.earliest = DBL_MAX, .latest = -DBL_MAX};
    }
    period = &clock->periods[place_of(clock, 0)];
    late = lateness(clock, timestamp, at);
    period->earliest = late < period->earliest ? late : period->earliest;
}

void yk_clock_limit(struct yk_clock *clock, double timestamp, yk_time at)
{
    if (clock->count > 0) {
        struct yk_clock_period *period = &clock->periods[place_of(clock, 0)];
        double late = lateness(clock, timestamp, at);

        period->latest = late > period->latest ? late : period->latest;
    }
}

static double earliest(const struct yk_clock *clock)
{
    double found = DBL_MAX;

    for (size_t age = 0; age < period_count(clock, EARLIEST_PERIODS); age++) {
        double value = clock->periods[place_of(clock, age)].earliest;

        found = value < found ? value : found;
    }
    return found;
}

/* The latest data of all periods but a few outliers. */
static double usual_latest(const struct yk_clock *clock)
{
    size_t count = period_count(clock, YK_CLOCK_PERIODS), outliers = count / PERIODS_PER_OUTLIER;
    double top[OUTLIERS_MAX + 1] = {-DBL_MAX, -DBL_MAX, -DBL_MAX, -DBL_MAX, -DBL_MAX};

    for (size_t i = 0; i < count; i++) {
        double value = clock->periods[i].latest;

        for (size_t rank = 0; rank <= OUTLIERS_MAX; rank++) {
            double lower = value < top[rank] ? value : top[rank];

            top[rank] = value < top[rank] ? top[rank] : value;
            value = lower;
        }
    }
    return top[outliers < OUTLIERS_MAX ? outliers : OUTLIERS_MAX];
}

double yk_clock_hold(const struct yk_clock *clock, double wanted)
{
    double needed;

    if (clock->count == 0) {
        return 0;
    }
    needed = usual_latest(clock) - earliest(clock);
    needed = needed < YK_CLOCK_HOLD_MAX_S ? needed : YK_CLOCK_HOLD_MAX_S;
    return needed > wanted ? needed : wanted;
}

double yk_clock_position(const struct yk_clock *clock, double wanted_hold, yk_time now)
{
    if (clock->count == 0) {
        return 0;
    }
    return clock->timestamp - clock->elapsed + seconds_since(clock->origin, now) - earliest(clock) -
           yk_clock_hold(clock, wanted_hold);
}
