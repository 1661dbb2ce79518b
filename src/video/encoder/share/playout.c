#include "encoder/share/playout.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

/* The audio track absorbs this much in a period without a gap. It follows a drift of 1,000 ppm. */
#define STEP_US 3000

/* A lag that has used up half of the delay endangers the sound anyway, so it counts at once. */
static void end_period(struct yk_playout *playout)
{
    int64_t growth = playout->lowest - playout->lag;

    assert(growth >= 0);
    playout->lag += growth > YK_PLAYOUT_DELAY_US / 2 ? growth : MIN(growth, STEP_US);
}

bool yk_playout_note(struct yk_playout *playout, int64_t time, int64_t now)
{
    int64_t lag = now - time;

    if (!playout->has_begun) {
        *playout = (struct yk_playout){true, lag, lag, now + YK_PLAYOUT_PERIOD_US};
    }
    if (llabs(lag - playout->lag) > YK_PLAYOUT_JUMP_MAX_US) {
        return false;
    }
    if (now >= playout->period_ends_at) {
        end_period(playout);
        playout->period_ends_at = now + YK_PLAYOUT_PERIOD_US;
        playout->lowest = lag;
    }
    playout->lowest = MIN(playout->lowest, lag);
    playout->lag = MIN(playout->lag, lag);
    return true;
}

int64_t yk_playout_due(const struct yk_playout *playout, int64_t time)
{
    assert(playout->has_begun);
    return time + playout->lag + YK_PLAYOUT_DELAY_US;
}
