/* remove.h - removes a node of this host. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

/* Stops the node and deletes its files, or only prints the commands. `id` must be valid. */
bool yk_remove_node(const char *id, bool is_dry_run, struct yk_refusal *why);
