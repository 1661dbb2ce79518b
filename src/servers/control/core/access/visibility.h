/* visibility.h - which records an account may see. */
#pragma once

#include "control/core/model/rights.h"

/* What the API calls this record, like "screen" or "lock"; NULL: it is not there, or not for this
 * account. */
const char *yk_view_type(const struct yk_rights *rights, const char *table, const char *key);
/* Returns a new reference to a result of a switch, or to a copy whose text says nothing about a
 * source that the account does not see. A diagnosis can name any device, so an account that is
 * limited to rooms gets the fault table's text instead. */
json_t *yk_result_for(const struct yk_rights *rights, json_t *result);
