/* When a presenter's records are due. */
#include "encoder/share/playout.h"

#include "lib/suite.h"

#define SECOND INT64_C(1000000)
#define FRAME (SECOND / 25)

START_TEST(jitter_does_not_move_the_times)
{
    struct yk_playout playout = {0};

    for (int64_t i = 0; i < 1000; i++) {
        ck_assert(yk_playout_note(&playout, i * FRAME, 7 * SECOND + (i + 4) / 5 * 5 * FRAME));
        ck_assert_int_eq(yk_playout_due(&playout, 0), 7 * SECOND + YK_PLAYOUT_DELAY_US);
    }
}
END_TEST

START_TEST(the_delay_stays_level_while_a_clock_drifts)
{
    for (int64_t ppm = -500; ppm <= 500; ppm += 1000) {
        struct yk_playout playout = {0};
        int64_t worst = 0;

        for (int64_t now = 0; now < 8 * 3600 * SECOND; now += FRAME) {
            int64_t time = now + now * ppm / SECOND, error;

            (void)yk_playout_note(&playout, time, now);
            error = llabs(yk_playout_due(&playout, time) - now - YK_PLAYOUT_DELAY_US);
            worst = error > worst ? error : worst;
        }
        ck_assert_int_lt(worst, 5000);
    }
}
END_TEST

START_TEST(a_slow_spell_leaves_no_delay)
{
    struct yk_playout playout = {0};

    ck_assert(yk_playout_note(&playout, 0, 0));
    for (int64_t time = 0; time < 10 * SECOND; time += FRAME) {
        ck_assert(yk_playout_note(&playout, time, time + SECOND));
    }
    ck_assert_int_eq(yk_playout_due(&playout, 0), SECOND + YK_PLAYOUT_DELAY_US);
    ck_assert(yk_playout_note(&playout, 11 * SECOND, 11 * SECOND));
    ck_assert_int_eq(yk_playout_due(&playout, 0), YK_PLAYOUT_DELAY_US);
}
END_TEST

/* Sound arrives in batches from one second to another. Returns the delay afterwards. */
static int64_t play_batches(struct yk_playout *playout, int from, int to, int64_t batch)
{
    for (int64_t time = from * SECOND; time < to * SECOND; time += SECOND / 100) {
        int64_t now = (time + batch - 1) / batch * batch;

        ck_assert(yk_playout_note(playout, time, now));
        yk_playout_note_sound(playout, time, now);
    }
    return yk_playout_due(playout, 0);
}

START_TEST(the_delay_is_long_only_while_sound_keeps_arriving_late)
{
    struct yk_playout playout = {0};

    ck_assert_int_eq(play_batches(&playout, 0, 20, SECOND / 5), YK_PLAYOUT_DELAY_US);
    ck_assert_int_eq(play_batches(&playout, 20, 22, 2 * SECOND), YK_PLAYOUT_DELAY_US);
    ck_assert_int_eq(play_batches(&playout, 22, 30, FRAME), YK_PLAYOUT_DELAY_US);
    ck_assert_int_eq(play_batches(&playout, 30, 37, SECOND / 4), YK_PLAYOUT_LONG_DELAY_US);
    ck_assert_int_eq(play_batches(&playout, 37, 60, SECOND / 5), YK_PLAYOUT_LONG_DELAY_US);
    ck_assert_int_eq(play_batches(&playout, 60, 73, FRAME), YK_PLAYOUT_DELAY_US);
}
END_TEST

START_TEST(a_jump_is_refused)
{
    struct yk_playout playout = {0};

    ck_assert(yk_playout_note(&playout, 100 * SECOND, 0));
    ck_assert(!yk_playout_note(&playout, 111 * SECOND, 0));
    ck_assert(!yk_playout_note(&playout, 89 * SECOND, 0));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {jitter_does_not_move_the_times,
                                  the_delay_stays_level_while_a_clock_drifts,
                                  a_slow_spell_leaves_no_delay,
                                  the_delay_is_long_only_while_sound_keeps_arriving_late,
                                  a_jump_is_refused,
                                  NULL};

    return suite_main("playout", tests);
}
