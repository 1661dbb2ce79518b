/* time_zone.h - checks the name of a time zone against the IANA database. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

#define YK_TIME_ZONE_LIST "/usr/share/zoneinfo/tzdata.zi"
#define YK_TIME_ZONE_NAME_MAX 64 /* bytes, with the terminator; the longest name has 32 */

/* True for a fixed offset like "+01:00". */
bool yk_time_zone_is_offset(const char *name);

struct yk_time_zone_entry {
    char name[YK_TIME_ZONE_NAME_MAX];
    /* The zone whose file has the rules. Debian 13 has files for links such as US/Eastern only in
     * the package tzdata-legacy. */
    char zone[YK_TIME_ZONE_NAME_MAX];
};

/* Finds the zone or link of `list` that is called `name` in any case. False: there is none. */
bool yk_time_zone_find(const char *name, const char *list, struct yk_time_zone_entry *entry);

/* Writes the names of all zones and links of `list`, separated by blanks, as far as they fit. */
void yk_time_zone_names(char *out, size_t capacity, const char *list);

/* False and `why`, with the most similar name, if `list` (zic input, as in YK_TIME_ZONE_LIST) has
 * no zone or link called `name`. As in browsers, case does not matter, and "+01:00" is valid. True
 * if there is no list. `place` names the setting in `why`. */
bool yk_time_zone_check(const char *name, const char *list, const char *place,
                        struct yk_refusal *why);
