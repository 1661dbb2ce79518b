#include "drivers/jap/uptime.h"
#include "lib/suite.h"

static void expect(json_t *value, uint32_t seconds)
{
    ck_assert_msg(yk_jap_uptime_read(value) == seconds, "\"%s\" is %u",
                  json_is_string(value) ? json_string_value(value) : "", yk_jap_uptime_read(value));
    json_decref(value);
}

START_TEST(the_usual_forms_are_read)
{
    static const struct {
        const char *text;
        uint32_t seconds;
    } cases[] = {{"71:02:03", 255723},
                 {"0:00:40", 40},
                 {"95", 95},
                 {"95.71", 95},
                 {"5 min", 300},
                 {" 3:04", 11040},
                 {"up 2 days, 3:04", 183840},
                 {"1 day, 5 min", 86700},
                 {"1d 2h 3m 4s", 93784},
                 {"0 Days 00:01:30\n", 90}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        expect(json_string(cases[i].text), cases[i].seconds);
    }
    expect(json_integer(7), 7);
    expect(json_real(7.9), 7);
}
END_TEST

START_TEST(anything_else_is_unknown_and_never_short)
{
    static const char *const texts[] = {"",
                                        "unknown",
                                        "-5",
                                        "1:",
                                        "1:75",
                                        "2 months",
                                        "0:03:04:05",
                                        "2027-01-15 00:01:00",
                                        "5 0:01",
                                        "99999999999999999999999",
                                        "999999999 days"};

    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        expect(json_string(texts[i]), YK_JAP_UPTIME_UNKNOWN);
    }
    expect(NULL, YK_JAP_UPTIME_UNKNOWN);
    expect(json_false(), YK_JAP_UPTIME_UNKNOWN);
    expect(json_integer(-1), YK_JAP_UPTIME_UNKNOWN);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {the_usual_forms_are_read,
                                  anything_else_is_unknown_and_never_short, NULL};

    return suite_main("jap uptime", tests);
}
