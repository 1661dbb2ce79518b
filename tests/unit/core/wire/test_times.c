#include "core/wire/times.h"
#include "lib/suite.h"

START_TEST(never_is_later_than_any_time)
{
    ck_assert_uint_eq(yk_earlier(YK_TIME_NEVER, YK_HOUR), YK_HOUR);
    ck_assert_uint_eq(yk_earlier(0, YK_TIME_NEVER), 0);
}
END_TEST

START_TEST(a_clamped_time_is_within_its_range)
{
    ck_assert_uint_eq(yk_time_clamp(1, 2, 4), 2);
    ck_assert_uint_eq(yk_time_clamp(3, 2, 4), 3);
    ck_assert_uint_eq(yk_time_clamp(YK_TIME_NEVER, 2, 4), 4);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        never_is_later_than_any_time,
        a_clamped_time_is_within_its_range,
        NULL,
    };

    return suite_main("times", tests);
}
