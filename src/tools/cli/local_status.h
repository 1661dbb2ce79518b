/* local_status.h - reads what one agent's status says about its process and its own nodes. */
#pragma once

#include <jansson.h>

#include "cli/local.h"

/* Adds the process, its nodes and its findings. `about` is the node on the command line, or NULL.
 * False when the process has already answered on another socket. */
bool yk_local_add_process(struct yk_local *local, const json_t *status, const char *about);
/* The id of the node in `status` that has `word` as its id or name; NULL when there is none. */
const char *yk_local_find_called(const json_t *status, const char *word);
