/* precondition.h - the member `expect` of a PUT, which prevents lost updates. */
#pragma once

#include "control/core/access/call.h"

/* Refuses the call unless its target exists and has the expected values. True without `expect`.
 * `route` is the call's path in the API table. Edits run one at a time (saving.h), so none comes
 * between this check and the save. */
bool yk_precondition_check(struct yk_call *call, const char *route);
