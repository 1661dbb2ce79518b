/* When decoding errors count as a garbled picture. */
#include "encoder/damage.h"

#include "lib/suite.h"

#define SECOND INT64_C(1000000)
#define RATE 25

static struct yk_encoder_damage damage;
static int64_t now;

static void begin(void)
{
    damage = (struct yk_encoder_damage){.is_damaged = false};
    now = SECOND;
}

/* Each second has one keyframe, followed by `bad` damaged frames. True if it was ever damaged. */
static bool play(int seconds, bool is_keyframe_bad, int bad)
{
    bool was_damaged = false;

    for (int i = 0; i < seconds * RATE; i++, now += SECOND / RATE) {
        bool is_key = i % RATE == 0, is_bad = is_key ? is_keyframe_bad : i % RATE <= bad;

        yk_damage_update(&damage, (struct yk_tally){1, is_bad, is_key && !is_bad, is_key && is_bad},
                         now);
        was_damaged |= damage.is_damaged;
    }
    return was_damaged;
}

START_TEST(single_frames_and_short_bursts_do_not_count)
{
    begin();
    ck_assert(!play(60, false, 1));
    for (int i = 0; i < 5; i++) {
        ck_assert(!play(2, true, RATE));
        ck_assert(!play(10, false, 0));
    }
}
END_TEST

START_TEST(frequent_errors_count_until_they_have_stopped)
{
    begin();
    ck_assert(!play(3, false, 3));
    ck_assert(play(2, false, 3));
    play(5, false, 0);
    ck_assert(damage.is_damaged);
    play(5, false, 0);
    ck_assert(!damage.is_damaged);
}
END_TEST

START_TEST(damaged_keyframes_count_until_one_is_intact)
{
    begin();
    ck_assert(!play(2, true, 0));
    ck_assert(play(1, true, 0));
    play(1, false, 0);
    ck_assert(!damage.is_damaged);
}
END_TEST

/* One damaged keyframe, then intact frames. Returns for how many seconds the picture was damaged. */
static int play_after_bad_keyframe(int seconds)
{
    int damaged = 0;

    for (int i = 0; i < seconds; i++, now += SECOND) {
        yk_damage_update(&damage, (struct yk_tally){RATE, i == 0, 0, i == 0}, now);
        damaged += damage.is_damaged;
    }
    return damaged;
}

START_TEST(damaged_keyframes_expire_when_no_other_follows)
{
    begin();
    ck_assert(play(3, true, 0));
    ck_assert_int_eq(play_after_bad_keyframe(3600), 60);
    ck_assert_int_eq(play_after_bad_keyframe(3600), 600);
}
END_TEST

START_TEST(rare_keyframes_that_are_all_damaged_count_throughout)
{
    begin();
    for (int i = 0; i < 6; i++) {
        ck_assert_int_eq(play_after_bad_keyframe(300), i < 2 ? 0 : 300);
    }
}
END_TEST

START_TEST(a_burst_in_video_of_only_keyframes_does_not_count)
{
    begin();
    for (int i = 0; i < 10 * RATE; i++, now += SECOND / RATE) {
        yk_damage_update(&damage, (struct yk_tally){1, i < 10, i >= 10, i < 10}, now);
        ck_assert(!damage.is_damaged);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {single_frames_and_short_bursts_do_not_count,
                                  frequent_errors_count_until_they_have_stopped,
                                  damaged_keyframes_count_until_one_is_intact,
                                  damaged_keyframes_expire_when_no_other_follows,
                                  rare_keyframes_that_are_all_damaged_count_throughout,
                                  a_burst_in_video_of_only_keyframes_does_not_count,
                                  NULL};

    return suite_main("damage", tests);
}
