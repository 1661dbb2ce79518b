#include <stdlib.h>
#include <string.h>

#include "encoder/dvb_segments.h"
#include "lib/suite.h"

/* Page 7 with one region: 30 s, version 5, an acquisition point. */
#define PAGE "\x0f\x10\0\7\0\x08\x1e\x57\0\xff\0\1\0\2"
#define END "\x0f\x80\0\7\0\0"
#define HD "\x0f\x14\0\7\0\5\0\x07\x7f\x04\x37"
#define HD_WITH_WINDOW "\x0f\x14\0\7\0\x0d\x08\x07\x7f\x04\x37\0\x0a\0\x14\0\x1e\0\x28"
#define BYTES(text) (const uint8_t *)(text), sizeof(text) - 1

static const struct yk_dvb_frame filled = {YK_DVB_UNIT, YK_DVB_UNIT};
static uint8_t out[128];

static void expect_display(const int fields[6])
{
    ck_assert_mem_eq(out, "\x0f\x14\0\7\0\x0d\x0f", 7);
    for (int i = 0; i < 6; i++) {
        ck_assert_int_eq(out[7 + 2 * i] << 8 | out[8 + 2 * i], fields[i]);
    }
    ck_assert_mem_eq(out + 19, PAGE, 7);
}

START_TEST(pages_get_consecutive_versions_and_the_time_that_is_left)
{
    struct yk_dvb_page page = {.version = 14};

    ck_assert_uint_eq(yk_dvb_rewrite(out, BYTES("\x20\0" PAGE END "\xff"), &page, filled, 0), 20);
    ck_assert_mem_eq(out + 6, "\x1e\xf7", 2);
    ck_assert(page.is_shown && page.is_complete && page.timeout_s == 30);
    yk_dvb_rewrite(out, BYTES(PAGE END), &page, filled, 4);
    ck_assert_mem_eq(out + 6, "\x1a\x07", 2);
    ck_assert_uint_eq(yk_dvb_write_empty(out, &page), 14);
    ck_assert_mem_eq(out, "\x0f\x10\0\7\0\2\1\x1b" END, 14);
    ck_assert(!page.is_shown);
}
END_TEST

START_TEST(bars_make_the_picture_a_window_of_a_larger_display)
{
    const struct yk_dvb_frame wider = {1500, YK_DVB_UNIT}, taller = {YK_DVB_UNIT, 2000};
    struct yk_dvb_page page = {0};

    yk_dvb_rewrite(out, BYTES(PAGE END), &page, wider, 0);
    expect_display((const int[]){1079, 575, 180, 899, 0, 575});
    yk_dvb_rewrite(out, BYTES(HD PAGE END), &page, taller, 0);
    expect_display((const int[]){1919, 2159, 0, 1919, 540, 1619});
    yk_dvb_rewrite(out, BYTES(HD_WITH_WINDOW PAGE END), &page, wider, 0);
    expect_display((const int[]){2879, 1079, 490, 500, 30, 40});
    yk_dvb_rewrite(out, BYTES(HD PAGE END), &page, filled, 0);
    ck_assert_mem_eq(out, HD, sizeof HD - 1);
}
END_TEST

START_TEST(a_truncated_packet_keeps_its_complete_segments)
{
    static const char whole[] = HD PAGE END;

    for (size_t size = 1; size < sizeof whole; size++) {
        struct yk_dvb_page page = {0};
        uint8_t *part = memcpy(malloc(size), whole, size);

        ck_assert_uint_eq(
            yk_dvb_rewrite(out, part, size, &page, (struct yk_dvb_frame){2000, 1000}, 0),
            size < 11   ? 0
            : size < 25 ? 19
            : size < 31 ? 33
                        : 39);
        free(part);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {pages_get_consecutive_versions_and_the_time_that_is_left,
                                  bars_make_the_picture_a_window_of_a_larger_display,
                                  a_truncated_packet_keeps_its_complete_segments, NULL};

    return suite_main("dvb segments", tests);
}
