/* listener.h - the socket on which the service accepts the control server. */
#pragma once

#include <stdbool.h>

#include "base/refusal.h"

struct yk_preview_listener {
    int socket;
    bool is_activated; /* systemd passed it, and starts the service again when it is needed */
};

/* Takes systemd's socket, or binds `path` for this user and group. False and `why` on an error. */
bool yk_preview_listen(struct yk_preview_listener *listener, const char *path,
                       struct yk_refusal *why);
