/* api.h - the table of the API's calls. */
#pragma once

#include "control/core/access/call.h"

/* Returns a new call; NULL: there is no such call, and that was answered. */
struct yk_call *yk_api_accept(struct yk_control *control, const struct yk_control_input *input);
/* True when the call waits for the earlier calls of its account. A switch never does. */
bool yk_api_keeps_order(const struct yk_call *call);
/* True when the call has to wait until the store is free. */
bool yk_api_needs_store(const struct yk_call *call);
/* Checks role and body, and runs the handler. */
void yk_api_handle(struct yk_call *call);
/* Finds who calls, and refuses the call unless that account may make it here. */
bool yk_api_admit(struct yk_call *call);
