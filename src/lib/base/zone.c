#include "base/zone.h"

static int64_t end_of(const struct yk_zone *zone, size_t period)
{
    return period + 1 < zone->count ? zone->periods[period + 1].from_s : INT64_MAX;
}

yk_local_time yk_zone_reached(const struct yk_zone *zone, int64_t unix_ms)
{
    int64_t unix_s = unix_ms / 1000;
    int64_t latest_s = zone->count == 0 ? unix_s : 0;

    for (size_t i = 0; i < zone->count && (i == 0 || zone->periods[i].from_s <= unix_s); i++) {
        int64_t last_s = end_of(zone, i) <= unix_s ? end_of(zone, i) - 1 : unix_s;
        int64_t local_s = last_s + zone->periods[i].offset_s;

        latest_s = local_s > latest_s ? local_s : latest_s;
    }
    return latest_s > 0 ? latest_s / 60 : 0;
}

yk_local_time yk_zone_local(const struct yk_zone *zone, int64_t unix_ms)
{
    size_t period = 0;

    while (end_of(zone, period) <= unix_ms / 1000) {
        period++;
    }
    return (unix_ms / 1000 + (zone->count > 0 ? zone->periods[period].offset_s : 0)) / 60;
}

int64_t yk_zone_instant(const struct yk_zone *zone, yk_local_time local)
{
    for (size_t i = 0; i < zone->count; i++) {
        const struct yk_zone_period *period = &zone->periods[i];
        int64_t unix_s = local * 60 - period->offset_s;

        if (unix_s < end_of(zone, i)) {
            return (i > 0 && unix_s < period->from_s ? period->from_s : unix_s) * 1000;
        }
    }
    return local * 60 * 1000;
}
