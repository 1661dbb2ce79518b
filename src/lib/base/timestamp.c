#include "base/timestamp.h"

#include <string.h>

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

static int days_in(int year, int month)
{
    static const int days[] = {31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
    bool is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);

    return days[month - 1] + (month == 2 && is_leap);
}

bool yk_date_exists(int year, int month, int day)
{
    return month >= 1 && month <= 12 && day >= 1 && day <= days_in(year, month);
}

static int64_t days_before(int year)
{
    return INT64_C(365) * year + (year + 3) / 4 - (year + 99) / 100 + (year + 399) / 400;
}

static bool read_date(const char **at, int64_t *unix_days)
{
    int year = 0;
    int month = 0;
    int day = 0;

    if (!read_number(at, 4, 9999, &year) || !read_one_of(at, "-") ||
        !read_number(at, 2, 12, &month) || !read_one_of(at, "-") || !read_number(at, 2, 31, &day) ||
        !yk_date_exists(year, month, day)) {
        return false;
    }
    *unix_days = days_before(year) - days_before(1970) + day - 1;
    while (--month > 0) {
        *unix_days += days_in(year, month);
    }
    return true;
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
