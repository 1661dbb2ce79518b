/* spares.h - which devices are dead, and which ones could take their place. */
#pragma once

#include "control/core/model/rights.h"

#define YK_SPARES_MAX 20 /* that are listed for one device */

/* True when the node is offline, or its agent runs but its appliance does not respond. */
bool yk_is_replaceable(const struct yk_control *control, const struct yk_device *device);
/* Returns the new list of the ids that fit as its replacement, best first. Finding the spares takes
 * a pass over all devices, so while `may_reuse_spares` is set, the result may be slightly old. */
json_t *yk_spares_for(const struct yk_rights *rights, const struct yk_device *device);
/* Makes the next yk_spares_for take all changes so far into account. */
void yk_spares_update(struct yk_control *control);
