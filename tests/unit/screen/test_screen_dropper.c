/* When mpv may drop late frames. */
#include "lib/suite.h"
#include "screen/dropper.h"

static struct yk_dropper dropper;

static bool drops(struct yk_dropper_sample sample)
{
    yk_dropper_see(&dropper, sample);
    return dropper.is_dropping;
}

static bool drops_with(unsigned frames)
{
    return drops((struct yk_dropper_sample){.frames = frames});
}

START_TEST(the_newest_frame_never_waits_for_another)
{
    ck_assert(!drops_with(0) && !drops_with(1));
    ck_assert(drops_with(2) && drops_with(16));
    ck_assert(!drops_with(1));
}
END_TEST

START_TEST(frames_that_the_decoder_keeps_are_not_waiting)
{
    const struct yk_dropper_sample starved = {.frames = 4, .is_starved = true};

    ck_assert(drops_with(4));
    ck_assert(drops(starved) && drops(starved));
    ck_assert(!drops(starved) && !drops(starved));
    yk_dropper_start(&dropper);
    ck_assert(!drops_with(4) && drops_with(5));
}
END_TEST

START_TEST(a_prompt_frame_shows_that_the_decoder_keeps_fewer)
{
    dropper.kept_frames = 3;
    ck_assert(!drops_with(0) && !drops_with(4));
    ck_assert(!drops((struct yk_dropper_sample){.frames = 1, .is_new_position = true}));
    ck_assert(!drops_with(2) && drops_with(3));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_newest_frame_never_waits_for_another,
                                  frames_that_the_decoder_keeps_are_not_waiting,
                                  a_prompt_frame_shows_that_the_decoder_keeps_fewer, NULL};

    return suite_main("screen dropper", tests);
}
