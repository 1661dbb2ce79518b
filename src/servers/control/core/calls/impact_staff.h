/* impact_staff.h - the accounts with rooms, which can lose a preset or a wall that others keep. */
#pragma once

#include "control/core/calls/impact_scope.h"
#include "control/core/calls/rehearsal.h"

/* Lists a preset or a wall if it stops for some of them, and says for whom. Unless `scope` is NULL,
 * it asks only those with an affected room. */
void yk_impact_compare_staff(struct yk_rehearsal *rehearsal, const struct yk_impact_scope *scope,
                             const char *table, const char *name);
