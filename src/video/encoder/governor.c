#include "encoder/governor.h"

#include <assert.h>
#include <math.h>

#define SECOND 1000000

/* Shares of the time. */
#define LOAD_MAX 0.9
#define LOAD_TARGET 0.8
#define STALLED_MAX 0.1
#define UNSENT_MAX 0.03
#define LOST_MAX 0.2
#define WAITED_MIN 0.5  /* if decoding is the limit */
#define RESTED_MAX 0.75 /* a film of 24 frames in a signal of 60 stays below it */

#define STEP_DOWN_PRESSURE 3 /* two bad seconds out of three */
#define STEP_UP_SECONDS 8    /* doubled by each failure */
#define FAILURES_MAX 6
#define TRIAL_SECONDS 120
/* The estimate of a step's cost may be too high, so a step that seems not to fit is also tried. */
#define UNLIKELY_WAIT_FACTOR 6

/* Of the frames that the last step sends. The gap between the two absorbs the noise. */
#define AS_GOOD_MIN 0.9
#define STILL_AS_GOOD_MIN 0.8

#define EFFORT_COST 0.8    /* of each effort, relative to the one before */
#define SCALE_EXPONENT 1.5 /* below 2, because decoding may get no cheaper */

static const struct yk_reduction steps[YK_GOVERNOR_STEPS] = {
    {YK_EFFORT_HIGH, 1, 1},          {YK_EFFORT_MEDIUM, 1, 1},
    {YK_EFFORT_LOW, 1, 1},           {YK_EFFORT_MINIMAL, 1, 1},
    {YK_EFFORT_MINIMAL, 2.0 / 3, 1}, {YK_EFFORT_LOW, 1, 2},
    {YK_EFFORT_MINIMAL, 2.0 / 3, 2}, {YK_EFFORT_MINIMAL, 1.0 / 2, 2},
    {YK_EFFORT_MINIMAL, 1.0 / 3, 2}, {YK_EFFORT_MINIMAL, 1.0 / 4, 2},
};

static int clamp(int value, int low, int high)
{
    return value < low ? low : value > high ? high : value;
}

static struct yk_reduction reduction_at(const struct yk_governor *governor, int step)
{
    const struct yk_reduction *most = &governor->most;

    assert(step >= 0 && step < YK_GOVERNOR_STEPS && governor->first_effort <= most->effort &&
           most->scale > 0);
    if (steps[step].scale == 1 && steps[step].rate_divisor > most->rate_divisor) {
        step--; /* the size must not return unless the rate falls */
    }

    struct yk_reduction reduction = {
        .effort = clamp((int)steps[step].effort, (int)governor->first_effort, (int)most->effort),
        .scale = fmax(steps[step].scale, most->scale),
        .rate_divisor = clamp(steps[step].rate_divisor, 1, most->rate_divisor)};

    /* A smaller picture leaves the time not to blur it as well. */
    if (reduction.scale < 1 && reduction.effort == YK_EFFORT_MINIMAL) {
        reduction.effort = YK_EFFORT_LOW;
    }
    return reduction;
}

struct yk_reduction yk_governor_reduction(const struct yk_governor *governor)
{
    return reduction_at(governor, governor->step);
}

/* An estimate, relative to the current step. */
static double cost_of(const struct yk_governor *governor, int step)
{
    struct yk_reduction from = yk_governor_reduction(governor), to = reduction_at(governor, step);

    return pow(EFFORT_COST, (int)to.effort - (int)from.effort) *
           pow(to.scale / from.scale, SCALE_EXPONENT) * from.rate_divisor / to.rate_divisor;
}

/* The nearest step in that direction that changes something, or else the last one. */
static int next_step(const struct yk_governor *governor, int direction)
{
    int step = governor->step;

    while (cost_of(governor, step) == 1 && step + direction >= 0 &&
           step + direction < YK_GOVERNOR_STEPS) {
        step += direction;
    }
    return step;
}

static void move_to(struct yk_governor *governor, int step)
{
    governor->step = step;
    governor->pressure = governor->roomy_seconds = governor->easy_seconds = 0;
}

static void step_down(struct yk_governor *governor)
{
    int next = next_step(governor, 1);

    for (int step = governor->step; step < next && governor->trial_seconds > 0; step++) {
        governor->failures[step] = clamp(governor->failures[step] + 1, 0, FAILURES_MAX);
    }
    move_to(governor, next);
}

/* Less encoding does not help a slow decoder. Returns to the first step that sent as much. */
static void undo_vain_steps(struct yk_governor *governor, double share)
{
    for (int step = 0; step < governor->step; step++) {
        if (governor->shares[step] >= AS_GOOD_MIN * share) {
            governor->best_share = share;
            move_to(governor, step);
            return;
        }
    }
}

static int wait_for(const struct yk_governor *governor, int step)
{
    return STEP_UP_SECONDS << governor->failures[step];
}

static bool has_room_for(const struct yk_governor *governor, int step)
{
    return governor->roomy_seconds >= wait_for(governor, step) &&
           governor->peak * cost_of(governor, step) < LOAD_TARGET;
}

static void look_for_room(struct yk_governor *governor, double load)
{
    int step = next_step(governor, -1);
    bool is_easy = !governor->is_overloaded && load < LOAD_TARGET;
    bool is_roomy = is_easy && load * cost_of(governor, step) < LOAD_TARGET;

    governor->peak = governor->roomy_seconds > 0 ? fmax(governor->peak, load) : load;
    governor->roomy_seconds = is_roomy ? governor->roomy_seconds + 1 : 0;
    governor->easy_seconds = is_easy ? governor->easy_seconds + 1 : 0;
    if (!has_room_for(governor, step) &&
        governor->easy_seconds < UNLIKELY_WAIT_FACTOR * wait_for(governor, step)) {
        return;
    }
    while (step > 0 && has_room_for(governor, step - 1)) {
        step--;
    }
    governor->trial_seconds = TRIAL_SECONDS;
    move_to(governor, step);
}

static void count_losses(struct yk_governor *governor, bool is_losing)
{
    governor->losing_seconds =
        clamp(governor->losing_seconds + (is_losing ? 1 : -1), 0, YK_TOO_SLOW_SECONDS);
    if (governor->losing_seconds == 0 || governor->losing_seconds == YK_TOO_SLOW_SECONDS) {
        governor->is_too_slow = is_losing;
    }
}

/* A single stall counts as one second, however long it was. */
static void end_second(struct yk_governor *governor, double length)
{
    const struct yk_governor_second *second = &governor->second;
    double load = (double)second->busy / length;
    double stalled = (double)second->stalled / length;
    double share = (double)second->sent / length;
    double unsent = load > LOAD_MAX ? 1 - share : 0;
    bool is_at_best = governor->best_share > 0 && share >= STILL_AS_GOOD_MIN * governor->best_share;
    bool can_step_down = !is_at_best && cost_of(governor, YK_GOVERNOR_STEPS - 1) < 1;
    /* A step that viewers can see is taken only when frames are lost. */
    bool needs_step =
        stalled > STALLED_MAX ||
        (yk_governor_reduction(governor).effort < YK_EFFORT_LOW ? load > LOAD_MAX
                                                                : unsent > UNSENT_MAX);

    governor->is_overloaded = load > LOAD_MAX || stalled > STALLED_MAX;
    governor->is_at_last_step = !can_step_down;
    governor->pressure = clamp(governor->pressure + (needs_step ? 2 : -1), 0, STEP_DOWN_PRESSURE);
    count_losses(governor, !can_step_down && fmax(stalled, unsent) > LOST_MAX);
    if (governor->trial_seconds > 0 && --governor->trial_seconds == 0) {
        for (int step = governor->step; step < YK_GOVERNOR_STEPS; step++) {
            governor->failures[step] = 0;
        }
    }
    if (can_step_down && governor->pressure == STEP_DOWN_PRESSURE) {
        governor->shares[governor->step] = share;
        governor->best_share = 0;
        step_down(governor);
    } else if (!is_at_best && governor->pressure == STEP_DOWN_PRESSURE &&
               (double)second->waited > WAITED_MIN * length) {
        undo_vain_steps(governor, share);
    } else if (governor->step > 0) {
        look_for_room(governor, (double)(second->busy - second->busy_at_rest) /
                                    (length - (double)second->rested));
    }
}

/* A still picture loses only repeats, and leaves open what motion would cost. */
static void end_still_second(struct yk_governor *governor)
{
    governor->is_overloaded = false;
    governor->pressure = 0;
    count_losses(governor, false);
}

bool yk_governor_count(struct yk_governor *governor, struct yk_governor_work work, int64_t now)
{
    int step = governor->step;

    if (governor->second_start == 0) {
        governor->second_start = governor->counted_at = now - work.busy;
    }
    governor->second.busy += work.busy;
    governor->second.stalled += work.stalled;
    governor->second.sent += work.sent;
    governor->second.waited += work.waited;
    if (work.is_rest) {
        governor->second.rested += now - governor->counted_at;
        governor->second.busy_at_rest += work.busy;
    }
    governor->counted_at = now;

    double length = (double)(now - governor->second_start);

    if (length < SECOND) {
        return false;
    }
    if ((double)governor->second.rested > RESTED_MAX * length) {
        end_still_second(governor);
    } else {
        end_second(governor, length);
    }
    governor->second = (struct yk_governor_second){0};
    governor->second_start = now;
    return governor->step != step;
}

void yk_governor_restart(struct yk_governor *governor)
{
    governor->is_overloaded = governor->is_too_slow = false;
    governor->second = (struct yk_governor_second){0};
    governor->second_start = governor->losing_seconds = 0;
    governor->best_share = 0;
    move_to(governor, governor->step);
}

void yk_governor_next_file(struct yk_governor *governor)
{
    if (governor->is_too_slow) {
        governor->losing_seconds = 1;
    }
}
