#include "media/hours.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define DAY YK_DAY_MINUTES
#define WEEK 7
#define NEVER ((struct yk_hours_span){YK_LOCAL_NEVER, YK_LOCAL_NEVER})

/* ---- members; each reader also takes null */

static bool read_first_day(struct yk_hours *hours, const json_t *value)
{
    hours->first_day = json_is_null(value) ? 0 : (int32_t)yk_date_parse(json_string_value(value));
    return hours->first_day >= 0;
}

static bool read_last_day(struct yk_hours *hours, const json_t *value)
{
    hours->end_day = (int32_t)yk_date_parse(json_string_value(value)) + 1;
    return hours->end_day > 0 || json_is_null(value);
}

static bool read_days(struct yk_hours *hours, const json_t *value)
{
    hours->weekdays = 0;
    for (size_t i = 0; i < json_array_size(value); i++) {
        int weekday = yk_weekday_parse(json_string_value(json_array_get(value, i)));

        if (weekday < 0) {
            return false;
        }
        hours->weekdays |= (uint8_t)(1 << weekday);
    }
    return hours->weekdays != 0 || json_is_null(value);
}

/* Takes blanks and an en dash too. Equal times are 24 hours apart. */
static bool read_hours(struct yk_hours *hours, const json_t *value)
{
    char from[8] = "", to[8] = "";
    bool is_range = json_is_string(value) &&
                    sscanf(json_string_value(value), " %7[0-9:]%*[ \u2013-]%7[0-9:] %c", from, to,
                           &(char){0}) == 2;
    int start = yk_time_of_day_parse(from), end = yk_minutes_parse(to);

    hours->start = hours->minutes = 0;
    if (!is_range || start < 0 || end < 0 || end > DAY) {
        return json_is_null(value);
    }
    hours->start = (int16_t)start;
    hours->minutes = (int16_t)(end > start ? end - start : end + DAY - start);
    return true;
}

static bool read_paused(struct yk_hours *hours, const json_t *value)
{
    hours->is_paused = json_is_true(value);
    return json_is_boolean(value) || json_is_null(value);
}

const char *yk_hours_read(struct yk_hours *hours, const json_t *row, struct yk_refusal *why)
{
    static const struct member {
        const char *name, *example;
        bool (*read)(struct yk_hours *hours, const json_t *value);
    } members[] = {
        {"first_day", "a date such as \"2030-12-01\"", read_first_day},
        {"last_day", "a date such as \"2030-12-31\"", read_last_day},
        {"days", "a list such as [\"sat\", \"sun\"]", read_days},
        {"hours", "24-hour times such as \"07:00-11:30\"", read_hours},
        {"paused", "true or false", read_paused},
    };

    for (const struct member *at = members; at < members + sizeof members / sizeof *at; at++) {
        const json_t *value = json_object_get(row, at->name);

        if (value != NULL && !at->read(hours, value)) {
            char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_ENSURE_ASCII);

            yk_refuse(why, YK_EXIT_CONFIG, "%s: invalid value %.60s; use %s", at->name,
                      text != NULL ? text : "", at->example);
            free(text);
            return at->name;
        }
    }
    if (hours->end_day != 0 && hours->first_day >= hours->end_day) {
        yk_refuse(why, YK_EXIT_CONFIG,
                  "first_day: %s is after the last day, %s; change one of them",
                  YK_DATE_TEXT(hours->first_day), YK_DATE_TEXT(hours->end_day - 1));
        return "first_day";
    }
    return NULL;
}

static json_t *list_days(unsigned weekdays)
{
    json_t *names = json_array();

    for (int weekday = 0; weekday < WEEK; weekday++) {
        if ((weekdays >> weekday & 1) != 0) {
            json_array_append_new(names, json_string(yk_weekday_name(weekday)));
        }
    }
    return names;
}

void yk_hours_write(json_t *row, const struct yk_hours *hours, json_t *unset)
{
    int start = hours->start, end = (int)((start + hours->minutes) % DAY);

    json_object_update_new(
        row, json_pack("{s:o*, s:o*, s:o*, s:o*}", "first_day",
                       hours->first_day != 0 ? json_string(YK_DATE_TEXT(hours->first_day)) : unset,
                       "last_day",
                       hours->end_day != 0 ? json_string(YK_DATE_TEXT(hours->end_day - 1)) : unset,
                       "days", hours->weekdays != 0 ? list_days(hours->weekdays) : unset, "hours",
                       hours->minutes != 0 ? json_sprintf("%02d:%02d-%02d:%02d", start / 60,
                                                          start % 60, end / 60, end % 60)
                                           : unset));
    if (hours->is_paused) {
        json_object_set_new(row, "paused", json_true());
    }
}

/* ---- one file */

static struct yk_hours_span span_on(const struct yk_hours *hours, int64_t day)
{
    yk_local_time from = day * DAY + hours->start;

    return (struct yk_hours_span){from, from + (hours->minutes != 0 ? hours->minutes : DAY)};
}

int64_t yk_hours_until(const struct yk_hours *hours, const struct yk_zone *zone)
{
    yk_local_time end = MAX(hours->end_day * DAY, span_on(hours, hours->end_day - 1).until);

    return hours->end_day != 0 ? yk_zone_instant(zone, end) / 1000 : 0;
}

struct yk_hours_span yk_hours_next(const struct yk_hours *hours, yk_local_time now)
{
    for (int64_t day = MAX(now / DAY - 1, hours->first_day);
         !hours->is_paused && (hours->end_day == 0 || day < hours->end_day); day++) {
        if ((hours->weekdays == 0 || (hours->weekdays >> yk_weekday_of(day) & 1) != 0) &&
            span_on(hours, day).until > now) {
            return span_on(hours, day);
        }
    }
    return NEVER;
}

enum yk_hours_phase yk_hours_phase(struct yk_hours hours, int64_t until_s,
                                   const struct yk_zone *zone, int64_t now_s)
{
    yk_local_time now = yk_zone_reached(zone, now_s * 1000);

    hours.end_day = 0;
    return until_s != 0 && now_s >= until_s         ? YK_HOURS_ENDED
           : yk_hours_next(&hours, now).from <= now ? YK_HOURS_DUE
                                                    : YK_HOURS_WAITING;
}

/* ---- a playlist */

struct yk_hours_span yk_hours_next_gap(const struct yk_hours *files, size_t count,
                                       yk_local_time now, yk_local_time limit)
{
    while (now <= limit) {
        struct yk_hours_span first = NEVER;

        for (size_t i = 0; i < count && first.from > now; i++) {
            struct yk_hours_span next = yk_hours_next(&files[i], now);

            first = next.from < first.from ? next : first;
        }
        if (first.from > now) {
            return (struct yk_hours_span){now, first.from};
        }
        now = first.until;
    }
    return NEVER;
}

yk_local_time yk_hours_last_stop(const struct yk_hours *files, size_t count, yk_local_time now)
{
    for (const struct yk_hours *file = files; file < files + count; file++) {
        if (file->end_day == 0 && !file->is_paused) {
            return YK_LOCAL_NEVER;
        }
        for (struct yk_hours_span span = {.until = MAX(now, (file->end_day - WEEK) * DAY)};
             (span = yk_hours_next(file, span.until)).from != YK_LOCAL_NEVER;) {
            now = span.until;
        }
    }
    return now;
}
