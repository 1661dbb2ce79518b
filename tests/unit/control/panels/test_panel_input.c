#include <stdio.h>

#include "control/panels/input.h"
#include "lib/suite.h"

static struct yk_panel_input input;

/* Returns the lines, each followed by "|". */
static const char *lines_of(const char *bytes, size_t size, size_t piece)
{
    static char all[4 * YK_PANEL_LINE_MAX];
    char line[YK_PANEL_LINE_MAX];
    size_t used = 0;

    input = (struct yk_panel_input){0};
    all[0] = 0;
    for (size_t at = 0; at < size; at += piece) {
        yk_panel_input_add(&input, (const uint8_t *)bytes + at,
                           size - at < piece ? size - at : piece);
        while (yk_panel_input_line(&input, "\r\n", line)) {
            used += (size_t)snprintf(all + used, sizeof all - used, "%s|", line);
        }
    }
    return all;
}

static void expect_in_any_pieces(const char *bytes, size_t size, const char *lines)
{
    for (size_t piece = 1; piece <= size; piece++) {
        ck_assert_str_eq(lines_of(bytes, size, piece), lines);
    }
}
#define EXPECT(bytes, lines) expect_in_any_pieces(bytes, sizeof(bytes) - 1, lines)

START_TEST(each_line_ending_counts_once)
{
    static const char doubled[] = "X\r\r\n\r\r\nY\r\0\r\n\r\0\r\n";

    EXPECT("X\nY\n\nZ\n", "X|Y||Z|");
    EXPECT("X\r\nY\r\n\r\nZ\r\n", "X|Y||Z|");
    EXPECT("X\rY\r\rZ\r", "X|Y||Z|");
    EXPECT("X\r\0Y\r\0\r\0Z\r\0", "X|Y||Z|");
    EXPECT("X\n\rY\n\r\n\rZ\n\r", "X|Y||Z|");
    EXPECT("X \t\nY\n\r\nZ\r\n\0", "X|Y||Z|");
    ck_assert_str_eq(lines_of(doubled, sizeof doubled - 1, sizeof doubled), "X||Y||");
}
END_TEST

START_TEST(telnet_commands_are_skipped)
{
    EXPECT("\xff\xfb\x1f\xff\xfc\x20\xff\xfd\x01\xff\xfe\x03PING\r\n", "PING|");
    EXPECT("PI\xff\xf1NG\xff\xfb\x0a\xff\xfd\x0d\xff\xfb\x00\r\n", "PING|");
    EXPECT("\xff\xfa\x1f\x00\x0a\xff\xff\xf0\x0d\xff\xf0PING\n", "PING|");
    EXPECT("X\r\xff\xf9\nY\n", "X|Y|");
}
END_TEST

START_TEST(the_byte_255_can_be_data)
{
    EXPECT("Ha\xff\xff\n", "Ha\xff|");
    EXPECT("Ha\xff-les-Roses\nHa\xff\n", "Ha\xff-les-Roses|Ha\xff|");
}
END_TEST

START_TEST(erasing_stays_within_the_line)
{
    EXPECT("ROUTE 1 2\b3\n", "ROUTE 1 3|");
    EXPECT("X\n\x7f\x7fY\xc3\xa9\x7fZ\xff\xf7\n", "X|Y|");
    EXPECT("X\nwrong\xff\xf8Y\n", "X|Y|");
}
END_TEST

START_TEST(a_byte_order_mark_is_dropped_and_a_nul_is_marked)
{
    EXPECT("\xef\xbb\xbfPING\n\xef\xbb\xbfPING\n", "PING|PING|");
    EXPECT("X\0Y\n", "X\x1aY|");
}
END_TEST

START_TEST(nothing_is_read_from_a_browser)
{
    EXPECT("POST / HTTP/1.1\r\n\r\nPING\n", "");
    ck_assert(input.is_browser);
    EXPECT("\x16\x03\b\b\xff\xf8\nPING\n", "");
    ck_assert(input.is_browser);
}
END_TEST

START_TEST(a_line_is_limited)
{
    char bytes[YK_PANEL_LINE_MAX + 1];

    memset(bytes, 'x', sizeof bytes);
    bytes[YK_PANEL_LINE_MAX - 1] = '\n';
    ck_assert_uint_eq(strlen(lines_of(bytes, YK_PANEL_LINE_MAX, 1)), YK_PANEL_LINE_MAX);
    bytes[YK_PANEL_LINE_MAX - 1] = '\xff';
    bytes[YK_PANEL_LINE_MAX] = '\n';
    ck_assert_str_eq(lines_of(bytes, sizeof bytes, 1), "");
    ck_assert_uint_eq(yk_panel_input_room(&input), 0);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        each_line_ending_counts_once,
        telnet_commands_are_skipped,
        the_byte_255_can_be_data,
        erasing_stays_within_the_line,
        a_byte_order_mark_is_dropped_and_a_nul_is_marked,
        nothing_is_read_from_a_browser,
        a_line_is_limited,
        NULL,
    };

    return suite_main("panel input", tests);
}
