/* log_clock.h - the time by which log entries expire (docs/install/time.md). It advances while
 * the server runs, and follows a jump of the wall clock only when there is reason to trust it. */
#pragma once

#include "control/core/model/clock_check.h"

#define YK_DAY_MS (INT64_C(24) * 3600 * 1000)
#define YK_LOG_CLOCK_PROBATION_MS (7 * YK_DAY_MS) /* running time until a jump is trusted */
#define YK_LOG_CLOCK_DOWNTIME_MS (7 * YK_DAY_MS)  /* trusted at once if the nodes agree */

/* Unix times and durations in milliseconds. Stored in the database with each save. */
struct yk_log_clock {
    int64_t trusted;
    int64_t last_wall;
    int64_t candidate; /* becomes `trusted` when the probation ends */
    int64_t probation; /* running time left; 0: there is no candidate */
    int64_t jump;      /* the last large jump that is still in doubt; 0: none */
};

/* A clock that trusts this time. */
struct yk_log_clock yk_log_clock_at(int64_t wall_ms);
/* Advances the clock by the time that the server has run since the last call. */
void yk_log_clock_advance(struct yk_log_clock *clock, const struct yk_clock_reading *now,
                          int64_t elapsed_ms);
/* Entries older than the result have expired. INT64_MIN: none may be deleted now. */
int64_t yk_log_clock_cutoff(const struct yk_log_clock *clock, const struct yk_clock_reading *now,
                            int64_t days);
/* Writes the note about `jump`, or "" if there is none. */
void yk_log_clock_describe(char *out, size_t capacity, int64_t jump_ms, const char *remedy);
