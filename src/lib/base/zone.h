/* zone.h - the rules of a time zone, as a table. base/zone_file.h fills it. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define YK_ZONE_NAME_SIZE 128
#define YK_ZONE_PERIODS_MAX 512

/* What a local clock shows, in minutes since 1970-01-01 00:00 on that clock. */
typedef int64_t yk_local_time;

struct yk_zone_period {
    int64_t from_s;   /* Unix time; the first period also covers all earlier times */
    int32_t offset_s; /* east of UTC */
};

struct yk_zone {
    char name[YK_ZONE_NAME_SIZE];
    size_t count; /* 0: the zone is unknown; it then converts like UTC */
    struct yk_zone_period periods[YK_ZONE_PERIODS_MAX];
};

/* The latest local time reached so far. It stands still while an hour is repeated. */
yk_local_time yk_zone_reached(const struct yk_zone *zone, int64_t unix_ms);
/* What the local clock shows. */
yk_local_time yk_zone_local(const struct yk_zone *zone, int64_t unix_ms);
/* When a local time is first reached, in Unix ms. For a skipped time that is the end of the gap. */
int64_t yk_zone_instant(const struct yk_zone *zone, yk_local_time local);

/* True for any zone with the rules of UTC, whatever its name. */
static inline bool yk_zone_is_utc(const struct yk_zone *zone)
{
    return zone->count == 1 && zone->periods[0].offset_s == 0;
}
