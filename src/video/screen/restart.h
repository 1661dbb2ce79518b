/* restart.h - the reasons for which a player ends so that its parent starts another, and how it
 * reports them. `control` is the socket to the parent. */
#pragma once

#include "screen/hotplug.h"
#include "screen/picture.h"

/* Reports the fault to the parent, which logs it, and to the agent. Returns the exit status. */
int yk_restart_complain(int control, const struct yk_refusal *why);
/* Call this several times a second. True and `why` after a change of the host's devices that only
 * a new player can follow. */
bool yk_restart_is_needed(struct yk_hotplug *hotplug, const struct yk_picture *picture,
                          struct yk_refusal *why);
/* Call this when mpv hangs. Tells the parent whether a hardware decoder may be the cause.
 * Returns the exit status. */
int yk_restart_after_hang(int control, const struct yk_picture *picture);
