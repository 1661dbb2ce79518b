/* time_zone.h - checks the name of a time zone against the IANA database. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

#define YK_TIME_ZONE_LIST "/usr/share/zoneinfo/tzdata.zi"

/* False and `why`, with the most similar name, if `list` (zic input, as in YK_TIME_ZONE_LIST) has
 * no zone or link called `name`. As in browsers, case does not matter, and "+01:00" is valid. True
 * if there is no list. `place` names the setting in `why`. */
bool yk_time_zone_check(const char *name, const char *list, const char *place,
                        struct yk_refusal *why);
