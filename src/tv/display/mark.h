/* mark.h - the file format of a yk_power_mark. */
#pragma once

#include "display/power.h"

/* False, and a zeroed mark, if the file is missing or damaged. */
bool yk_power_mark_load(struct yk_power_mark *mark, const char *path);
/* Returns the text of the file, for the caller to free; NULL when memory is short. */
char *yk_power_mark_encode(const struct yk_power_mark *mark);
