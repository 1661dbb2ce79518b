#include "encoder/network/network_ladder.h"

#include <assert.h>
#include <sys/param.h>

#define SECOND INT64_C(1000000)
#define SAMPLE_US (5 * SECOND)
#define OVERLOAD 1.15 /* a server that sends segments while it produces them causes a load of 1 */
#define TARGET_LOAD 0.75
#define LOAD_MIN 0.001
#define CALM_US (30 * SECOND) /* before a step up; four times as long after each setback */
#define SETBACKS_MAX 3
#define PROVEN_US (300 * SECOND) /* a step up that lasts this long was right */

/* The index of the highest rate within the limit, or else of the lowest. */
static int find_within(const struct yk_ladder *ladder, double limit)
{
    int best = -1, lowest = 0;

    for (int i = 0; i < ladder->count; i++) {
        int64_t rate = ladder->rates[i];

        if ((double)rate <= limit && (best < 0 || rate > ladder->rates[best])) {
            best = i;
        }
        if (rate < ladder->rates[lowest]) {
            lowest = i;
        }
    }
    return best >= 0 ? best : lowest;
}

static int find_highest(const struct yk_ladder *ladder)
{
    return find_within(ladder, (double)INT64_MAX);
}

static int64_t rate_that_fits(const struct yk_ladder *ladder, double load)
{
    double limit = (double)ladder->rate * TARGET_LOAD / MAX(load, LOAD_MIN);

    return ladder->rates[find_within(ladder, limit)];
}

static double load_of(const struct yk_ladder *ladder)
{
    return (double)ladder->busy / (double)MAX(ladder->played, 1);
}

static void set_limit(struct yk_ladder *ladder, int64_t rate)
{
    ladder->is_limited = rate < ladder->rates[find_highest(ladder)];
    ladder->limit = rate;
}

int yk_ladder_choose(struct yk_ladder *ladder, int64_t now)
{
    int index;

    assert(ladder->count > 0 && ladder->count <= YK_LADDER_MAX);
    index = ladder->is_limited ? find_within(ladder, (double)ladder->limit) : find_highest(ladder);
    if (ladder->rates[index] != ladder->rate) {
        ladder->rate = ladder->rates[index];
        ladder->busy = ladder->played = 0;
        ladder->calm_since = now;
    }
    return index;
}

bool yk_ladder_is_reduced(const struct yk_ladder *ladder)
{
    return ladder->count > 0 && ladder->rate < ladder->rates[find_highest(ladder)];
}

void yk_ladder_count(struct yk_ladder *ladder, int64_t busy, int64_t played)
{
    ladder->busy += busy;
    ladder->played += played;
}

bool yk_ladder_step_down(struct yk_ladder *ladder, int64_t now)
{
    int64_t rate =
        ladder->count > 0 ? rate_that_fits(ladder, MAX(load_of(ladder), 1)) : ladder->rate;

    if (rate >= ladder->rate) {
        return false;
    }
    if (ladder->raised_at != 0) {
        ladder->setbacks =
            now - ladder->raised_at < PROVEN_US ? MIN(ladder->setbacks + 1, SETBACKS_MAX) : 0;
    }
    ladder->raised_at = 0;
    set_limit(ladder, rate);
    return true;
}

bool yk_ladder_review(struct yk_ladder *ladder, bool may_step_up, int64_t now)
{
    double load = load_of(ladder);
    int64_t rate;

    if (ladder->count == 0 || MAX(ladder->busy, ladder->played) < SAMPLE_US) {
        return false;
    }
    if (load > OVERLOAD && yk_ladder_step_down(ladder, now)) {
        return true;
    }
    ladder->busy = ladder->played = 0;
    rate = rate_that_fits(ladder, load);
    if (rate <= ladder->rate) {
        ladder->calm_since = now;
        return false;
    }
    if (now - ladder->calm_since < CALM_US << 2 * ladder->setbacks) {
        return false;
    }
    ladder->raised_at = now;
    set_limit(ladder, rate);
    return may_step_up;
}
