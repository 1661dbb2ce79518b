/* schedule_view.h - a schedule as the API shows it. */
#pragma once

#include "control/core/model/rights.h"

/* Returns a new object with all members except the name. */
json_t *yk_schedule_view(const struct yk_rights *rights, const char *name);
/* What people call a schedule: its name, or its preset's if that only has a number added. */
const char *yk_schedule_title(const struct yk_control *control, const char *name);
