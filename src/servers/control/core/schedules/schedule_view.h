/* schedule_view.h - a schedule as the API shows it. */
#pragma once

#include "control/core/model/rights.h"

/* Returns a new object with all members except the name. */
json_t *yk_schedule_view(const struct yk_rights *rights, const char *name);
