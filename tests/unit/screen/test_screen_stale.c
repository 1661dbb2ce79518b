#include "lib/suite.h"
#include "screen/stale.h"

static enum yk_frame_state next(enum yk_frame_state state, struct yk_screen_facts facts,
                                unsigned age_ms)
{
    return yk_stale_next(state, &facts, age_ms * YK_MS);
}

static struct yk_screen_facts played(unsigned still_ms)
{
    return (struct yk_screen_facts){.picture_ms = 1, .datagrams = 1, .still_ms = still_ms};
}

/* An order without a picture yet. */
static struct yk_screen_facts ordered(unsigned ms, bool arrives)
{
    return (struct yk_screen_facts){.datagrams = arrives, .still_ms = ms};
}

START_TEST(a_frame_is_hidden_after_seven_seconds_until_the_picture_moves)
{
    ck_assert_int_eq(next(YK_FRAME_NONE, played(0), 0), YK_FRAME_SHOWN);
    ck_assert_int_eq(next(YK_FRAME_SHOWN, played(6900), 6900), YK_FRAME_SHOWN);
    ck_assert_int_eq(next(YK_FRAME_SHOWN, played(7000), 7000), YK_FRAME_STALE);
    ck_assert_int_eq(next(YK_FRAME_STALE, ordered(0, true), 9000), YK_FRAME_STALE);
    ck_assert_int_eq(next(YK_FRAME_STALE, played(0), 0), YK_FRAME_SHOWN);
}
END_TEST

START_TEST(slides_and_the_logo_stay)
{
    ck_assert_int_eq(next(YK_FRAME_SHOWN, played(0), 11000), YK_FRAME_SHOWN);
    ck_assert_int_eq(next(YK_FRAME_NONE, ordered(60000, false), 60000), YK_FRAME_NONE);
}
END_TEST

START_TEST(a_switch_keeps_the_old_frame_only_while_a_keyframe_can_come)
{
    struct yk_screen_facts scrambled = ordered(7000, true);

    yk_screen_cause_set(&scrambled, YK_FAULT_SCRAMBLED, "");
    ck_assert_int_eq(next(YK_FRAME_SHOWN, ordered(35000, true), 35000), YK_FRAME_SHOWN);
    ck_assert_int_eq(next(YK_FRAME_SHOWN, ordered(37000, true), 37000), YK_FRAME_STALE);
    ck_assert_int_eq(next(YK_FRAME_SHOWN, ordered(7000, false), 7000), YK_FRAME_STALE);
    ck_assert_int_eq(next(YK_FRAME_SHOWN, scrambled, 7000), YK_FRAME_STALE);
}
END_TEST

START_TEST(a_fallback_gets_three_seconds_to_replace_the_frame_of_a_lost_source)
{
    ck_assert_int_eq(next(YK_FRAME_SHOWN, ordered(2900, true), 7900), YK_FRAME_SHOWN);
    ck_assert_int_eq(next(YK_FRAME_SHOWN, ordered(3000, true), 8000), YK_FRAME_STALE);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_frame_is_hidden_after_seven_seconds_until_the_picture_moves, slides_and_the_logo_stay,
        a_switch_keeps_the_old_frame_only_while_a_keyframe_can_come,
        a_fallback_gets_three_seconds_to_replace_the_frame_of_a_lost_source, NULL};

    return suite_main("screen stale", tests);
}
