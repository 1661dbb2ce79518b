/* Occurrences of a schedule, and the spans of those that were handled. */
#include "control/core/schedules/calendar.h"
#include "lib/suite.h"
#include "sim/dice.h"

#define DAYS 60

START_TEST(times_dates_and_weekdays_are_parsed_strictly)
{
    static const char *const times[] = {"",       "7",        "24:00", "12:60",  "7:5",
                                        "7:30pm", "07:30:00", "-1:00", "007:30", " 7:30"};
    static const char *const dates[] = {"", "2027-02-29", "2027-2-1", "01/02/2027", "1969-12-31"};

    ck_assert_int_eq(yk_time_of_day_parse("7:05"), 425);
    ck_assert_int_eq(yk_time_of_day_parse("23:59"), 1439);
    ck_assert_int_eq(yk_date_parse("1970-01-02"), 1);
    ck_assert_int_eq(yk_weekday_parse("Thurs"), 3);
    ck_assert_int_eq(yk_weekday_parse("SUNDAY"), 6);
    ck_assert_int_eq(yk_weekday_parse("su"), -1);
    ck_assert_int_eq(yk_weekday_parse("mondays"), -1);
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        ck_assert_int_eq(yk_time_of_day_parse(times[i]), -1);
    }
    for (size_t i = 0; i < sizeof dates / sizeof *dates; i++) {
        ck_assert_int_eq(yk_date_parse(dates[i]), -1);
    }
}
END_TEST

START_TEST(the_next_occurrence_may_be_a_week_away_or_never)
{
    yk_local_time friday = yk_date_parse("2027-12-31") * YK_DAY_MINUTES;
    struct yk_timing timing = {.weekdays = 1 << 4, .count = 2, .times = {0, 1439}};

    ck_assert_str_eq(YK_LOCAL_TEXT(yk_timing_next(&timing, friday)), "2027-12-31 23:59");
    ck_assert_str_eq(YK_LOCAL_TEXT(yk_timing_next(&timing, friday + 1439)), "2028-01-07 00:00");
    timing.weekdays = 0;
    timing.date = friday / YK_DAY_MINUTES;
    ck_assert_int_eq(yk_timing_next(&timing, 0), friday);
    ck_assert_int_eq(yk_timing_next(&timing, friday + 1439), YK_LOCAL_NEVER);
}
END_TEST

/* Beyond YK_SPANS_MAX, gaps are closed; but nothing that was handled ever comes back. */
START_TEST(spans_agree_with_a_list_of_all_occurrences)
{
    const struct yk_timing noon = {.weekdays = 0x7f, .count = 1, .times = {720}};

    for (uint64_t seed = 0; seed < 100; seed++) {
        struct dice dice = dice_of(seed, 0);
        struct yk_handled handled = {0};
        bool is_handled[DAYS] = {false};

        for (int added = 1; added <= 2 * YK_SPANS_MAX; added++) {
            int64_t first = (int64_t)dice_below(&dice, DAYS - 2);
            int64_t end = first + (int64_t)dice_below(&dice, 3);

            yk_handled_add(&handled,
                           (struct yk_span){first * YK_DAY_MINUTES, end * YK_DAY_MINUTES});
            memset(&is_handled[first], true, (size_t)(end - first));
            ck_assert_uint_le(handled.count, YK_SPANS_MAX);
            for (int64_t day = 0; day < DAYS; day++) {
                bool is_next =
                    yk_handled_next(&handled, &noon, day * YK_DAY_MINUTES) / YK_DAY_MINUTES == day;

                if (is_next == is_handled[day] && (is_next || added <= YK_SPANS_MAX)) {
                    ck_abort_msg("seed %d, day %d", (int)seed, (int)day);
                }
            }
        }
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {times_dates_and_weekdays_are_parsed_strictly,
                                  the_next_occurrence_may_be_a_week_away_or_never,
                                  spans_agree_with_a_list_of_all_occurrences, NULL};

    return suite_main("calendar", tests);
}
