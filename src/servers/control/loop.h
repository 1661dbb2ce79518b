/* loop.h - runs the control core: gives it datagrams, calls and the time, and performs its
 * effects. */
#pragma once

#include "control/configuration.h"

/* Runs until SIGTERM or SIGINT. False and `why` when it cannot begin; the process has to end
 * then. */
bool yk_control_run(const struct yk_control_config *config, struct yk_auth *auth,
                    struct yk_refusal *why);
