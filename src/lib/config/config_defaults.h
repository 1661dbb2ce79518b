/* config_defaults.h - what the name of a node's configuration says, where the file does not. */
#pragma once

#include "config/config.h"

/* Adds the id that the file's name gives (/etc/yoke/ID.json), and the state file of that id. */
void yk_config_add_own(json_t *root, const char *path);
