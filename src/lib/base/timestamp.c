#include "base/timestamp.h"

#include <assert.h>
#include <string.h>
#include <time.h>

#define DAY_S 86400
#define CYCLE_DAYS 146097       /* of 400 years */
#define DAYS_BEFORE_1970 719468 /* from 0000-03-01 */

static_assert(sizeof(time_t) >= 8, "dates after 2037 need a 64-bit time_t; compile with "
                                   "-D_FILE_OFFSET_BITS=64 -D_TIME_BITS=64");

/* Each reader advances `at` only when it returns true. */
static bool read_one_of(const char **at, const char *characters)
{
    bool is_there = **at != 0 && strchr(characters, **at) != NULL;

    *at += is_there;
    return is_there;
}

static bool read_number(const char **at, size_t digits, int most, int *number)
{
    int value = 0;

    if (strspn(*at, "0123456789") < digits) {
        return false;
    }
    for (size_t i = 0; i < digits; i++) {
        value = 10 * value + ((*at)[i] - '0');
    }
    if (value > most) {
        return false;
    }
    *at += digits;
    *number = value;
    return true;
}

int64_t yk_month_start(int64_t month)
{
    /* These years begin in March, so that a leap day is their last. The added cycle keeps the
     * first months of the year 0 positive. */
    int64_t year = (month - 2 + 400 * 12) / 12, after_march = (month - 2 + 400 * 12) % 12;
    int64_t leap_days = year / 4 - year / 100 + year / 400;

    return 365 * year + leap_days + (153 * after_march + 2) / 5 - CYCLE_DAYS - DAYS_BEFORE_1970;
}

/* Counts the days since 1970. False if the date does not exist. */
static bool count_days(int year, int month, int day, int64_t *unix_days)
{
    int64_t months = 12 * (int64_t)year + month - 1;

    *unix_days = yk_month_start(months) + day - 1;
    return month >= 1 && month <= 12 && day >= 1 && *unix_days < yk_month_start(months + 1);
}

bool yk_date_exists(int year, int month, int day)
{
    return count_days(year, month, day, &(int64_t){0});
}

static bool read_date(const char **at, int64_t *unix_days)
{
    int year = 0;
    int month = 0;
    int day = 0;

    return read_number(at, 4, 9999, &year) && read_one_of(at, "-") &&
           read_number(at, 2, 12, &month) && read_one_of(at, "-") && read_number(at, 2, 31, &day) &&
           count_days(year, month, day, unix_days);
}

static bool read_time(const char **at, int *ms)
{
    int hour = 0;
    int minute = 0;
    int second = 0;

    if (!read_number(at, 2, 23, &hour) || !read_one_of(at, ":") ||
        !read_number(at, 2, 59, &minute)) {
        return false;
    }

    bool has_seconds = read_one_of(at, ":");

    if (has_seconds && !read_number(at, 2, 60, &second)) { /* 60: a leap second */
        return false;
    }
    *ms = ((hour * 60 + minute) * 60 + second) * 1000;
    if (!has_seconds || !read_one_of(at, ".,")) {
        return true;
    }

    const char *fraction = *at;

    for (int digit = 0, weight = 100; read_number(at, 1, 9, &digit); weight /= 10) {
        *ms += digit * weight;
    }
    return *at > fraction;
}

static bool read_offset(const char **at, int *minutes)
{
    bool has_space = read_one_of(at, " ");
    int sign = **at == '-' ? -1 : 1;
    int hour = 0;
    int minute = 0;

    if (read_one_of(at, "Zz")) {
        *minutes = 0;
        return true;
    }
    if ((!read_one_of(at, "+-") && !has_space) || !read_number(at, 2, 23, &hour) ||
        ((read_one_of(at, ":") || **at != 0) && !read_number(at, 2, 59, &minute))) {
        return false;
    }
    *minutes = sign * (hour * 60 + minute);
    return true;
}

bool yk_timestamp_parse(const char *text, int64_t *unix_ms)
{
    int64_t days = 0;
    int ms = 0;
    int offset_minutes = 0;

    if (!read_date(&text, &days) || !read_one_of(&text, "Tt ") || !read_time(&text, &ms) ||
        !read_offset(&text, &offset_minutes) || *text != 0) {
        return false;
    }
    *unix_ms = (days * 24 * 60 - offset_minutes) * 60 * 1000 + ms;
    return true;
}
