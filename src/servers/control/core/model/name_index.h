/* name_index.h - finds the devices and records whose names look like a word, in constant time and
 * regardless of who asks. Each result is a borrowed list of ids or keys, or NULL when there are
 * none. It is valid until a device or record changes. */
#pragma once

#include "base/pattern.h"
#include "control/core/model/devices.h"

const json_t *yk_index_device_ids(struct yk_control *control, const char *word);
const json_t *yk_index_device_names(struct yk_control *control, const char *word);
const json_t *yk_index_device_aliases(struct yk_control *control, const char *word);
const json_t *yk_index_records(struct yk_control *control, const char *table, const char *word);

/* True when the pattern matches a device's id or name, which are folded once for all patterns. */
bool yk_index_matches(struct yk_control *control, const struct yk_pattern *pattern,
                      const struct yk_device *device);
