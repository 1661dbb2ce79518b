/* The order of names with numbers. */
#include "base/natural.h"

#include "lib/suite.h"

START_TEST(names_are_in_the_order_that_people_expect)
{
    static const char *const sorted[] = {"",
                                         "2",
                                         "10",
                                         "A",
                                         "a",
                                         "a-1",
                                         "a-1-b",
                                         "a-1.5",
                                         "a-02",
                                         "a-2",
                                         "a-2b",
                                         "a-10",
                                         "a-10-2",
                                         "a-10-10",
                                         "a-99999999999999999999999999999998",
                                         "a-99999999999999999999999999999999",
                                         "a0",
                                         "a1",
                                         "b",
                                         "ba",
                                         "\xc3\xa4"};
    size_t count = sizeof sorted / sizeof *sorted;

    for (size_t i = 0; i < count; i++) {
        for (size_t j = 0; j < count; j++) {
            int order = yk_natural_compare(sorted[i], sorted[j]);

            ck_assert_msg((order > 0) - (order < 0) == (i > j) - (i < j), "%s, %s: %d", sorted[i],
                          sorted[j], order);
        }
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {names_are_in_the_order_that_people_expect, NULL};

    return suite_main("natural", tests);
}
