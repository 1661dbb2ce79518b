/* requests.h - the management requests that root executes (docs/reference/box-sources.md). */
#pragma once

#include "box/link/request.h"

/* The caller has checked the key. `box` is the box's ID. */
bool yk_box_nodes_execute(const char *box, const struct yk_box_request *request,
                          struct yk_box_reply *reply);
