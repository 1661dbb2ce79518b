#include <arpa/inet.h>

#include "base/subnet.h"
#include "lib/suite.h"

static bool contains(const char *range, const char *address)
{
    struct yk_subnet subnet;
    struct yk_refusal why;

    ck_assert_msg(yk_subnet_parse(&subnet, range, "allow[0]", &why), "%s", why.text);
    return yk_subnet_contains(subnet, (struct in_addr){inet_addr(address)});
}

static void expect_refusal(const char *range, const char *words)
{
    struct yk_subnet subnet;
    struct yk_refusal why;

    ck_assert_msg(!yk_subnet_parse(&subnet, range, "allow[0]", &why), "accepted: %s", range);
    ck_assert_ptr_eq(strstr(why.text, "allow[0]: "), why.text);
    ck_assert_msg(strstr(why.text, words) != NULL, "%s", why.text);
}

START_TEST(a_range_ends_at_its_boundaries)
{
    static const char *const forms[] = {"10.0.8.0/23", " 10.0.8.0 / 23 ", "10.0.8.0/255.255.254.0"};

    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        ck_assert(contains(forms[i], "10.0.8.0") && contains(forms[i], "10.0.9.255"));
        ck_assert(!contains(forms[i], "10.0.7.255") && !contains(forms[i], "10.0.10.0"));
    }
    ck_assert(contains("10.0.9.21", "10.0.9.21") && !contains("10.0.9.21", "10.0.9.20"));
    ck_assert(contains("10.0.9.21/32", "10.0.9.21") && !contains("10.0.9.21/32", "10.0.9.20"));
    ck_assert(contains("0.0.0.0/0", "192.0.2.1") && !contains("0.0.0.0", "192.0.2.1"));
}
END_TEST

START_TEST(a_mistake_never_widens_a_range)
{
    static const char *const masks[] = {"0.0.0.0/",    "0.0.0.0/33",          "0.0.0.0/-1",
                                        "0.0.0.0/8/8", "0.0.0.0/4294967296",  "0.0.0.0/0.0.0.255",
                                        "0.0.0.0/8x",  "0.0.0.0/255.0.255.0", "0.0.0.0/0.0.0.0"};
    static const char *const addresses[] = {"",       "/24",       "10.0.9/24",         "10.0.9.*",
                                            "::1/64", "010.0.9.1", "10.0.9.1-10.0.9.9", "panel"};

    for (size_t i = 0; i < sizeof masks / sizeof *masks; i++) {
        expect_refusal(masks[i], "invalid prefix length");
    }
    for (size_t i = 0; i < sizeof addresses / sizeof *addresses; i++) {
        expect_refusal(addresses[i], "not an IPv4 address or range");
    }
    expect_refusal("10.0.9.21/24", "\"10.0.9.21\" for this host, or \"10.0.9.0/24\"");
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        a_range_ends_at_its_boundaries,
        a_mistake_never_widens_a_range,
        NULL,
    };

    return suite_main("subnet", tests);
}
