/* name_index.h - finds the devices and records whose names look like a word, in constant time and
 * regardless of who asks. Each result is a borrowed list of ids or keys, or NULL when there are
 * none. It is valid until a device or record changes. */
#pragma once

#include "control/core/devices.h"

const json_t *yk_index_device_ids(struct yk_control *control, const char *word);
const json_t *yk_index_device_names(struct yk_control *control, const char *word);
const json_t *yk_index_records(struct yk_control *control, const char *table, const char *word);
