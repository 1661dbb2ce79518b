#include <stdlib.h>
#include <time.h>

#include "base/dates.h"
#include "base/timestamp.h"
#include "lib/suite.h"
#include "sim/dice.h"

#define CHRISTMAS_EVE_MS INT64_C(1798135200000) /* 2026-12-24T18:00:00Z */

static int64_t parsed(const char *text)
{
    int64_t unix_ms = 0;

    ck_assert_msg(yk_timestamp_parse(text, &unix_ms), "refused: %s", text);
    return unix_ms;
}

START_TEST(all_spellings_give_the_same_instant)
{
    static const char *const texts[] = {
        "2026-12-24T18:00:00Z",      "2026-12-24t18:00:00z",      "2026-12-24 18:00:00Z",
        "2026-12-24T18:00Z",         "2026-12-24T19:00:00+01:00", "2026-12-24T12:30:00-05:30",
        "2026-12-25T07:00:00+13:00", "2026-12-24T19:00:00+0100",  "2026-12-24T19:00+01",
        "2026-12-24 19:00:00 +0100", "2026-12-24T19:00:00 01:00", "2026-12-24T18:00:00.000-00:00",
        "2026-12-24T17:59:60Z"};

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        ck_assert_int_eq(parsed(texts[i]), CHRISTMAS_EVE_MS);
    }
    ck_assert_int_eq(parsed("2026-12-24T18:00:00.5Z"), CHRISTMAS_EVE_MS + 500);
    ck_assert_int_eq(parsed("2026-12-24T18:00:00,123456789+00:00"), CHRISTMAS_EVE_MS + 123);
}
END_TEST

START_TEST(impossible_and_incomplete_times_are_refused)
{
    static const char *const texts[] = {"",
                                        "2026-12-24",
                                        "2026-12-24T18:00:00",
                                        "2026-02-29T18:00:00Z",
                                        "2100-02-29T18:00:00Z",
                                        "2026-00-10T18:00:00Z",
                                        "2026-13-10T18:00:00Z",
                                        "2026-12-00T18:00:00Z",
                                        "2026-12-24T24:00:00Z",
                                        "2026-12-24T18:60:00Z",
                                        "2026-12-24T18:00:61Z",
                                        "2026-12-24T18:00:00.Z",
                                        "2026-12-24T18:00:00+24:00",
                                        "2026-12-24T18:00:00+01:",
                                        "2026-12-24T18:00:00+01:60",
                                        "2026-12-24T18:00:00Zx",
                                        "2026-12-24T18:00:00+1"};
    int64_t unix_ms = 0;

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        ck_assert_msg(!yk_timestamp_parse(texts[i], &unix_ms), "accepted: %s", texts[i]);
    }
}
END_TEST

START_TEST(random_times_agree_with_the_c_library)
{
    struct dice dice = dice_of(1, 0);

    for (int i = 0; i < 2000; i++) {
        time_t seconds = (time_t)(dice_roll(&dice) % UINT64_C(20000000000)) - 5000000000;
        char text[64];

        ck_assert(strftime(text, sizeof text, "%FT%TZ", gmtime_r(&seconds, &(struct tm){0})) > 0);
        ck_assert_int_eq(parsed(text), (int64_t)seconds * 1000);
    }
}
END_TEST

/* The second zone counts leap seconds, where it is installed. */
START_TEST(dates_are_the_same_in_every_time_zone)
{
    static const char *const zones[] = {"<+14>-14", "right/UTC"};
    static const struct {
        const char *text;
        int64_t day;
    } dates[] = {{"1970-01-01", 0},     {"2000-02-29", 11016}, {"2026-12-24", 20811},
                 {"2038-01-20", 24856}, {"2100-03-01", 47541}, {"9999-12-31", 2932896}};

    for (size_t zone = 0; zone < sizeof zones / sizeof *zones; zone++) {
        setenv("TZ", zones[zone], 1);
        tzset();
        for (size_t i = 0; i < sizeof dates / sizeof *dates; i++) {
            ck_assert_int_eq(yk_date_parse(dates[i].text), dates[i].day);
            ck_assert_str_eq(YK_DATE_TEXT(dates[i].day), dates[i].text);
        }
        ck_assert_str_eq(YK_LOCAL_TEXT(20811 * YK_DAY_MINUTES + 450), "2026-12-24 07:30");
        ck_assert_int_eq(parsed("2026-12-24T18:00:00Z"), CHRISTMAS_EVE_MS);
    }
    unsetenv("TZ");
    tzset();
}
END_TEST

START_TEST(days_agree_with_the_c_library)
{
    for (int64_t day = -365; day < 2932896; day += day < 200000 ? 1 : 97) {
        char wanted[YK_LOCAL_TEXT_SIZE];
        struct tm date;

        strftime(wanted, sizeof wanted, "%F", gmtime_r(&(time_t){day * 86400 + 43200}, &date));
        if (strcmp(YK_DATE_TEXT(day), wanted) != 0 || (day >= 0 && yk_date_parse(wanted) != day)) {
            ck_abort_msg("%s is written as %s, and read as %lld", wanted, YK_DATE_TEXT(day),
                         (long long)yk_date_parse(wanted));
        }
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        all_spellings_give_the_same_instant,   impossible_and_incomplete_times_are_refused,
        random_times_agree_with_the_c_library, dates_are_the_same_in_every_time_zone,
        days_agree_with_the_c_library,         NULL};

    return suite_main("timestamp", tests);
}
