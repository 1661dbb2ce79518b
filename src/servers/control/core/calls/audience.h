/* audience.h - the screens that a presentation reaches. */
#pragma once

#include "control/core/model/rights.h"

/* Returns a new list of the screens of all rooms that would show a presentation that started now.
 * It includes `followers`, which is {SCREEN: true} or NULL. */
json_t *yk_audience_expected(struct yk_control *control, const struct yk_device *source,
                             const json_t *followers);
/* True when screens of several rooms are offered the source. Screens in no room count as one room. */
bool yk_is_open_to_rooms(const struct yk_rights *rights, const struct yk_device *source);
/* Takes over the list, and returns a new object with an answer's `screens` and `other_screens`. */
json_t *yk_audience_view(const struct yk_rights *rights, json_t *screens);
