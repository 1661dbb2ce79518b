/* exception_calls.h - the calls that list and edit exception dates; see handlers.h. */
#pragma once

#include "control/core/access/call.h"

void yk_get_exceptions(struct yk_call *call);
void yk_get_exception(struct yk_call *call);
void yk_put_exception(struct yk_call *call);
void yk_delete_exception(struct yk_call *call);
