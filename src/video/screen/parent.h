/* parent.h - the parent process of the player. It accepts the agent's connection, keeps the last
 * orders and the joined socket, and starts the player again when it dies or hangs, or when the TV
 * has changed (cable.h). It reads nothing from the network. */
#pragma once

#include "base/refusal.h"
#include "screen/cable.h"

/* Runs until a signal ends it. Returns the exit status; after a fault that another start cannot
 * repair, that of the player, which has logged why. `arguments`, ended by NULL, start the player:
 * this program, the option for the number of its socket, a place for that number, and the player's
 * options. */
int yk_parent_run(const struct yk_id *node, const char **arguments, struct yk_cable *cable);
/* The same without an agent: the player shows the text file `path` (notice.h). */
int yk_parent_run_notice(const char *path, const char **arguments, struct yk_cable *cable);
