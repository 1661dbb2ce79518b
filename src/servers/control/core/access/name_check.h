/* name_check.h - which new names are accepted. Stored names are never checked again. */
#pragma once

#include "control/core/access/call.h"

/* Copies a new name without the blanks around it, or refuses the call when it is invalid. */
bool yk_check_name(struct yk_call *call, const char *text, char name[YK_NAME_BYTES_MAX + 1]);
/* Refuses a name that looks like that of a record in the call's table, other than `own`, which may
 * be NULL. */
bool yk_check_name_unused(struct yk_call *call, const char *name, const char *own);
/* Refuses one more record in a table that is full with those that the call has `added` so far. */
bool yk_check_record_count(struct yk_call *call, const char *table, size_t added);
/* Refuses to create a record under the call's name when that is invalid or taken, or the table is
 * full. True for a record that exists and is visible to the caller. */
bool yk_check_new_record(struct yk_call *call);
/* Returns a new string to store as a device's name, or refuses the call and returns NULL. */
json_t *yk_check_device_name(struct yk_call *call, const struct yk_device *device,
                             const char *text);
