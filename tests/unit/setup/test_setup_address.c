#include "lib/suite.h"
#include "setup/address.h"

static const char *canonical(const char *text)
{
    static char out[YK_ENDPOINT_TEXT_MAX];
    struct yk_endpoint address;
    const char *problem = yk_address_parse(&address, text);

    ck_assert_int_eq(address.port == 0, problem != NULL);
    return problem != NULL ? problem : yk_address_format(out, &address);
}

START_TEST(all_forms_of_an_address_are_equal)
{
    static const char *const forms[] = {"10.0.5.20",
                                        " 10.0.5.20\u00a0",
                                        "010.000.005.020",
                                        "10.0.5.20:80",
                                        "10.0.5.20/",
                                        "http://10.0.5.20",
                                        "HTTP://10.0.5.20:80/index.html",
                                        "\u200b10.0.5.20",
                                        "\uff11\uff10\uff0e0.5.20"};

    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        ck_assert_str_eq(canonical(forms[i]), "10.0.5.20");
    }
    ck_assert_str_eq(canonical("10.0.5.20:8080"), "10.0.5.20:8080");
}
END_TEST

START_TEST(anything_else_is_refused_with_its_cause)
{
    static const char *const cases[][2] = {{"", "not an IPv4"},
                                           {"tv.local", "not an IPv4"},
                                           {"10.0.5", "not an IPv4"},
                                           {"10.0.5.", "not an IPv4"},
                                           {"10.0.5.20.1", "not an IPv4"},
                                           {"10.0.5.256", "not an IPv4"},
                                           {"10.0.5.-2", "not an IPv4"},
                                           {"10.0.5.20/24", "not an IPv4"},
                                           {"10.0.5.20-29", "not an IPv4"},
                                           {"http://10.0.5.20@10.0.5.21/", "not an IPv4"},
                                           {"192168100101", "spreadsheet"},
                                           {"1,92168E+11", "spreadsheet"},
                                           {"https://10.0.5.20", "HTTPS"},
                                           {"10.0.5.20:0", "port"},
                                           {"10.0.5.20:65536", "port"},
                                           {"239.92.0.7", "unicast"},
                                           {"0.0.0.0", "unicast"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_msg(strstr(canonical(cases[i][0]), cases[i][1]) != NULL, "%s: %s", cases[i][0],
                      canonical(cases[i][0]));
    }
}
END_TEST

START_TEST(missing_addresses_and_other_ports_differ)
{
    const struct yk_endpoint none = {0}, web = {{10, 0, 5, 20}, 80}, other = {{10, 0, 5, 20}, 81};

    ck_assert(yk_address_equal(&web, &web));
    ck_assert(!yk_address_equal(&web, &other));
    ck_assert(!yk_address_equal(&none, &none));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        all_forms_of_an_address_are_equal,
        anything_else_is_refused_with_its_cause,
        missing_addresses_and_other_ports_differ,
        NULL,
    };

    return suite_main("setup_address", tests);
}
