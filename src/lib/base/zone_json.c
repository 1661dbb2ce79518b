#include "base/zone_json.h"

#include <stdio.h>

#define OFFSET_MAX_S 86400

void yk_zone_write(json_t *object, const struct yk_zone *zone)
{
    if (zone->count == 0) {
        return;
    }

    json_t *rows = json_array();

    for (const struct yk_zone_period *at = zone->periods; at < zone->periods + zone->count; at++) {
        json_array_append_new(rows, json_pack("[I, i]", (json_int_t)at->from_s, (int)at->offset_s));
    }
    json_object_set_new(object, "time_zone", json_string(zone->name));
    json_object_set_new(object, "utc_offsets", rows);
}

bool yk_zone_read(struct yk_zone *zone, const json_t *object)
{
    const char *name = json_string_value(json_object_get(object, "time_zone"));
    const json_t *rows = json_object_get(object, "utc_offsets");
    json_int_t previous_s = -1, from_s = 0, offset_s = 0;

    *zone = (struct yk_zone){0};
    snprintf(zone->name, sizeof zone->name, "%s", name != NULL ? name : "");
    for (; zone->count < json_array_size(rows); previous_s = from_s) {
        if (json_unpack(json_array_get(rows, zone->count), "[II!]", &from_s, &offset_s) != 0 ||
            zone->count == YK_ZONE_PERIODS_MAX || from_s <= previous_s ||
            offset_s < -OFFSET_MAX_S || offset_s > OFFSET_MAX_S) {
            return false;
        }
        zone->periods[zone->count++] = (struct yk_zone_period){from_s, (int32_t)offset_s};
    }
    return true;
}
