/* box_calls.h - the calls that manage a box or a source's files. They check rights and leave the
 * arguments to the box. */
#pragma once

#include "control/core/access/call.h"

/* The handlers below /boxes/ID and /sources/ID. */
void yk_forward_to_box(struct yk_call *call);
void yk_forward_to_source(struct yk_call *call);
/* Manages a former box again; see yk_box_has_returned. */
void yk_post_box_return(struct yk_call *call);

/* To be called when the store is free. Asks boxes about nodes of unknown type. Returns a new call
 * that removes the device of a deleted node, or NULL. */
struct yk_call *yk_box_nodes_review(struct yk_control *control);
