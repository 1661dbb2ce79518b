/* problem_rows.h - what an account sees of a problem's entry in the log (alerts/problem_log.h). */
#pragma once

#include "control/core/model/rights.h"

/* Returns a new reference to the row, or to the part that concerns the account's rooms; NULL if it
 * sees none of the devices. */
json_t *yk_problem_row_view(const struct yk_rights *rights, json_t *row);
