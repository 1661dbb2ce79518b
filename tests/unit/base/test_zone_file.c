/* Time zones from the system's tz database, and local times in them. */
#include <unistd.h>

#include "base/refusal.h"
#include "base/timestamp.h"
#include "base/zone_file.h"
#include "control/core/schedules/calendar.h"
#include "lib/suite.h"

static struct yk_zone_file file;

static int64_t utc(const char *text)
{
    int64_t unix_ms = 0;

    ck_assert(yk_timestamp_parse(text, &unix_ms));
    return unix_ms;
}

static yk_local_time local(const char *date, const char *time)
{
    return yk_date_parse(date) * YK_DAY_MINUTES + yk_time_of_day_parse(time);
}

START_TEST(a_local_time_has_one_instant_also_when_it_is_skipped_or_repeated)
{
    static const struct {
        const char *zone, *date, *time, *instant;
    } cases[] = {
        {"Europe/Berlin", "2027-03-28", "01:59", "2027-03-28T00:59Z"},
        {"Europe/Berlin", "2027-03-28", "02:30", "2027-03-28T01:00Z"}, /* skipped */
        {"Europe/Berlin", "2027-03-28", "03:01", "2027-03-28T01:01Z"},
        {"Europe/Berlin", "2027-10-31", "02:30", "2027-10-31T00:30Z"}, /* repeated */
        {"Europe/Berlin", "2027-10-31", "03:00", "2027-10-31T02:00Z"},
        {"europe/BERLIN", "2037-07-01", "12:00", "2037-07-01T10:00Z"},
        {"America/New_York", "2027-03-14", "02:00", "2027-03-14T07:00Z"},
        {"America/Santiago", "2024-09-08", "00:30", "2024-09-08T04:00Z"},    /* no midnight */
        {"Australia/Lord_Howe", "2027-10-03", "02:15", "2027-10-02T15:30Z"}, /* half an hour */
        {"Asia/Kathmandu", "2027-01-01", "00:00", "2026-12-31T18:15Z"},
        {"+05:30", "2027-01-01", "12:00", "2027-01-01T06:30Z"},
        {"-03:00", "2027-01-01", "12:00", "2027-01-01T15:00Z"},
        {"UTC", "2027-01-01", "12:00", "2027-01-01T12:00Z"},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        yk_local_time wanted = local(cases[i].date, cases[i].time);
        int64_t instant = utc(cases[i].instant);

        yk_zone_file_open(&file, cases[i].zone);
        ck_assert_msg(yk_zone_instant(&file.zone, wanted) == instant, "case %zu", i);
        ck_assert_int_ge(yk_zone_reached(&file.zone, instant), wanted);
        ck_assert_int_lt(yk_zone_reached(&file.zone, instant - 1), wanted);
        ck_assert(!yk_zone_file_update(&file));
    }
}
END_TEST

START_TEST(local_time_stands_still_in_a_repeated_hour)
{
    yk_zone_file_open(&file, "europe/berlin");
    ck_assert_str_eq(file.zone.name, "Europe/Berlin");
    ck_assert_str_eq(YK_LOCAL_TEXT(yk_zone_reached(&file.zone, utc("2027-10-31T01:30Z"))),
                     "2027-10-31 02:59");
}
END_TEST

/* Debian 13 has no file for such a name without tzdata-legacy. */
START_TEST(a_link_keeps_its_name_and_uses_the_file_of_its_target)
{
    for (int is_inherited = 0; is_inherited <= 1; is_inherited++) {
        setenv("TZ", "US/Eastern", 1);
        yk_zone_file_open(&file, is_inherited ? NULL : "us/eastern");
        ck_assert_str_eq(file.zone.name, "US/Eastern");
        ck_assert_str_eq(file.tz, ":/usr/share/zoneinfo/America/New_York");
        ck_assert_int_eq(file.zone.periods[0].offset_s, -18000);
    }
}
END_TEST

START_TEST(an_unknown_zone_is_not_taken_for_utc)
{
    static const char *const names[] = {"Europe/Lisboa", "Europe", "../../../etc/passwd", "UTC+1"};

    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        yk_zone_file_open(&file, names[i]);
        ck_assert_uint_eq(file.zone.count, 0);
        ck_assert_str_eq(file.zone.name, names[i]);
    }
}
END_TEST

START_TEST(an_unknown_tz_is_neither_utc_nor_the_saved_zone)
{
    static const char *const values[] = {"America/Chicgo",
                                         "CST",
                                         "Chicago",
                                         "America",
                                         "America/New York",
                                         "America/Chicago\r",
                                         "America/Chicago ",
                                         " America/Chicago",
                                         "\"America/Chicago\"",
                                         "America/Chicago # bar",
                                         "UTC-6",
                                         "gmt+1",
                                         "UTC+05:30",
                                         "-6",
                                         "CST-0600",
                                         "Central Standard Time",
                                         "CET-1CEST",
                                         "CST6CDT,M3.2.0",
                                         "CST6CDT,M3.2.0,M11.1.0\r",
                                         "<-06",
                                         "tzdata.zi",
                                         "/dev/null",
                                         ":",
                                         "Z\xfcrich"};

    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        setenv("TZ", values[i], 1);
        yk_zone_file_open(&file, nullptr);
        ck_assert_msg(file.zone.count == 0, "%s", values[i]);
        yk_zone_file_choose(&file, nullptr, "Asia/Dubai");
        ck_assert_msg(file.zone.count == 0 && !yk_zone_file_update(&file), "%s", values[i]);
        yk_zone_file_choose(&file, "Asia/Tokyo", nullptr);
        ck_assert_int_eq(file.zone.periods[0].offset_s, 32400);
    }
}
END_TEST

START_TEST(tz_can_be_a_name_a_file_a_rule_or_an_offset)
{
    static const struct {
        const char *value, *noon; /* in July, in UTC */
    } cases[] = {{"us/central", "17:00"},
                 {":America/Chicago", "17:00"},
                 {"/usr/share/zoneinfo/America/Chicago", "17:00"},
                 {":/usr/share/zoneinfo/America/Chicago", "17:00"},
                 {"CST6CDT,M3.2.0,M11.1.0", "17:00"},
                 {"CST6CDT", "17:00"},
                 {"GMT0BST,M3.5.0/1,M10.5.0", "11:00"},
                 {"<-02>2<-01>,M3.5.0/-1,M10.5.0/0", "13:00"},
                 {"IST-5:30", "06:30"},
                 {"-06:00", "18:00"},
                 {"Etc/GMT+6", "18:00"},
                 {"UTC0", "12:00"},
                 {"UTC", "12:00"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        setenv("TZ", cases[i].value, 1);
        yk_zone_file_open(&file, nullptr);
        ck_assert_msg(file.zone.count > 0 &&
                          yk_zone_instant(&file.zone, local("2027-07-01", "12:00")) ==
                              local("2027-07-01", cases[i].noon) * 60000,
                      "%s", cases[i].value);
    }
}
END_TEST

START_TEST(without_a_setting_the_zone_is_that_of_the_process)
{
    setenv("TZ", "Asia/Tokyo", 1);
    yk_zone_file_open(&file, NULL);
    ck_assert_str_eq(file.zone.name, "Asia/Tokyo");
    ck_assert_str_eq(YK_LOCAL_TEXT(yk_zone_reached(&file.zone, utc("2028-02-28T15:00Z"))),
                     "2028-02-29 00:00");
}
END_TEST

START_TEST(a_zone_is_read_again_when_its_file_is_replaced)
{
    char folder[SUITE_FOLDER_MAX];
    char path[sizeof folder + sizeof "/localtime"] = "";

    yk_append(path, sizeof path, "", "%s/localtime", suite_make_folder(folder));
    ck_assert_int_eq(symlink("/usr/share/zoneinfo/Asia/Tokyo", path), 0);
    yk_zone_file_open(&file, "UTC");
    file.tz[0] = 0;
    yk_append(file.tz, sizeof file.tz, "", ":%s", path);
    ck_assert(yk_zone_file_update(&file));
    ck_assert_int_eq(file.zone.periods[0].offset_s, 32400);
    unlink(path);
    ck_assert_int_eq(symlink("/usr/share/zoneinfo/Asia/Dubai", path), 0);
    ck_assert(yk_zone_file_update(&file));
    ck_assert_int_eq(file.zone.periods[0].offset_s, 14400);
    unlink(path);
    rmdir(folder);
    ck_assert(yk_zone_file_update(&file));
    ck_assert_uint_eq(file.zone.count, 0);
}
END_TEST

START_TEST(another_zone_can_be_chosen_and_given_up)
{
    setenv("TZ", "Asia/Dubai", 1);
    yk_zone_file_open(&file, NULL);
    ck_assert(!yk_zone_file_choose(&file, NULL, nullptr));
    ck_assert(yk_zone_file_choose(&file, "Asia/Tokyo", nullptr));
    ck_assert(!yk_zone_file_choose(&file, "Asia/Tokyo", nullptr));
    ck_assert_int_eq(file.zone.periods[0].offset_s, 32400);
    ck_assert(yk_zone_file_choose(&file, NULL, nullptr));
    ck_assert_str_eq(file.zone.name, "Asia/Dubai");
    ck_assert_int_eq(file.zone.periods[0].offset_s, 14400);
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {a_local_time_has_one_instant_also_when_it_is_skipped_or_repeated,
                                  local_time_stands_still_in_a_repeated_hour,
                                  a_link_keeps_its_name_and_uses_the_file_of_its_target,
                                  an_unknown_zone_is_not_taken_for_utc,
                                  an_unknown_tz_is_neither_utc_nor_the_saved_zone,
                                  tz_can_be_a_name_a_file_a_rule_or_an_offset,
                                  without_a_setting_the_zone_is_that_of_the_process,
                                  a_zone_is_read_again_when_its_file_is_replaced,
                                  another_zone_can_be_chosen_and_given_up,
                                  NULL};

    return suite_main("time zones", tests);
}
