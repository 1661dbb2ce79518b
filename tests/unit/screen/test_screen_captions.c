#include "lib/suite.h"
#include "screen/captions.h"

#define SUBTITLES(number, entry) \
    {.pid = (number), .codec = YK_CODEC_SUBTITLES, .setup = "\x59\x08" entry "\0\1\0\1"}
#define TELETEXT                  \
    {.pid = 30,                   \
     .codec = YK_CODEC_SUBTITLES, \
     .setup = "\x56\x05"          \
              "deu\x10\x88"}

static const struct yk_track broadcast[YK_SLOT_END] = {
    [YK_SLOT_AUDIO] = {.pid = 20, .language = "fra"},
    TELETEXT,
    SUBTITLES(31, "eng\x10"),
    SUBTITLES(32, "ger\x10"),
    SUBTITLES(33, "ger\x20"),
    SUBTITLES(34, "fre\x10")};
static const struct yk_track plain[YK_SLOT_END],
    with_teletext[YK_SLOT_END] = {[YK_SLOT_SUBTITLES] = TELETEXT};

static unsigned id_for(const char language[4])
{
    struct yk_caption_goal goal = {.is_on = true};

    memcpy(goal.language, language, sizeof goal.language);
    return yk_captions_choose(&goal, broadcast, true).id;
}

START_TEST(the_wanted_language_comes_first_and_then_the_spoken_one)
{
    ck_assert_uint_eq(id_for("eng"), 2);
    ck_assert_uint_eq(id_for("deu"), 4); /* for the hard of hearing */
    ck_assert_uint_eq(id_for("spa"), 5);
    ck_assert_uint_eq(id_for("\0\0\0"), 5);
}
END_TEST

START_TEST(without_dvb_subtitles_cea_608_is_the_last_track)
{
    const struct yk_caption_goal goal = {.is_on = true};
    struct yk_captions first = yk_captions_choose(&goal, plain, false);
    struct yk_captions second = yk_captions_choose(&goal, with_teletext, true);
    struct yk_captions dvb = yk_captions_choose(&goal, broadcast, true);

    ck_assert_uint_eq(first.id, 1);
    ck_assert_uint_eq(second.id, 2);
    ck_assert(yk_captions_are_608(&second) && !yk_captions_are_608(&dvb));
    ck_assert(yk_captions_are_same(&first, &second) && !yk_captions_are_same(&first, &dvb));
}
END_TEST

START_TEST(while_captions_are_off_nothing_restarts_the_stream)
{
    const struct yk_caption_goal goal = {.is_transformed = true, .uses_v4l2 = true};
    struct yk_captions none = {0}, chosen = yk_captions_choose(&goal, broadcast, true);

    ck_assert(yk_captions_are_same(&none, &chosen) && !yk_captions_are_608(&chosen));
}
END_TEST

START_TEST(v4l2_gives_way_only_to_cea_608_that_really_arrives)
{
    const struct yk_caption_goal goal = {.is_on = true, .uses_v4l2 = true};
    struct yk_captions before = yk_captions_choose(&goal, plain, false);
    struct yk_captions after = yk_captions_choose(&goal, plain, true);

    ck_assert(!before.needs_software_decoding && after.needs_software_decoding);
    ck_assert(!yk_captions_are_same(&before, &after));
    ck_assert(!yk_captions_choose(&goal, broadcast, true).needs_software_decoding);
}
END_TEST

START_TEST(the_font_shrinks_on_narrow_pictures)
{
    ck_assert_uint_eq(yk_captions_font_size(1920, 1080), 46);
    ck_assert_uint_eq(yk_captions_font_size(640, 480), 46);
    ck_assert_uint_eq(yk_captions_font_size(1080, 1920), 19);
    ck_assert_uint_eq(yk_captions_font_size(2, 4096), 1);
    ck_assert_uint_eq(yk_captions_font_size(0, 0), 46);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_wanted_language_comes_first_and_then_the_spoken_one,
                                  without_dvb_subtitles_cea_608_is_the_last_track,
                                  while_captions_are_off_nothing_restarts_the_stream,
                                  v4l2_gives_way_only_to_cea_608_that_really_arrives,
                                  the_font_shrinks_on_narrow_pictures,
                                  NULL};

    return suite_main("screen captions", tests);
}
