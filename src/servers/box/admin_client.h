/* admin_client.h - how a box's network service calls the part that runs as root. For any thread. */
#pragma once

#include "box/state.h"

/* Sends the request and waits for the reply. Only management requests run in parallel. */
void yk_box_admin_call(const struct yk_box_request *request, struct yk_box_reply *reply);
/* Returns the state that came with the last reply. Never waits for a call. */
struct yk_box_state yk_box_admin_state(void);
