/* calendar.h - when a schedule is due, and which of its occurrences have been handled.
 *
 * An occurrence is identified by its local time, so neither a repeated hour nor another time zone
 * makes a second one (ADR 53). */
#pragma once

#include <stdbool.h>

#include "base/dates.h"

#define YK_TIMES_MAX 24
#define YK_EXCEPTIONS_MAX 64
#define YK_TIMING_CHANGES_MAX 128
#define YK_SPANS_MAX 16
#define YK_DAWN 300 /* 05:00; earlier times belong to the evening before */
#define YK_NOON 720
#define YK_EVENING_END (24 * 60 + YK_NOON)
#define YK_NO_RUN (-1)

/* In days since 1970-01-01, both included. */
struct yk_dates {
    int32_t first, last;
};

/* An *evening* is a date with the night after it: until dawn, or until a schedule's `night_until`.
 * On an exception date, these changes replace all the usual occurrences of that evening. */
struct yk_timing_change {
    int32_t evening; /* days since 1970-01-01 */
    int16_t minute;  /* after that date's midnight, below YK_EVENING_END; or YK_NO_RUN */
};

/* The occurrences of one evening, in minutes after its date's midnight, ascending. */
struct yk_evening {
    size_t count;
    uint16_t minutes[YK_TIMES_MAX];
};

/* A time of 24:00 or more is in the night after its day, and runs only if that day is chosen. */
struct yk_calendar_timing {
    uint8_t weekdays; /* bit 0 is Monday; 0: once, on `date` */
    int64_t date;     /* days since 1970-01-01 */
    size_t count;
    uint16_t times[YK_TIMES_MAX]; /* minutes after midnight, ascending, and less than a day apart */
    size_t exception_count;
    struct yk_dates exceptions[YK_EXCEPTIONS_MAX]; /* days that are not chosen after all */
    int night_until; /* the last minute of a day that belongs to the evening before */
    size_t change_count;
    struct yk_timing_change changes[YK_TIMING_CHANGES_MAX];
};

/* The occurrences after `after`, up to and including `until`. */
struct yk_calendar_span {
    yk_local_time after, until;
};

/* The spans whose occurrences have been handled: ascending, and apart from each other. Normally
 * there is one. Missed occurrences stay in a gap, so they still run if the clock was only ahead. */
struct yk_handled {
    size_t count;
    struct yk_calendar_span spans[YK_SPANS_MAX + 1];
};

/* Returns the minute of an evening. Times before dawn are in its night, as are "24:00" to "35:59". */
int yk_evening_time_parse(const char *text);
/* Reads what yk_local_text writes. */
yk_local_time yk_local_parse(const char *text);
/* Reads a date or a range, "2026-12-24..2026-12-26", which may be backwards. False: it is neither. */
bool yk_dates_parse(const char *text, struct yk_dates *dates);
/* The evening of a local time; `night_until` is as in a timing, or 0. */
int64_t yk_evening_of(yk_local_time local, int night_until);

/* Inserts a time in order, unless it is there. False: there are too many. */
bool yk_timing_add(struct yk_calendar_timing *timing, uint16_t minute);
/* The first occurrence after `after`; YK_LOCAL_NEVER: there is none. */
yk_local_time yk_timing_next(const struct yk_calendar_timing *timing, yk_local_time after);
/* The evening that an occurrence belongs to. */
int64_t yk_timing_evening(const struct yk_calendar_timing *timing, yk_local_time due);
/* An evening's occurrences without its changes. */
struct yk_evening yk_timing_usual(const struct yk_calendar_timing *timing, int64_t evening);
/* The first one that both have. */
yk_local_time yk_timing_next_common(const struct yk_calendar_timing *a,
                                    const struct yk_calendar_timing *b, yk_local_time after);

/* The first occurrence after `after` that has not been handled. */
yk_local_time yk_handled_next(const struct yk_handled *handled,
                              const struct yk_calendar_timing *timing, yk_local_time after);
/* The end of the last span that has begun by `local`, and `least` at least. */
yk_local_time yk_handled_until(const struct yk_handled *handled, yk_local_time local,
                               yk_local_time least);
/* Adds a span, which may be empty. If there are too many, the smallest gap is closed. */
void yk_handled_add(struct yk_handled *handled, struct yk_calendar_span span);
