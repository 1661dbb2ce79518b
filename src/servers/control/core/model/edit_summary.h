/* edit_summary.h - describes an edit in the log: "created preset Close". */
#pragma once

#include "control/core/model/devices.h"

/* The word that users know for one record of a table: "preset" for "salvos". */
const char *yk_record_noun(const char *table);

/* Returns a new string for a log row, or NULL if the row is not an edit. */
json_t *yk_edit_summary(const struct yk_control *control, const json_t *row);
