/* start.h - `yoke control --start`: runs the server as a service, with TLS on the site's interface
 * (docs/control/setup.md). It never changes control.json, nor a certificate or key that exists,
 * unless its own interrupted run left them unusable. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/refusal.h"

/* `listen` is the value of --listen, or NULL. Prints the admin link and how to trust the
 * certificate. */
bool yk_control_start(const char *listen, int64_t built_s, struct yk_refusal *why);
