#include "encoder/share/playout.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/param.h>

/* The audio track absorbs this much in a period without a gap. It follows a drift of 1,000 ppm. */
#define STEP_US 3000
#define LATE_PERCENT 10
/* Each change of the delay is audible, so the way back is harder. */
#define LATE_US 200000
#define LATE_PERIODS 2
#define PUNCTUAL_US 150000
#define PUNCTUAL_PERIODS 3

/* A presenter sends one batch for each round trip, so a long one makes sound late. */
static void choose_delay(struct yk_playout *playout)
{
    bool is_late = 100 * playout->late_sounds > LATE_PERCENT * playout->sounds;

    playout->misfits = is_late == playout->is_long ? 0 : playout->misfits + 1;
    if (playout->misfits == (is_late ? LATE_PERIODS : PUNCTUAL_PERIODS)) {
        playout->is_long = is_late;
        playout->misfits = 0;
    }
    playout->sounds = playout->late_sounds = 0;
}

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
        *playout = (struct yk_playout){.has_begun = true,
                                       .lag = lag,
                                       .lowest = lag,
                                       .period_ends_at = now + YK_PLAYOUT_PERIOD_US};
    }
    if (llabs(lag - playout->lag) > YK_PLAYOUT_JUMP_MAX_US) {
        return false;
    }
    if (now >= playout->period_ends_at) {
        end_period(playout);
        choose_delay(playout);
        playout->period_ends_at = now + YK_PLAYOUT_PERIOD_US;
        playout->lowest = lag;
    }
    playout->lowest = MIN(playout->lowest, lag);
    playout->lag = MIN(playout->lag, lag);
    return true;
}

void yk_playout_note_sound(struct yk_playout *playout, int64_t time, int64_t now)
{
    playout->sounds++;
    playout->late_sounds += now - time - playout->lag > (playout->is_long ? PUNCTUAL_US : LATE_US);
}

int64_t yk_playout_due(const struct yk_playout *playout, int64_t time)
{
    assert(playout->has_begun);
    return time + playout->lag +
           (playout->is_long ? YK_PLAYOUT_LONG_DELAY_US : YK_PLAYOUT_DELAY_US);
}
