#include <unistd.h>

#include "base/time_zone.h"
#include "lib/suite.h"
#include "unit/files.h"

#define LIST                                                                 \
    "# version test\nR E 1981 ma - Mar lastSu 1u 1 S\nZ Europe/London 0 E\n" \
    "Z Europe/Lisbon 0 E\nZ America/New_York -5 u\nZ Etc/GMT+1 -1 -\nL Etc/UTC UTC\n"

/* Returns the message; "" if the name is valid. */
static const char *check(const char *name)
{
    static struct yk_refusal why;
    char path[] = "/tmp/yoke-zones-XXXXXX";
    int fd = mkstemp(path);
    bool is_valid;

    ck_assert_int_eq(write(fd, LIST, strlen(LIST)), strlen(LIST));
    close(fd);
    is_valid = yk_time_zone_check(name, path, "site.time_zone", &why);
    unlink(path);
    return is_valid ? "" : why.text;
}

static void expect_words(const char *name, const char *words)
{
    const char *text = check(name);

    ck_assert_msg(strstr(text, "site.time_zone: unknown time zone") == text &&
                      strstr(text, name) != NULL && strstr(text, words) != NULL,
                  "%s: %s", name, text);
}

START_TEST(zones_links_and_offsets_are_valid)
{
    struct yk_refusal why;

    ck_assert_str_eq(check("Europe/Lisbon"), "");
    ck_assert_str_eq(check("america/new_york"), "");
    ck_assert_str_eq(check("UTC"), "");
    ck_assert_str_eq(check("+05:30"), "");
    ck_assert(yk_time_zone_check("Europe/Lisbon", "/dev/null/missing", "site.time_zone", &why));
}
END_TEST

START_TEST(a_mistake_gets_the_nearest_name)
{
    expect_words("Europe/Lisboa", "did you mean \"Europe/Lisbon\"?");
    expect_words("Europa/Lisbon", "did you mean \"Europe/Lisbon\"?");
    expect_words("Europe/London ", "did you mean \"Europe/London\"?");
    expect_words("New York", "did you mean \"America/New_York\"?");
    expect_words("GMT+1", "timedatectl list-timezones");
    expect_words("UTZ", "timedatectl list-timezones"); /* abbreviations are all alike */
    expect_words("Europe", "timedatectl list-timezones");
    expect_words("E", "timedatectl list-timezones");
}
END_TEST

START_TEST(links_are_followed_to_their_zone)
{
    static const char list[] = LIST "L US/Eastern Old/Eastern\nL America/New_York US/Eastern\n"
                                    "L Loop/A Loop/B\nL Loop/B Loop/A\n";
    struct yk_time_zone_entry entry;

    files_write("tzdata.zi", list, strlen(list), 0644);
    ck_assert(yk_time_zone_find("old/eastern", files_path("tzdata.zi"), &entry));
    ck_assert_str_eq(entry.name, "Old/Eastern");
    ck_assert_str_eq(entry.zone, "America/New_York");
    ck_assert(yk_time_zone_find("Europe/Lisbon", files_path("tzdata.zi"), &entry));
    ck_assert_str_eq(entry.zone, "Europe/Lisbon");
    ck_assert(yk_time_zone_find("Loop/A", files_path("tzdata.zi"), &entry));
    ck_assert(!yk_time_zone_find("US/Western", files_path("tzdata.zi"), &entry));
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {
        zones_links_and_offsets_are_valid,
        a_mistake_gets_the_nearest_name,
        links_are_followed_to_their_zone,
        NULL,
    };

    return suite_main("time zone", tests);
}
