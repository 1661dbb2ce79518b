#include "control/database/log_clock.h"

#include <stdio.h>

#include "base/duration.h"

#define TOLERANCE_MS (INT64_C(3600) * 1000) /* smaller steps are corrections, or reboots */
#define SUSPICIOUS_MS (30 * YK_DAY_MS)      /* shorter gaps are ordinary downtime */

static int64_t earlier(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

struct yk_log_clock yk_log_clock_at(int64_t wall_ms)
{
    return (struct yk_log_clock){.trusted = wall_ms, .last_wall = wall_ms};
}

static bool is_plausible(int64_t gap_ms, enum yk_clock_verdict verdict)
{
    return verdict != YK_CLOCK_DISPUTED && gap_ms >= -TOLERANCE_MS &&
           gap_ms <= (verdict == YK_CLOCK_CONFIRMED ? YK_LOG_CLOCK_DOWNTIME_MS : TOLERANCE_MS);
}

/* Later forward jumps do not restart a probation, or it would never end on a host that is switched
 * off every night. They get their own afterwards. */
static void serve_probation(struct yk_log_clock *clock, const struct yk_clock_reading *now,
                            int64_t elapsed_ms)
{
    clock->candidate += elapsed_ms;
    if (clock->probation == 0 || now->verdict == YK_CLOCK_DISPUTED ||
        now->wall_ms < clock->candidate - TOLERANCE_MS) {
        clock->candidate = now->wall_ms;
        clock->probation = YK_LOG_CLOCK_PROBATION_MS;
    } else if (elapsed_ms < clock->probation) {
        clock->probation -= elapsed_ms;
    } else {
        clock->trusted = clock->candidate;
        clock->probation = 0;
        if (is_plausible(now->wall_ms - clock->trusted, now->verdict)) {
            clock->jump = 0;
        }
    }
}

void yk_log_clock_advance(struct yk_log_clock *clock, const struct yk_clock_reading *now,
                          int64_t elapsed_ms)
{
    int64_t step_ms = now->wall_ms - clock->last_wall - elapsed_ms;

    clock->trusted += elapsed_ms;
    clock->last_wall = now->wall_ms;
    if (is_plausible(now->wall_ms - clock->trusted, now->verdict)) {
        *clock = yk_log_clock_at(now->wall_ms);
        return;
    }
    if (step_ms > SUSPICIOUS_MS || step_ms < -TOLERANCE_MS) {
        clock->jump = step_ms;
    }
    serve_probation(clock, now, elapsed_ms);
}

int64_t yk_log_clock_cutoff(const struct yk_log_clock *clock, const struct yk_clock_reading *now,
                            int64_t days)
{
    return now->verdict == YK_CLOCK_DISPUTED
               ? INT64_MIN
               : earlier(clock->trusted, now->wall_ms) - days * YK_DAY_MS;
}

void yk_log_clock_describe(char *out, size_t capacity, int64_t jump_ms, const char *remedy)
{
    char distance[YK_DURATION_MAX];

    out[0] = 0;
    if (jump_ms != 0) {
        snprintf(out, capacity,
                 "the control server's clock has jumped %s by %s; old log entries are kept for "
                 "now; if the date is wrong, %s",
                 jump_ms > 0 ? "forward" : "back",
                 yk_duration(distance, yk_clock_distance(jump_ms)), remedy);
    }
}
