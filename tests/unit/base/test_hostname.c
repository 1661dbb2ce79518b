/* Host names: which are valid, and which are equal. */
#include <stdio.h>
#include <string.h>

#include "base/hostname.h"
#include "lib/suite.h"

static struct yk_hostnames names;
static struct yk_refusal why;

static bool add(const char *name)
{
    return yk_hostnames_add(&names, name, "--http-name", YK_EXIT_USAGE, &why);
}

START_TEST(case_and_a_final_dot_make_no_difference)
{
    static const char *const same[] = {"yoke.example.com", "YOKE.Example.com", "yoke.example.com."};

    for (size_t i = 0; i < 3; i++) {
        ck_assert_msg(yk_hostname_equal(same[0], same[i]), "%s", same[i]);
        ck_assert_msg(yk_hostname_equal(same[i], same[0]), "%s", same[i]);
    }
}
END_TEST

START_TEST(another_name_is_another)
{
    static const char *const others[] = {"",
                                         ".",
                                         "yoke",
                                         "yoke.example",
                                         "yoke.example.co",
                                         "yoke.example.com..",
                                         "yoke.example.com.evil.example",
                                         "xyoke.example.com",
                                         "yoke-example.com"};

    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++) {
        ck_assert_msg(!yk_hostname_equal("yoke.example.com", others[i]), "%s", others[i]);
        ck_assert_msg(!yk_hostname_equal(others[i], "yoke.example.com"), "%s", others[i]);
    }
}
END_TEST

START_TEST(what_is_no_name_is_refused)
{
    static const char *const wrong[] = {
        "", ".", "http://yoke", "yoke:9754", "yoke/", "*.example.com", "yo ke", "k\xc3\xb6", "::1"};
    char large[YK_HOSTNAME_MAX + 2] = "";

    for (size_t i = 0; i < sizeof wrong / sizeof wrong[0]; i++) {
        ck_assert_msg(!add(wrong[i]), "%s", wrong[i]);
        ck_assert_int_eq(why.exit, YK_EXIT_USAGE);
        ck_assert_ptr_eq(strstr(why.text, "--http-name: "), why.text);
    }
    memset(large, 'a', sizeof large - 1);
    ck_assert(!add(large));
    large[YK_HOSTNAME_MAX] = '\0';
    ck_assert(add(large));
    ck_assert_uint_eq(names.count, 1);
}
END_TEST

START_TEST(names_are_bounded)
{
    for (unsigned i = 0; i < YK_HOSTNAMES_MAX; i++) {
        ck_assert(add("yoke"));
    }
    ck_assert(!add("yoke"));
    ck_assert_ptr_nonnull(strstr(why.text, "16 names"));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        case_and_a_final_dot_make_no_difference,
        another_name_is_another,
        what_is_no_name_is_refused,
        names_are_bounded,
        NULL,
    };

    return suite_main("hostname", tests);
}
