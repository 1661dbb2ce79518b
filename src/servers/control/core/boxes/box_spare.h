/* box_spare.h - gives a spare appliance on a box the settings of the one that it replaces. */
#pragma once

#include "control/core/access/call.h"

/* Returns the new arguments of a `change`. NULL: there are none, or the two are not both appliances
 * on boxes. */
json_t *yk_box_spare_settings(const struct yk_control *control, const char *gone,
                              const char *spare);
/* Sends the call's `box_change`, if any, once. The log has the result under the caller's name. */
void yk_box_spare_send(struct yk_call *call);
