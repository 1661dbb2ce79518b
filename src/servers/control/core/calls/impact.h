/* impact.h - POST /impact: what edits would break, without making them.
 *
 * The edits run through their usual handlers, on a copy of the records and devices. Whatever works
 * in the original and not in the copy depends on them. */
#pragma once

#include "control/core/access/call.h"

/* `handle` finds and runs the handler for an edit, or refuses it. For a request to a box, it only
 * checks the role and sets the verb. */
void yk_impact_answer(struct yk_call *call,
                      void (*handle)(struct yk_call *edit, const char *method, const char *path));
