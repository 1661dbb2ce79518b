/* zone_json.h - a time zone as two members of a JSON object: its name, `time_zone`, and its rules,
 * `utc_offsets`, a list of [Unix time, seconds east of UTC]. The reader needs no tz database. */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "base/zone.h"

/* Writes nothing for an unknown zone. */
void yk_zone_write(json_t *object, const struct yk_zone *zone);
/* The zone is unknown if the object has no rules. False if they are invalid. */
bool yk_zone_read(struct yk_zone *zone, const json_t *object);
