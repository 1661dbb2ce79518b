/* The choice of an HLS variant. */
#include "encoder/network/network_ladder.h"

#include "lib/suite.h"

#define SECOND INT64_C(1000000)
#define SEGMENT (2 * SECOND)

static struct yk_ladder ladder;
static int64_t now;

static void begin(void)
{
    ladder = (struct yk_ladder){.rates = {2000, 500, 8000, 4000}, .count = 4};
    now = SECOND;
    ck_assert_int_eq(yk_ladder_choose(&ladder, now), 2);
}

/* The highest variant downloads at `top_speed`, and the others at `speed`. Counts the changes. */
static int play(int seconds, int64_t speed, int64_t top_speed)
{
    int changes = 0;

    for (int64_t end = now + seconds * SECOND; now < end;) {
        int64_t busy = SEGMENT * ladder.rate / (ladder.rate == 8000 ? top_speed : speed);

        yk_ladder_count(&ladder, busy, SEGMENT);
        now += busy > SEGMENT ? busy : SEGMENT;
        if (yk_ladder_review(&ladder, true, now)) {
            (void)yk_ladder_choose(&ladder, now);
            changes++;
        }
    }
    return changes;
}

START_TEST(it_steps_down_to_what_fits_and_stays_there)
{
    begin();
    ck_assert_int_eq(play(600, 8000, 8000), 0);
    ck_assert(!yk_ladder_is_reduced(&ladder));
    ck_assert_int_eq(play(12, 3000, 3000) + play(3600, 3000, 3000), 1);
    ck_assert_int_eq(ladder.rate, 2000);
    ck_assert(yk_ladder_is_reduced(&ladder));
}
END_TEST

START_TEST(it_returns_once_there_has_been_room_for_a_while)
{
    begin();
    play(30, 100, 100);
    ck_assert_int_eq(ladder.rate, 500);
    ck_assert(!yk_ladder_step_down(&ladder, now));
    for (int i = 0; i < 10; i++) {
        ck_assert_int_eq(play(18, 20000, 20000) + play(12, 600, 600), 0);
    }
    ck_assert_int_eq(play(45, 20000, 20000), 1);
    ck_assert_int_eq(ladder.rate, 8000);
}
END_TEST

START_TEST(failed_attempts_become_rare)
{
    begin();
    ck_assert_int_eq(play(3000, 50000, 6000), 1 + 2 * 4);
    ck_assert_int_le(play(7200, 50000, 6000), 2 * 4);
}
END_TEST

START_TEST(a_deferred_step_up_applies_to_the_next_connection)
{
    begin();
    ck_assert(yk_ladder_step_down(&ladder, now));
    ck_assert_int_eq(yk_ladder_choose(&ladder, now), 3);
    yk_ladder_count(&ladder, SECOND, 60 * SECOND);
    ck_assert(!yk_ladder_review(&ladder, false, now + 60 * SECOND));
    ck_assert_int_eq(yk_ladder_choose(&ladder, now + 90 * SECOND), 2);
}
END_TEST

START_TEST(a_stream_without_variants_never_changes)
{
    for (int count = 0; count <= 2; count++) {
        ladder = (struct yk_ladder){.count = count}; /* none states its rate */
        yk_ladder_count(&ladder, 60 * SECOND, SECOND);
        ck_assert(!yk_ladder_review(&ladder, true, 60 * SECOND));
        ck_assert(!yk_ladder_step_down(&ladder, 60 * SECOND) && !yk_ladder_is_reduced(&ladder));
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {it_steps_down_to_what_fits_and_stays_there,
                                  it_returns_once_there_has_been_room_for_a_while,
                                  failed_attempts_become_rare,
                                  a_deferred_step_up_applies_to_the_next_connection,
                                  a_stream_without_variants_never_changes,
                                  NULL};

    return suite_main("network_ladder", tests);
}
