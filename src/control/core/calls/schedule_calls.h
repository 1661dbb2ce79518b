/* schedule_calls.h - the calls that list and edit schedules; see handlers.h. */
#pragma once

#include "control/core/access/call.h"

void yk_get_schedules(struct yk_call *call);
void yk_put_schedule(struct yk_call *call);
void yk_delete_schedule(struct yk_call *call);
