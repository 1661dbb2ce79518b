#include <stdio.h>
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

/* Returns the text of a message, and the corners of its band. */
static const char *message_of(const char *text, double aspect, uint16_t rotate, bool is_full,
                              unsigned box[4])
{
    yk_lettering_write_message(out, text, aspect, rotate, is_full);
    ck_assert_int_eq(
        sscanf(strchr(out, '}'), "}m %u %u l %*u %*u l %u %u", &box[0], &box[1], &box[2], &box[3]),
        4);
    return strchr(strstr(out, "\\fs"), '}') + 1;
}

START_TEST(a_banner_lies_along_the_edge_that_the_viewer_sees_at_the_top)
{
    static const unsigned wanted[4][4] = {
        {0, 0, 1281, 97}, {1184, 0, 1281, 721}, {0, 624, 1281, 721}, {0, 0, 97, 721}};
    unsigned box[4];

    for (uint16_t turn = 0; turn < 4; turn++) {
        ck_assert_str_eq(message_of("Last orders", WIDE, turn * 90, false, box), "Last orders");
        ck_assert_mem_eq(box, wanted[turn], sizeof box);
        message_of("Last orders", WIDE, turn * 90, true, box);
        ck_assert_mem_eq(box, ((unsigned[]){0, 0, 1281, 721}), sizeof box);
    }
}
END_TEST

START_TEST(the_widest_message_fits_a_banner_on_any_screen)
{
    static const double aspects[] = {WIDE, 1 / WIDE, 4.0 / 3, 32.0 / 9, 9.0 / 32};
    char text[161] = "";
    unsigned box[4];

    memset(text, 'W', sizeof text - 1);
    for (size_t i = 0; i < sizeof aspects / sizeof *aspects; i++) {
        unsigned letters = 0;

        for (const char *at = message_of(text, aspects[i], 0, false, box); *at != '\0'; at++) {
            letters += *at == 'W';
        }
        ck_assert_uint_eq(letters, 160);
        ck_assert_uint_le(box[3], 720 / 4);
    }
}
END_TEST

START_TEST(a_narrow_strip_shows_its_banner)
{
    unsigned box[4];

    ck_assert_str_eq(message_of("Open", 1.0 / 8, 0, false, box), "Open");
}
END_TEST

START_TEST(a_message_cannot_form_a_tag)
{
    unsigned box[4];

    ck_assert_str_eq(message_of("{\\b1}\\N${a}", WIDE, 0, false, box),
                     "\\{\\\u2060b1}\\\u2060N$\\{a}");
}
END_TEST

static char notice[YK_LETTERING_NOTICE_MAX];

START_TEST(a_notice_has_a_large_code_and_no_tags_of_its_own)
{
    yk_lettering_write_notice(notice, "Code\n# 7KQ2-M9XD-4TFB\n#{\\b1}", WIDE);
    ck_assert_str_eq(strchr(notice, '}') + 1,
                     "{\\fn\\b0\\fs36}Code\\N{\\fnDejaVu Sans Mono\\b1\\fs151}7KQ2-M9XD-4TFB"
                     "\\N{\\fn\\b0\\fs36}#\\{\\\u2060b1}");
}
END_TEST

START_TEST(the_longest_notices_fit_into_the_buffer)
{
    static const char *const parts[] = {"\\", "{", "\n", "# \n", "# \\\\\\\n", "\xff", "# W"};
    static const double aspects[] = {0.001, 1 / WIDE, WIDE, 100};
    char text[YK_SCREEN_NOTICE_MAX + 1] = "";

    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        for (size_t at = 0; at < YK_SCREEN_NOTICE_MAX; at++) {
            text[at] = parts[i][at % strlen(parts[i])];
        }
        for (size_t j = 0; j < sizeof aspects / sizeof *aspects; j++) {
            yk_lettering_write_notice(notice, text, aspects[j]);
            ck_assert_uint_lt(strlen(notice), sizeof notice);
        }
    }
}
END_TEST

START_TEST(small_print_alone_is_one_line_at_the_viewers_top_edge)
{
    static const char *const places[] = {"pos(640,13)", "pos(1267,360)", "pos(640,707)",
                                         "pos(13,360)"};

    for (unsigned turns = 0; turns < 4; turns++) {
        yk_lettering_write(out, YK_SCREEN_SMALL_PRINT "View only: Desk 1 has the keyboard", WIDE,
                           (uint16_t)(90 * turns), false);
        ck_assert_ptr_nonnull(strstr(out, places[turns]));
        ck_assert_uint_eq(count_lines(out), 1);
    }
}
END_TEST

START_TEST(every_line_has_the_direction_of_the_text)
{
#define LRM "\u200e"
#define RLM "\u200f"
#define HEBREW "\u05e9\u05dc\u05d5\u05dd"
    ck_assert_str_eq(lines_of(HEBREW "\nHappy hour\n20!", WIDE, false),
                     RLM HEBREW "\\N" RLM "Happy hour\\N" RLM "20!");
    ck_assert_str_eq(lines_of("TV " HEBREW, WIDE, false), RLM "TV " HEBREW);
    ck_assert_str_eq(lines_of("Welcome\n" HEBREW, WIDE, false), LRM "Welcome\\N" LRM HEBREW);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_short_text_has_letters_of_a_twelfth_of_the_height,
                                  a_message_shrinks_to_stay_on_one_line,
                                  a_long_text_is_broken_between_words,
                                  a_banner_lies_along_the_edge_that_the_viewer_sees_at_the_top,
                                  the_widest_message_fits_a_banner_on_any_screen,
                                  a_narrow_strip_shows_its_banner,
                                  a_message_cannot_form_a_tag,
                                  a_turned_text_fits_the_screen_as_its_viewer_sees_it,
                                  the_widest_and_longest_name_is_readable,
                                  chinese_may_be_broken_anywhere,
                                  a_text_contains_no_commands,
                                  every_line_has_the_direction_of_the_text,
                                  the_longest_texts_fit_into_the_buffer,
                                  a_notice_has_a_large_code_and_no_tags_of_its_own,
                                  the_longest_notices_fit_into_the_buffer,
                                  small_print_alone_is_one_line_at_the_viewers_top_edge,
                                  NULL};

    return suite_main("screen lettering", tests);
}
