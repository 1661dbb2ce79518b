/* export.h - describes the nodes for the control server's database, and makes a node from such a
 * description of another box (docs/reference/box-replacement.md). Admins see an export's `nodes`,
 * so its secrets are in `logins`. */
#pragma once

#include "box/link/request.h"

bool yk_box_export(struct yk_box_reply *reply);
/* Succeeds without a change if the node exists, so it can be repeated. */
bool yk_box_recreate(const char *box, json_t *arguments, struct yk_box_reply *reply);
