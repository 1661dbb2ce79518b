#include "control/core/schedules/calendar.h"

#include <assert.h>
#include <string.h>

int yk_evening_time_parse(const char *text)
{
    int minute = yk_minutes_parse(text);

    if (minute < 0 || minute >= YK_EVENING_END) {
        return -1;
    }
    return minute < YK_DAWN ? minute + (int)YK_DAY_MINUTES : minute;
}

yk_local_time yk_local_parse(const char *text)
{
    char date[YK_DATE_LENGTH + 1] = "";

    if (text == NULL || strlen(text) <= YK_DATE_LENGTH) {
        return -1;
    }
    memcpy(date, text, YK_DATE_LENGTH);

    int64_t day = yk_date_parse(date);
    int minute = yk_time_of_day_parse(text + YK_DATE_LENGTH + 1);

    return day >= 0 && minute >= 0 ? day * YK_DAY_MINUTES + minute : -1;
}

bool yk_dates_parse(const char *text, struct yk_dates *dates)
{
    const char *dots = text != NULL ? strstr(text, "..") : NULL;
    char first[YK_DATE_LENGTH + 1] = "";

    if (dots != NULL && dots == text + YK_DATE_LENGTH) {
        memcpy(first, text, YK_DATE_LENGTH);
    }
    dates->first = (int32_t)yk_date_parse(dots != NULL ? first : text);
    dates->last = (int32_t)yk_date_parse(dots != NULL ? dots + 2 : text);
    return dates->first >= 0 && dates->last >= 0;
}

int64_t yk_evening_of(yk_local_time local, int night_until)
{
    int minute = (int)(local % YK_DAY_MINUTES);

    return local / YK_DAY_MINUTES - (minute < YK_DAWN || minute <= night_until);
}

/* ---- occurrences */

bool yk_timing_add(struct yk_calendar_timing *timing, uint16_t minute)
{
    size_t place = 0;

    while (place < timing->count && timing->times[place] < minute) {
        place++;
    }
    if (place < timing->count && timing->times[place] == minute) {
        return true;
    }
    if (timing->count == YK_TIMES_MAX) {
        return false;
    }
    memmove(&timing->times[place + 1], &timing->times[place],
            (timing->count++ - place) * sizeof *timing->times);
    timing->times[place] = minute;
    return true;
}

/* The last day of an exception that includes `day`; -1: there is none. */
static int64_t excepted_until(const struct yk_calendar_timing *timing, int64_t day)
{
    for (size_t i = 0; i < timing->exception_count; i++) {
        if (timing->exceptions[i].first <= day && day <= timing->exceptions[i].last) {
            return timing->exceptions[i].last;
        }
    }
    return -1;
}

static yk_local_time next_usual(const struct yk_calendar_timing *timing, yk_local_time after)
{
    bool is_once = timing->weekdays == 0;
    int64_t day = is_once ? timing->date : after / YK_DAY_MINUTES - 1;

    for (int64_t last = is_once ? day : day + 8; day <= last; day++) {
        bool is_chosen = is_once || (timing->weekdays >> yk_weekday_of(day) & 1) != 0;
        int64_t until = excepted_until(timing, day);

        if (until >= 0) {
            day = until;
            last = is_once ? last : day + 9;
            continue;
        }
        for (size_t i = 0; is_chosen && i < timing->count; i++) {
            if (day * YK_DAY_MINUTES + timing->times[i] > after) {
                return day * YK_DAY_MINUTES + timing->times[i];
            }
        }
    }
    return YK_LOCAL_NEVER;
}

static bool is_changed(const struct yk_calendar_timing *timing, int64_t evening)
{
    for (size_t i = 0; i < timing->change_count; i++) {
        if (timing->changes[i].evening == evening) {
            return true;
        }
    }
    return false;
}

/* The first occurrence after `after` that an exception date adds. */
static yk_local_time next_added(const struct yk_calendar_timing *timing, yk_local_time after)
{
    yk_local_time next = YK_LOCAL_NEVER;

    for (size_t i = 0; i < timing->change_count; i++) {
        const struct yk_timing_change *change = &timing->changes[i];
        yk_local_time at = change->evening * YK_DAY_MINUTES + change->minute;

        next = change->minute != YK_NO_RUN && after < at && at < next ? at : next;
    }
    return next;
}

yk_local_time yk_timing_next(const struct yk_calendar_timing *timing, yk_local_time after)
{
    yk_local_time added = next_added(timing, after);
    yk_local_time usual = next_usual(timing, after);

    while (usual < added && is_changed(timing, yk_evening_of(usual, timing->night_until))) {
        usual = next_usual(timing, usual);
    }
    return usual < added ? usual : added;
}

/* An exception date can put a run into the morning after, so the time alone does not tell. */
int64_t yk_timing_evening(const struct yk_calendar_timing *timing, yk_local_time due)
{
    for (size_t i = 0; i < timing->change_count; i++) {
        const struct yk_timing_change *change = &timing->changes[i];

        if (change->minute != YK_NO_RUN &&
            change->evening * YK_DAY_MINUTES + change->minute == due) {
            return change->evening;
        }
    }
    return yk_evening_of(due, timing->night_until);
}

struct yk_evening yk_timing_usual(const struct yk_calendar_timing *timing, int64_t evening)
{
    yk_local_time midnight = evening * YK_DAY_MINUTES;
    struct yk_evening usual = {0};

    for (yk_local_time at = next_usual(timing, midnight); at < midnight + 2 * YK_DAY_MINUTES;
         at = next_usual(timing, at)) {
        if (yk_evening_of(at, timing->night_until) == evening) {
            assert(usual.count < YK_TIMES_MAX);
            usual.minutes[usual.count++] = (uint16_t)(at - midnight);
        }
    }
    return usual;
}

/* The weekdays on whose calendar day a time falls; all for a single date. */
static unsigned weekdays_of(const struct yk_calendar_timing *timing, uint16_t time)
{
    unsigned weekdays = timing->weekdays != 0 ? timing->weekdays : 0x7f;

    return time < YK_DAY_MINUTES ? weekdays : (weekdays << 1 | weekdays >> 6) & 0x7f;
}

static bool share_weekly_time(const struct yk_calendar_timing *a,
                              const struct yk_calendar_timing *b)
{
    for (size_t i = 0; i < a->count; i++) {
        for (size_t j = 0; j < b->count; j++) {
            if ((a->times[i] - b->times[j]) % (int)YK_DAY_MINUTES == 0 &&
                (weekdays_of(a, a->times[i]) & weekdays_of(b, b->times[j])) != 0) {
                return true;
            }
        }
    }
    return false;
}

/* The first occurrence that an exception date adds to `a`, and that `b` has too. */
static yk_local_time next_added_common(const struct yk_calendar_timing *a,
                                       const struct yk_calendar_timing *b, yk_local_time after)
{
    yk_local_time next = next_added(a, after);

    while (next != YK_LOCAL_NEVER && yk_timing_next(b, next - 1) != next) {
        next = next_added(a, next);
    }
    return next;
}

/* The search ends, because a shared time returns within a week of the last exception. */
yk_local_time yk_timing_next_common(const struct yk_calendar_timing *a,
                                    const struct yk_calendar_timing *b, yk_local_time after)
{
    if (!share_weekly_time(a, b)) {
        yk_local_time of_a = next_added_common(a, b, after);
        yk_local_time of_b = next_added_common(b, a, after);

        return of_a < of_b ? of_a : of_b;
    }

    yk_local_time next = yk_timing_next(a, after);

    while (next != YK_LOCAL_NEVER) {
        yk_local_time other = yk_timing_next(b, next - 1);

        if (other == next || other == YK_LOCAL_NEVER) {
            return other;
        }
        next = yk_timing_next(a, other - 1);
    }
    return YK_LOCAL_NEVER;
}

/* ---- spans */

yk_local_time yk_handled_next(const struct yk_handled *handled,
                              const struct yk_calendar_timing *timing, yk_local_time after)
{
    yk_local_time next = yk_timing_next(timing, after);

    for (size_t i = 0; i < handled->count; i++) {
        if (handled->spans[i].after < next && next <= handled->spans[i].until) {
            next = yk_timing_next(timing, handled->spans[i].until);
        }
    }
    return next;
}

yk_local_time yk_handled_until(const struct yk_handled *handled, yk_local_time local,
                               yk_local_time least)
{
    for (size_t i = 0; i < handled->count && handled->spans[i].after <= local; i++) {
        least = handled->spans[i].until > least ? handled->spans[i].until : least;
    }
    return least;
}

static int64_t gap_after(const struct yk_handled *handled, size_t span)
{
    return handled->spans[span + 1].after - handled->spans[span].until;
}

static void join_with_next(struct yk_handled *handled, size_t index)
{
    struct yk_calendar_span *span = &handled->spans[index];

    span->until = span[1].until > span->until ? span[1].until : span->until;
    memmove(span + 1, span + 2, (--handled->count - index - 1) * sizeof *span);
}

void yk_handled_add(struct yk_handled *handled, struct yk_calendar_span span)
{
    size_t place = handled->count++;

    assert(span.after <= span.until && place <= YK_SPANS_MAX);
    for (; place > 0 && handled->spans[place - 1].after > span.after; place--) {
        handled->spans[place] = handled->spans[place - 1];
    }
    handled->spans[place] = span;
    while (handled->count > 1) {
        size_t smallest = 0;

        for (size_t i = 1; i + 1 < handled->count; i++) {
            smallest = gap_after(handled, i) < gap_after(handled, smallest) ? i : smallest;
        }
        if (gap_after(handled, smallest) > 0 && handled->count <= YK_SPANS_MAX) {
            break;
        }
        join_with_next(handled, smallest);
    }
}
