#include "control/database/log_clock.h"
#include "lib/suite.h"

#define START_MS INT64_C(1800000000000)
#define HOUR_MS (YK_DAY_MS / 24)
#define YEARS_MS (YK_DAY_MS * 365 * 5)

static struct yk_log_clock log_clock;
static struct yk_clock_reading now;

static void start(enum yk_clock_verdict verdict)
{
    now = (struct yk_clock_reading){.wall_ms = START_MS, .verdict = verdict};
    log_clock = yk_log_clock_at(START_MS);
}

static void jump(int64_t ms)
{
    now.wall_ms += ms;
    yk_log_clock_advance(&log_clock, &now, 0);
}

static void run_for(int64_t ms)
{
    now.wall_ms += ms;
    yk_log_clock_advance(&log_clock, &now, ms);
}

static int64_t cutoff(void)
{
    return yk_log_clock_cutoff(&log_clock, &now, 0);
}

START_TEST(running_time_and_small_corrections_count)
{
    start(YK_CLOCK_UNKNOWN);
    run_for(100 * YK_DAY_MS);
    jump(HOUR_MS);
    ck_assert_int_eq(yk_log_clock_cutoff(&log_clock, &now, 90),
                     START_MS + 10 * YK_DAY_MS + HOUR_MS);
    ck_assert_int_eq(log_clock.jump, 0);
}
END_TEST

START_TEST(a_jump_counts_only_after_its_probation_even_if_the_nodes_jumped_too)
{
    for (int verdict = YK_CLOCK_UNKNOWN; verdict <= YK_CLOCK_CONFIRMED; verdict++) {
        start((enum yk_clock_verdict)verdict);
        jump(YEARS_MS);
        ck_assert_int_eq(cutoff(), START_MS);
        run_for(YK_LOG_CLOCK_PROBATION_MS - 1);
        ck_assert_int_eq(cutoff(), START_MS + YK_LOG_CLOCK_PROBATION_MS - 1);
        ck_assert_int_eq(log_clock.jump, YEARS_MS);
        run_for(1);
        ck_assert_int_eq(cutoff(), now.wall_ms);
        ck_assert_int_eq(log_clock.jump, 0);
    }
}
END_TEST

START_TEST(a_disputed_clock_never_counts)
{
    start(YK_CLOCK_DISPUTED);
    jump(YEARS_MS);
    run_for(2 * YK_LOG_CLOCK_PROBATION_MS);
    ck_assert_int_eq(cutoff(), INT64_MIN);
    now.verdict = YK_CLOCK_UNKNOWN;
    run_for(HOUR_MS);
    ck_assert_int_eq(cutoff(), now.wall_ms - YEARS_MS);
}
END_TEST

START_TEST(a_corrected_clock_is_trusted_again_at_once)
{
    for (int sign = -1; sign <= 1; sign += 2) {
        start(YK_CLOCK_UNKNOWN);
        jump(sign * YEARS_MS);
        run_for(YK_DAY_MS);
        ck_assert_int_le(cutoff(), START_MS + YK_DAY_MS);
        ck_assert_int_eq(log_clock.jump, sign * YEARS_MS);
        jump(-sign * YEARS_MS);
        ck_assert_int_eq(cutoff(), START_MS + YK_DAY_MS);
        ck_assert_int_eq(log_clock.jump, 0);
    }
}
END_TEST

START_TEST(a_second_jump_does_not_share_the_probation_of_the_first)
{
    start(YK_CLOCK_UNKNOWN);
    jump(YK_DAY_MS);
    run_for(YK_LOG_CLOCK_PROBATION_MS - 1);
    jump(YEARS_MS);
    run_for(1);
    run_for(HOUR_MS);
    ck_assert_int_eq(cutoff(), now.wall_ms - YEARS_MS);
}
END_TEST

START_TEST(entries_expire_on_a_host_that_is_off_every_night)
{
    for (int verdict = YK_CLOCK_UNKNOWN; verdict <= YK_CLOCK_CONFIRMED; verdict++) {
        start((enum yk_clock_verdict)verdict);
        for (int day = 0; day < 365; day++) {
            jump(16 * HOUR_MS);
            run_for(8 * HOUR_MS);
            ck_assert_int_ge(cutoff(),
                             now.wall_ms - (verdict == YK_CLOCK_CONFIRMED ? 0 : 30 * YK_DAY_MS));
            ck_assert_int_eq(log_clock.jump, 0);
        }
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        running_time_and_small_corrections_count,
        a_jump_counts_only_after_its_probation_even_if_the_nodes_jumped_too,
        a_disputed_clock_never_counts,
        a_corrected_clock_is_trusted_again_at_once,
        a_second_jump_does_not_share_the_probation_of_the_first,
        entries_expire_on_a_host_that_is_off_every_night,
        NULL};

    return suite_main("log clock", tests);
}
