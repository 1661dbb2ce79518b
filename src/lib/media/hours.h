/* hours.h - when a file of a playlist plays. The encoder acts on it, and a box lists it. Does no
 * I/O and has no clock.
 *
 * Hours that pass midnight belong to the day on which they begin. As for schedules, local time
 * stands still while an hour is repeated (yk_zone_reached). */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/dates.h"
#include "base/refusal.h"

/* Zeroed: always. */
struct yk_hours {
    int32_t first_day, end_day; /* the latter is the day after the last */
    int16_t start, minutes;     /* after midnight, and from then on */
    uint8_t weekdays;           /* bit 0 is Monday */
    bool is_paused;             /* it waits, whatever the other members say */
};

enum yk_hours_phase { YK_HOURS_DUE, YK_HOURS_WAITING, YK_HOURS_ENDED };

/* `until` is not included. Either may be YK_LOCAL_NEVER. */
struct yk_hours_span {
    yk_local_time from, until;
};

/* Applies the members `first_day`, `last_day`, `days`, `hours` and `paused` that `row` has; null
 * resets one. Returns NULL, or the name of a bad member and `why`. */
const char *yk_hours_read(struct yk_hours *hours, const json_t *row, struct yk_refusal *why);
/* Adds those members. `unset` is the value of one that is not set; NULL omits it.
 * `paused` is added only if it is true. */
void yk_hours_write(json_t *row, const struct yk_hours *hours, json_t *unset);

/* The Unix time at which the last day and its hours are over; 0: there is no last day. */
int64_t yk_hours_until(const struct yk_hours *hours, const struct yk_zone *zone);
/* `until_s` is such a time, and stands for the last day. */
enum yk_hours_phase yk_hours_phase(struct yk_hours hours, int64_t until_s,
                                   const struct yk_zone *zone, int64_t now_s);
/* The first day's hours that are not over at `now`. */
struct yk_hours_span yk_hours_next(const struct yk_hours *hours, yk_local_time now);

/* The first span from `now` on in which none of the files plays. One that begins after `limit` may
 * not be found. */
struct yk_hours_span yk_hours_next_gap(const struct yk_hours *files, size_t count,
                                       yk_local_time now, yk_local_time limit);
/* When the last of them stops for good, and `now` at the earliest. */
yk_local_time yk_hours_last_stop(const struct yk_hours *files, size_t count, yk_local_time now);
