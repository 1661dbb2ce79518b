/* rack.h - the requests `scan` and `import`. `box` is the box's ID. */
#pragma once

#include "box/link/request.h"

bool yk_box_scan(const json_t *arguments, struct yk_box_reply *reply);
bool yk_box_import(const char *box, const json_t *arguments, struct yk_box_reply *reply);
