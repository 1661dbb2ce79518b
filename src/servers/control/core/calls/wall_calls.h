/* wall_calls.h - the calls that save and delete named walls; see handlers.h. They switch nothing. */
#pragma once

#include "control/core/access/call.h"

void yk_put_wall(struct yk_call *call);
void yk_delete_wall(struct yk_call *call);
