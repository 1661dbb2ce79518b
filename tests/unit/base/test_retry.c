/* Growing pauses and Retry-After. */
#include "base/retry.h"

#include <time.h>

#include "lib/suite.h"

START_TEST(the_pause_grows_to_its_limit_and_stays_there)
{
    static const int64_t first[] = {1000, 1000, 1000, 1000, 1000, 1250, 1562};
    struct yk_retry retry = {0};

    for (size_t i = 0; i < sizeof first / sizeof *first; i++) {
        ck_assert_int_eq(yk_retry_pause(&retry, 1000, 60000), first[i]);
    }
    retry.waited = INT64_C(1000) * 86400 * 3650;
    ck_assert_int_eq(yk_retry_pause(&retry, 1000, 60000), 60000);
}
END_TEST

START_TEST(retry_after_is_seconds_or_a_date_and_at_most_ten_minutes)
{
    static const char *const ignored[] = {"", "soon", "-5", "-99999999999999999999",
                                          "Sun, 06 Nov 1994 08:49:37 GMT"};
    static const char *const capped[] = {"601", "99999999999999999999", "Thu Jan  1 00:00:00 2037",
                                         "Thursday, 01-Jan-37 00:00:00 GMT"};
    char date[64];

    ck_assert_int_eq(yk_retry_after(" 120\r"), 120000);
    for (size_t i = 0; i < sizeof ignored / sizeof *ignored; i++) {
        ck_assert_int_eq(yk_retry_after(ignored[i]), 0);
    }
    for (size_t i = 0; i < sizeof capped / sizeof *capped; i++) {
        ck_assert_int_eq(yk_retry_after(capped[i]), 600000);
    }
    strftime(date, sizeof date, " %a, %d %b %Y %T GMT", gmtime(&(time_t){time(NULL) + 300}));
    ck_assert_int_le(yk_retry_after(date), 300000);
    ck_assert_int_gt(yk_retry_after(date), 240000);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_pause_grows_to_its_limit_and_stays_there,
                                  retry_after_is_seconds_or_a_date_and_at_most_ten_minutes, NULL};

    return suite_main("retry", tests);
}
