/* spares.h - which devices are dead, and which ones could take their place. */
#pragma once

#include "control/core/model/rights.h"

#define YK_SPARES_MAX 20 /* that are listed for one device */

/* True when the node is offline, or its agent runs but its appliance does not respond. */
bool yk_is_replaceable(const struct yk_control *control, const struct yk_device *device);
/* Returns the new list of the ids that fit as its replacement, best first. */
json_t *yk_spares_for(const struct yk_rights *rights, const struct yk_device *device);
/* Shows the replaceable devices again if the spares have changed. */
void yk_spares_review(struct yk_control *control);
