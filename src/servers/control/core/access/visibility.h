/* visibility.h - which records an account may see. */
#pragma once

#include "control/core/model/rights.h"

/* What the API calls this record, like "screen" or "lock"; NULL: it is not there, or not for this
 * account. */
const char *yk_view_type(const struct yk_rights *rights, const char *table, const char *key);
