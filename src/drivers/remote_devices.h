/* remote_devices.h - the file in the state directory that lists the appliances of other hosts' nodes,
 * so that they are known while those hosts are down (ADR 64). */
#pragma once

#include <jansson.h>
#include <limits.h>

#include "core/wire/mac.h"
#include "core/wire/types.h"

#define YK_REMOTE_DEVICES_MAX 4096

/* Writes the path of the file in the directory of this state file, and returns it. */
const char *yk_remote_devices_path(char out[PATH_MAX], const char *state_file);
/* Returns a new object {NODE: MAC}. It is empty if the file is missing or damaged, and NULL without
 * memory. */
json_t *yk_remote_devices_load(const char *state_file);
/* Returns the new text of the file for such an object; NULL without memory. */
char *yk_remote_devices_encode(json_t *nodes);
/* Finds the node with this device in such an object. */
bool yk_remote_devices_find(json_t *nodes, struct yk_mac mac, struct yk_id *owner);
/* The same in the file that lies beside this state file. */
bool yk_remote_devices_find_saved(const char *state_file, struct yk_mac mac, struct yk_id *owner);
