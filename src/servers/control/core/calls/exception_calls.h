/* exception_calls.h - the calls that list and edit exception dates; see handlers.h. */
#pragma once

#include "control/core/access/call.h"

/* Reads the date in the call's path, or refuses the call. */
bool yk_find_exception_date(struct yk_call *call, int64_t *evening);

void yk_get_exceptions(struct yk_call *call);
void yk_get_exception(struct yk_call *call);
void yk_put_exception(struct yk_call *call);
void yk_delete_exception(struct yk_call *call);
