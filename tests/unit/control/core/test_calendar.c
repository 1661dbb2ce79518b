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
    struct yk_calendar_timing timing = {.weekdays = 1 << 4, .count = 2, .times = {0, 1439}};

    ck_assert_str_eq(YK_LOCAL_TEXT(yk_timing_next(&timing, friday)), "2027-12-31 23:59");
    ck_assert_str_eq(YK_LOCAL_TEXT(yk_timing_next(&timing, friday + 1439)), "2028-01-07 00:00");
    timing.weekdays = 0;
    timing.date = friday / YK_DAY_MINUTES;
    ck_assert_int_eq(yk_timing_next(&timing, 0), friday);
    ck_assert_int_eq(yk_timing_next(&timing, friday + 1439), YK_LOCAL_NEVER);
}
END_TEST

#define HOURS (24 * 2 * DAYS)

/* Also marks the hours in which it is due. */
static struct yk_calendar_timing random_timing(struct dice *dice, bool is_due[HOURS])
{
    struct yk_calendar_timing timing = {
        .weekdays = (uint8_t)(dice_below(dice, 4) > 0 ? dice_below(dice, 128) : 0),
        .date = (int64_t)dice_below(dice, DAYS),
        .exception_count = 3};

    yk_timing_add(&timing, (uint16_t)(60 * dice_between(dice, 23, 26)));
    yk_timing_add(&timing,
                  (uint16_t)(dice_below(dice, 2) > 0 ? 60 * 12 : timing.times[0] - 60 * 23));
    for (size_t i = 0; i < timing.exception_count; i++) {
        int32_t first = (int32_t)dice_below(dice, DAYS);

        timing.exceptions[i] = (struct yk_dates){first, first + (int32_t)dice_below(dice, 20)};
    }
    for (int day = 0; day < HOURS / 24 - 1; day++) {
        bool is_chosen =
            timing.weekdays == 0 ? day == timing.date : (timing.weekdays >> (day + 3) % 7 & 1) != 0;

        for (size_t i = 0; i < timing.exception_count; i++) {
            is_chosen &= day < timing.exceptions[i].first || day > timing.exceptions[i].last;
        }
        for (size_t i = 0; i < timing.count; i++) {
            is_due[24 * day + timing.times[i] / 60] |= is_chosen;
        }
    }
    return timing;
}

START_TEST(nights_and_exceptions_agree_with_a_list_of_all_hours)
{
    for (uint64_t seed = 0; seed < 200; seed++) {
        struct dice dice = dice_of(seed, 2);
        bool in_a[HOURS] = {false};
        bool in_b[HOURS] = {false};
        struct yk_calendar_timing a = random_timing(&dice, in_a);
        struct yk_calendar_timing b = random_timing(&dice, in_b);
        yk_local_time next = YK_LOCAL_NEVER;
        yk_local_time common = YK_LOCAL_NEVER;

        for (int64_t hour = HOURS - 1; hour >= 24; hour--) {
            if (hour < 24 * DAYS && (yk_timing_next(&a, 60 * hour) != next ||
                                     yk_timing_next_common(&a, &b, 60 * hour) != common)) {
                ck_abort_msg("seed %d, hour %d", (int)seed, (int)hour);
            }
            next = in_a[hour] ? 60 * hour : next;
            common = in_a[hour] && in_b[hour] ? 60 * hour : common;
        }
    }
}
END_TEST

/* Beyond YK_SPANS_MAX, gaps are closed; but nothing that was handled ever comes back. */
START_TEST(spans_agree_with_a_list_of_all_occurrences)
{
    const struct yk_calendar_timing noon = {.weekdays = 0x7f, .count = 1, .times = {720}};

    for (uint64_t seed = 0; seed < 100; seed++) {
        struct dice dice = dice_of(seed, 0);
        struct yk_handled handled = {0};
        bool is_handled[DAYS] = {false};

        for (int added = 1; added <= 2 * YK_SPANS_MAX; added++) {
            int64_t first = (int64_t)dice_below(&dice, DAYS - 2);
            int64_t end = first + (int64_t)dice_below(&dice, 3);

            yk_handled_add(&handled,
                           (struct yk_calendar_span){first * YK_DAY_MINUTES, end * YK_DAY_MINUTES});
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
                                  nights_and_exceptions_agree_with_a_list_of_all_hours,
                                  spans_agree_with_a_list_of_all_occurrences, NULL};

    return suite_main("calendar", tests);
}
