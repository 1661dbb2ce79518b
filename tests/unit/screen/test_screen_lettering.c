#include <stdlib.h>
#include <string.h>

#include "lib/suite.h"
#include "screen/lettering.h"

#define WIDE (16.0 / 9)

static char out[YK_LETTERING_MAX];

static unsigned size_of(void)
{
    return (unsigned)atoi(strstr(out, "\\fs") + 3);
}

static const char *lines_of(const char *text, double aspect, bool is_large)
{
    yk_lettering_write(out, text, aspect, 0, is_large);
    return strchr(out, '}') + 1;
}

static unsigned count_lines(const char *lines)
{
    unsigned count = 1;

    while ((lines = strstr(lines, "\\N")) != NULL) {
        lines += 2;
        count++;
    }
    return count;
}

START_TEST(a_short_text_has_letters_of_a_twelfth_of_the_height)
{
    ck_assert_str_eq(lines_of("Lobby\nNo source", WIDE, false), "Lobby\\NNo source");
    ck_assert_uint_eq(size_of(), 60);
    ck_assert_str_eq(lines_of("Lobby", WIDE, true), "Lobby");
    ck_assert_uint_eq(size_of(), 180);
}
END_TEST

START_TEST(a_message_shrinks_to_stay_on_one_line)
{
    const char *text = "Main entrance signage player: Empty stream";

    ck_assert_str_eq(lines_of(text, WIDE, false), text);
    ck_assert_uint_lt(size_of(), 60);
}
END_TEST

START_TEST(a_long_text_is_broken_between_words)
{
    const char *lines =
        lines_of("No picture: the encoder is not heard, so look at its cable", WIDE, false);

    ck_assert_uint_eq(count_lines(lines), 2);
    ck_assert_ptr_nonnull(strstr(lines, " \\N"));
    ck_assert_uint_eq(size_of(), 60);
    lines = lines_of("No picture: the encoder is not heard, so look at its cable", 9.0 / 16, false);
    ck_assert_uint_ge(count_lines(lines), 4);
}
END_TEST

START_TEST(a_turned_text_fits_the_screen_as_its_viewer_sees_it)
{
    const char *text = "Main entrance signage player: Empty stream";

    yk_lettering_write(out, text, WIDE, 180, false);
    ck_assert_ptr_nonnull(strstr(out, "\\frz-180"));
    ck_assert_uint_eq(count_lines(out), 1);
    yk_lettering_write(out, text, WIDE, 90, false);
    ck_assert_ptr_nonnull(strstr(out, "\\frz-90"));
    ck_assert_uint_ge(count_lines(out), 2);
    yk_lettering_write(out, "Main entrance signage player", 9.0 / 16, 270, true);
    ck_assert_uint_le(size_of() * count_lines(out), 720 * 9 / 16);
}
END_TEST

START_TEST(the_widest_and_longest_name_is_readable)
{
    char name[65];

    memset(name, 'W', 64);
    name[64] = '\0';
    ck_assert_uint_gt(count_lines(lines_of(name, WIDE, true)), 1);
    ck_assert_uint_ge(size_of(), 72);
    ck_assert_uint_le(size_of() * count_lines(out), 720);
}
END_TEST

START_TEST(chinese_may_be_broken_anywhere)
{
    char text[YK_SCREEN_TEXT_MAX + 1] = "";

    for (int i = 0; i < 40; i++) {
        strcat(text, "\xe5\xa4\xa7");
    }
    ck_assert_uint_gt(count_lines(lines_of(text, WIDE, false)), 1);
    ck_assert_uint_eq(size_of(), 60);
}
END_TEST

START_TEST(a_text_contains_no_commands)
{
    ck_assert_str_eq(lines_of("{\\b1}", WIDE, false), "\\{\\\xe2\x81\xa0"
                                                      "b1}");
}
END_TEST

START_TEST(the_longest_texts_fit_into_the_buffer)
{
    static const char *const parts[] = {"\\", "{", "\n", " ", "W", "\xff"};
    char text[YK_SCREEN_TEXT_MAX + 1];

    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        memset(text, parts[i][0], sizeof text - 1);
        text[sizeof text - 1] = '\0';
        lines_of(text, 0.01, i % 2 == 0);
        ck_assert_uint_lt(strlen(out), sizeof out);
        yk_lettering_write(out, text, 0.01, 270, false);
        ck_assert_uint_lt(strlen(out), sizeof out);
        lines_of(text, 100, true);
        ck_assert_uint_lt(strlen(out), sizeof out);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_short_text_has_letters_of_a_twelfth_of_the_height,
                                  a_message_shrinks_to_stay_on_one_line,
                                  a_long_text_is_broken_between_words,
                                  a_turned_text_fits_the_screen_as_its_viewer_sees_it,
                                  the_widest_and_longest_name_is_readable,
                                  chinese_may_be_broken_anywhere,
                                  a_text_contains_no_commands,
                                  the_longest_texts_fit_into_the_buffer,
                                  NULL};

    return suite_main("screen lettering", tests);
}
