/* Which consumers the words of a command line mean. */
#include "cli/screens.h"

#include <string.h>

#include "base/pattern.h"
#include "lib/suite.h"
#include "unit/cli_rig.h"

static struct cli_rig rig;
static struct yk_screens screens;
static struct yk_refusal why;

static void hear_consumer(const char *id, const char *name, enum yk_kind kind, const char *producer)
{
    struct yk_frame frame = cli_consumer(id, name, YK_STATE_PENDING, producer, 1, "op-a");

    frame.as.ann.kind = kind;
    cli_hear(&rig, frame);
}

static void start(void)
{
    cli_rig_init(&rig);
    hear_consumer("bar-10", "", YK_KIND_HDMI, "sat-9");
    hear_consumer("bar-2", "", YK_KIND_HDMI, NULL);
    hear_consumer("bar-3", "", YK_KIND_USB, "kvm-9");
    hear_consumer("lobby", "Bar [2]", YK_KIND_HDMI, NULL);
    cli_hear(&rig, cli_bye("bar-2")); /* off, and remembered */
    cli_hear(&rig, cli_producer("bar-1", "Player", YK_KIND_USB, NULL));
}

/* Finds the consumers of up to two words; gives their number, or 0 when they are refused. */
static size_t find(enum yk_kind kind, const char *first, const char *second)
{
    const char *words[] = {first, second};

    return yk_screens_find(&screens, &rig.observer.site.peers, words, second != NULL ? 2 : 1, kind,
                           &why)
               ? screens.count
               : 0;
}

START_TEST(a_pattern_stands_for_known_consumers_of_a_kind_in_order)
{
    start();
    ck_assert_uint_eq(find(YK_KIND_HDMI, "bar-*", NULL), 2);
    ck_assert_str_eq(screens.words[0], "bar-2");
    ck_assert_str_eq(screens.words[1], "bar-10");
    ck_assert_uint_eq(find(YK_KIND_USB, "bar-?", NULL), 1);
    ck_assert_str_eq(screens.words[0], "bar-3");
    ck_assert_uint_eq(find(YK_KIND_NONE, "bar-[1-3]*", NULL), 3);
}
END_TEST

START_TEST(names_count_only_when_no_id_matches)
{
    start();
    ck_assert_uint_eq(find(YK_KIND_HDMI, "bar*", NULL), 2); /* not "Bar [2]" */
    ck_assert_uint_eq(find(YK_KIND_HDMI, "bar *", NULL), 1);
    ck_assert_str_eq(screens.words[0], "lobby");
    ck_assert_uint_eq(find(YK_KIND_HDMI, "BAR*", NULL), 2);
    ck_assert_uint_eq(find(YK_KIND_HDMI, " bar\u2013* ", NULL), 2);
    hear_consumer("tv-1", "5* Lounge", YK_KIND_HDMI, NULL);
    hear_consumer("tv-2", "5th Lounge", YK_KIND_HDMI, NULL);
    hear_consumer("tv-3", "*", YK_KIND_HDMI, NULL);
    ck_assert_uint_eq(find(YK_KIND_HDMI, "5* LOUNGE", NULL), 1); /* a name, not a pattern */
    ck_assert_uint_eq(find(YK_KIND_HDMI, "5* L*", NULL), 2);
    ck_assert_uint_eq(find(YK_KIND_HDMI, "*", NULL), 6);
    ck_assert_uint_eq(find(YK_KIND_NONE, "Play*", NULL), 0); /* a producer */
    hear_consumer("seat-1", "", YK_KIND_USB, NULL);
    hear_consumer("tv", "Seat 1", YK_KIND_HDMI, NULL);
    ck_assert_uint_eq(find(YK_KIND_HDMI, "seat*", NULL), 0);
}
END_TEST

START_TEST(other_words_stay_as_they_are)
{
    start();
    ck_assert_uint_eq(find(YK_KIND_HDMI, "nobody", "bar-1?"), 2);
    ck_assert_str_eq(screens.words[0], "nobody");
    ck_assert_str_eq(screens.words[1], "bar-10");
    ck_assert(yk_pattern_has_wildcard("Bar [2]") && !yk_pattern_has_wildcard("Bar 2"));
    ck_assert_uint_eq(find(YK_KIND_HDMI, "Bar [2]", NULL), 1);
    ck_assert_str_eq(screens.words[0], "Bar [2]");
}
END_TEST

START_TEST(a_pattern_that_matches_nothing_is_refused)
{
    start();
    ck_assert_uint_eq(find(YK_KIND_USB, "lobby*", NULL), 0);
    ck_assert_int_eq(why.exit, YK_EXIT_USAGE);
    ck_assert_str_eq(why.text,
                     "lobby*: no known screen of kind usb matches this pattern; see yoke list");
    ck_assert_uint_eq(find(YK_KIND_NONE, "bar-10", "x*"), 0);
    ck_assert_str_eq(why.text, "x*: no known screen matches this pattern; see yoke list");
}
END_TEST

START_TEST(too_many_are_refused)
{
    static const char *words[YK_SCREENS_MAX + 1];

    start();
    for (size_t i = 0; i <= YK_SCREENS_MAX; i++) {
        words[i] = "bar-2";
    }
    ck_assert(yk_screens_find(&screens, &rig.observer.site.peers, words, YK_SCREENS_MAX,
                              YK_KIND_HDMI, &why));
    ck_assert_uint_eq(screens.count, YK_SCREENS_MAX);
    ck_assert(!yk_screens_find(&screens, &rig.observer.site.peers, words, YK_SCREENS_MAX + 1,
                               YK_KIND_HDMI, &why));
    words[YK_SCREENS_MAX - 1] = "bar-*";
    ck_assert(!yk_screens_find(&screens, &rig.observer.site.peers, words, YK_SCREENS_MAX,
                               YK_KIND_HDMI, &why));
    ck_assert_str_eq(why.text, "bar-*: more than 1000 screens; switch them in several commands");
}
END_TEST

START_TEST(the_kind_is_the_producers_or_that_of_who_is_paired_with_it)
{
    const struct yk_peers *peers = &rig.observer.site.peers;

    start();
    ck_assert_int_eq(yk_screens_kind_for(peers, "bar-1"), YK_KIND_USB);
    ck_assert_int_eq(yk_screens_kind_for(peers, "Player"), YK_KIND_USB);
    ck_assert_int_eq(yk_screens_kind_for(peers, "sat-9"), YK_KIND_HDMI);
    ck_assert_int_eq(yk_screens_kind_for(peers, "kvm-9"), YK_KIND_USB);
    ck_assert_int_eq(yk_screens_kind_for(peers, "sat-8"), YK_KIND_NONE);
}
END_TEST

START_TEST(quotes_that_were_missing_are_noticed)
{
    static const char *const split[] = {"bar-2", "Bar", "[2]", "sat-9"},
                             *const replaced[] = {"bar-2", "/dev/null", "sat-9"},
                             *const sound[] = {"bar-2", "Bar", "sat-9"};
    const struct yk_peers *peers = &rig.observer.site.peers;

    start();
    ck_assert(!yk_screens_check_quotes(peers, split, 4, &why));
    ck_assert_str_eq(why.text, "Bar [2]: this name contains spaces; quote it: \"Bar [2]\"");
    ck_assert(!yk_screens_check_quotes(peers, replaced, 3, &why));
    ck_assert_ptr_nonnull(strstr(why.text, "/dev/null: matches a file but no node"));
    ck_assert(yk_screens_check_quotes(peers, sound, 3, &why));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_pattern_stands_for_known_consumers_of_a_kind_in_order,
        names_count_only_when_no_id_matches,
        other_words_stay_as_they_are,
        a_pattern_that_matches_nothing_is_refused,
        too_many_are_refused,
        the_kind_is_the_producers_or_that_of_who_is_paired_with_it,
        quotes_that_were_missing_are_noticed,
        NULL,
    };

    return suite_main("screens", tests);
}
