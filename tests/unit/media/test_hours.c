#include "base/timestamp.h"
#include "base/zone_file.h"
#include "base/zone_json.h"
#include "lib/suite.h"
#include "media/hours.h"

static struct yk_zone zone;
static struct yk_refusal why;

static json_t *parse(const char *text)
{
    char copy[512] = "";

    for (size_t i = 0; text[i] != 0; i++) {
        copy[i] = (char)(text[i] == '\'' ? '"' : text[i]);
    }
    return json_loads(copy, 0, NULL);
}

static const char *apply(struct yk_hours *hours, const char *text)
{
    json_t *row = parse(text);
    const char *bad = yk_hours_read(hours, row, &why);

    ck_assert_ptr_nonnull(row);
    json_decref(row);
    return bad;
}

static struct yk_hours hours_of(const char *text)
{
    struct yk_hours hours = {0};

    ck_assert_ptr_null(apply(&hours, text));
    return hours;
}

/* By way of JSON, as a box gets it. */
static void use_zone(const char *name)
{
    static struct yk_zone_file file;
    json_t *object = json_object();

    yk_zone_file_open(&file, name);
    yk_zone_write(object, &file.zone);
    ck_assert(yk_zone_read(&zone, object));
    ck_assert_str_eq(zone.name, name);
    json_decref(object);
}

static int64_t unix_s(const char *text)
{
    int64_t unix_ms = 0;

    ck_assert(yk_timestamp_parse(text, &unix_ms));
    return unix_ms / 1000;
}

/* One letter for each step from `from` on: due, waiting or ended. */
static const char *phases(const char *row, const char *from, int step_minutes, int count)
{
    static char letters[64];
    struct yk_hours hours = hours_of(row);

    for (int i = 0; i < count; i++) {
        letters[i] = "D.E"[yk_hours_phase(hours, yk_hours_until(&hours, &zone), &zone,
                                          unix_s(from) + (int64_t)i * step_minutes * 60)];
    }
    letters[count] = 0;
    return letters;
}

START_TEST(days_and_hours_are_in_the_zone)
{
    use_zone("Pacific/Auckland");
    ck_assert_str_eq(phases("{}", "2027-01-04T00:00+13:00", 720, 3), "DDD");
    ck_assert_str_eq(phases("{'hours':'7:00-07:02'}", "2027-01-04T06:59+13:00", 1, 4), ".DD.");
    ck_assert_str_eq(phases("{'days':['sat','Sunday']}", "2027-01-04T00:00+13:00", 1440, 8),
                     ".....DD.");
    ck_assert_str_eq(phases("{'first_day':'2027-01-05','last_day':'2027-01-05'}",
                            "2027-01-04T23:59+13:00", 720, 4),
                     ".DDE");
}
END_TEST

START_TEST(a_night_belongs_to_the_day_on_which_it_begins)
{
    use_zone("America/New_York");
    /* From Friday at 01:00, every 12 hours. */
    ck_assert_str_eq(
        phases("{'days':['fri'],'hours':'22:00-02:00'}", "2027-01-08T01:00-05:00", 720, 5),
        "..D..");
    ck_assert_str_eq(phases("{'first_day':'2027-01-08','hours':'22:00-02:00'}",
                            "2027-01-08T01:00-05:00", 720, 5),
                     "..D.D");
    ck_assert_str_eq(
        phases("{'last_day':'2027-01-08','hours':'22:00-02:00'}", "2027-01-08T21:00-05:00", 60, 7),
        ".DDDDEE");
    ck_assert_str_eq(
        phases("{'days':['fri'],'hours':'06:00-06:00'}", "2027-01-08T00:00-05:00", 360, 7),
        ".DDDD..");
    ck_assert_str_eq(phases("{'hours':'22:00 \u2013 24:00'}", "2027-01-08T21:00-05:00", 60, 4),
                     ".DD.");
}
END_TEST

START_TEST(hours_follow_the_clock_over_its_changes)
{
    use_zone("Europe/Berlin");
    ck_assert_str_eq(phases("{'hours':'07:00-08:00'}", "2027-03-27T06:30Z", 1440, 2), "D.");
    ck_assert_str_eq(phases("{'hours':'07:00-08:00'}", "2027-03-27T05:30Z", 1440, 2), ".D");
    /* 02:00 to 03:00 is skipped at 01:00 UTC. */
    ck_assert_str_eq(phases("{'hours':'02:30-04:00'}", "2027-03-28T00:30Z", 30, 4), ".DD.");
    ck_assert_str_eq(phases("{'hours':'22:00-02:30'}", "2027-03-28T00:30Z", 30, 3), "D..");
    /* It is repeated from 01:00 UTC on, but nothing starts or stops twice. */
    ck_assert_str_eq(phases("{'hours':'22:00-02:30'}", "2027-10-31T00:00Z", 30, 5), "D....");
    ck_assert_str_eq(phases("{'hours':'02:30-03:00'}", "2027-10-31T00:00Z", 30, 5), ".DDD.");
}
END_TEST

static yk_local_time local(const char *text)
{
    return unix_s(text) / 60;
}

START_TEST(a_gap_is_where_no_file_plays)
{
    struct yk_hours files[] = {
        hours_of("{'hours':'07:00-11:00','last_day':'2099-01-04','days':['mon','fri']}"),
        hours_of("{'hours':'11:00-02:00','last_day':'2027-01-05'}"),
        hours_of("{'first_day':'2020-01-01'}")};
    yk_local_time monday = local("2027-01-04T08:00Z"), limit = monday + 366 * YK_DAY_MINUTES;
    struct yk_hours_span gap = yk_hours_next_gap(files, 2, monday, limit);

    ck_assert_str_eq(YK_LOCAL_TEXT(gap.from), "2027-01-05 02:00");
    ck_assert_str_eq(YK_LOCAL_TEXT(gap.until), "2027-01-05 11:00");
    gap = yk_hours_next_gap(files, 2, gap.until, limit);
    ck_assert_str_eq(YK_LOCAL_TEXT(gap.from), "2027-01-06 02:00");
    ck_assert_str_eq(YK_LOCAL_TEXT(gap.until), "2027-01-08 07:00");
    ck_assert_str_eq(YK_LOCAL_TEXT(yk_hours_last_stop(files, 2, monday)), "2099-01-02 11:00");
    ck_assert_int_eq(yk_hours_last_stop(files + 1, 1, limit), limit);
    ck_assert_int_eq(yk_hours_next_gap(files, 3, monday, limit).from, YK_LOCAL_NEVER);
    ck_assert_int_eq(yk_hours_last_stop(files, 3, monday), YK_LOCAL_NEVER);
}
END_TEST

START_TEST(a_paused_file_waits_and_keeps_its_times)
{
    struct yk_hours files[] = {hours_of("{'paused':true}"), hours_of("{'last_day':'2027-01-05'}")};
    yk_local_time monday = local("2027-01-04T08:00Z");
    json_t *row = json_object();

    ck_assert_int_eq(yk_hours_next(&files[0], monday).from, YK_LOCAL_NEVER);
    ck_assert_str_eq(YK_LOCAL_TEXT(yk_hours_last_stop(files, 2, monday)), "2027-01-06 00:00");
    ck_assert_ptr_null(apply(&files[1], "{'paused':true}"));
    ck_assert_int_eq(yk_hours_last_stop(files, 2, monday), monday);
    ck_assert_ptr_null(apply(&files[1], "{'paused':false}"));
    yk_hours_write(row, &files[1], NULL);
    ck_assert(json_object_size(row) == 1 && json_object_get(row, "last_day") != NULL);
    json_decref(row);
}
END_TEST

START_TEST(an_edit_changes_only_its_members)
{
    struct yk_hours hours =
        hours_of("{'first_day':'2027-01-04','days':['Sun','mon'],'hours':'7:00-24:00'}");
    json_t *row = json_object(),
           *wanted = parse("{'last_day':'9999-12-31','days':['mon','sun'],'hours':'07:00-00:00'}");

    ck_assert_ptr_null(apply(&hours, "{'first_day':null,'last_day':'9999-12-31'}"));
    yk_hours_write(row, &hours, NULL);
    ck_assert(json_equal(row, wanted));
    json_decref(row);
    json_decref(wanted);
}
END_TEST

START_TEST(a_bad_value_is_named)
{
    static const char *const cases[][2] = {
        {"{'first_day':'04/01/2027'}", "first_day: invalid value \"04/01/2027\"; use a date"},
        {"{'last_day':20270104}", "last_day: invalid value 20270104"},
        {"{'first_day':'2027-01-05','last_day':'2027-01-04'}", "is after the last day, 2027-01-04"},
        {"{'paused':'yes'}", "paused: invalid value \"yes\"; use true or false"},
        {"{'days':[]}", "days: "},
        {"{'days':'mon'}", "days: "},
        {"{'days':['mon-fri']}", "days: "},
        {"{'hours':'7:00-11:00 pm'}", "hours: "},
        {"{'hours':'07:00-11:00,17:00-22:00'}", "hours: "},
        {"{'hours':'07:00-24:01'}", "hours: "},
        {"{'hours':'07:00'}", "hours: "},
    };

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        ck_assert_ptr_nonnull(apply(&(struct yk_hours){0}, cases[i][0]));
        ck_assert_msg(strstr(why.text, cases[i][1]) != NULL, "%s", why.text);
    }
}
END_TEST

START_TEST(bad_rules_are_refused)
{
    static const char *const cases[] = {"{'utc_offsets':[[0]]}", "{'utc_offsets':[[0,90000]]}",
                                        "{'utc_offsets':[[5,0],[5,3600]]}"};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        json_t *object = parse(cases[i]);

        ck_assert(!yk_zone_read(&zone, object));
        json_decref(object);
    }
}
END_TEST

int main(void)
{
    const TTest *const tests[] = {days_and_hours_are_in_the_zone,
                                  a_night_belongs_to_the_day_on_which_it_begins,
                                  hours_follow_the_clock_over_its_changes,
                                  a_gap_is_where_no_file_plays,
                                  a_paused_file_waits_and_keeps_its_times,
                                  an_edit_changes_only_its_members,
                                  a_bad_value_is_named,
                                  bad_rules_are_refused,
                                  NULL};

    return suite_main("hours", tests);
}
