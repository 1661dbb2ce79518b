#include "base/dates.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/refusal.h"
#include "base/timestamp.h"

#define THURSDAY 3 /* the weekday of 1970-01-01 */
#define MEAN_MONTH_DAYS (365.2425 / 12)
#define DIGITS "0123456789"

const char *yk_weekday_name(int weekday)
{
    static const char *const names[] = {"mon", "tue", "wed", "thu", "fri", "sat", "sun"};

    assert(weekday >= 0 && weekday < 7);
    return names[weekday];
}

int yk_weekday_parse(const char *text)
{
    static const char *const names[] = {"monday", "tuesday",  "wednesday", "thursday",
                                        "friday", "saturday", "sunday"};
    size_t size = text != NULL ? strlen(text) : 0;

    for (int weekday = 0; weekday < 7 && size >= 3; weekday++) {
        if (strncasecmp(text, names[weekday], size) == 0) {
            return weekday;
        }
    }
    return -1;
}

int yk_minutes_parse(const char *text)
{
    size_t digits = text != NULL ? strspn(text, DIGITS) : 0;

    if (digits < 1 || digits > 2 || text[digits] != ':' || strspn(text + digits + 1, DIGITS) != 2 ||
        text[digits + 3] != 0) {
        return -1;
    }

    int hour = (digits == 2 ? 10 * (text[0] - '0') : 0) + text[digits - 1] - '0';
    int minute = 10 * (text[digits + 1] - '0') + text[digits + 2] - '0';

    return minute < 60 ? 60 * hour + minute : -1;
}

int yk_time_of_day_parse(const char *text)
{
    int minute = yk_minutes_parse(text);

    return minute < YK_DAY_MINUTES ? minute : -1;
}

int64_t yk_date_parse(const char *text)
{
    char midnight[YK_LOCAL_TEXT_SIZE] = "";
    int64_t unix_ms = -1;

    if (text == NULL || strlen(text) != YK_DATE_LENGTH) {
        return -1;
    }
    yk_append(midnight, sizeof midnight, "", "%sT00:00Z", text);
    return yk_timestamp_parse(midnight, &unix_ms) && unix_ms >= 0
               ? unix_ms / (YK_DAY_MINUTES * 60 * 1000)
               : -1;
}

const char *yk_local_text(char out[YK_LOCAL_TEXT_SIZE], yk_local_time local)
{
    int minute = (int)(local % YK_DAY_MINUTES);

    yk_date_text(out, local / YK_DAY_MINUTES);
    yk_append(out, YK_LOCAL_TEXT_SIZE, " ", "%02d:%02d", minute / 60, minute % 60);
    return out;
}

const char *yk_date_text(char out[YK_LOCAL_TEXT_SIZE], int64_t day)
{
    int64_t month = 1970 * 12 + (int64_t)((double)day / MEAN_MONTH_DAYS) + 1; /* not too early */

    while (yk_month_start(month) > day) {
        month--;
    }
    snprintf(out, YK_LOCAL_TEXT_SIZE, "%04d-%02d-%02d", (int)(month / 12), (int)(month % 12) + 1,
             (int)(day - yk_month_start(month)) + 1);
    return out;
}

int yk_weekday_of(int64_t day)
{
    return (int)((day + THURSDAY) % 7);
}
