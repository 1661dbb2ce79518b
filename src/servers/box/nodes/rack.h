/* rack.h - the requests `scan` and `import`. `box` is the box's ID. */
#pragma once

#include "box/link/request.h"

bool yk_box_scan(const json_t *arguments, struct yk_box_reply *reply);
bool yk_box_import(const char *box, const json_t *arguments, struct yk_box_reply *reply);
/* Imports one row as a new node with this ID. */
bool yk_box_import_as(const char *box, const struct yk_id *id, const json_t *object,
                      struct yk_box_reply *reply);
