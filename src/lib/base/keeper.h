/* keeper.h - the process between the agent and a command. It owns everything that the command
 * starts, in any session, and ends it when the agent asks for that or has gone. */
#pragma once

#include <stddef.h>
#include <sys/types.h>

#include "base/spawn.h"

#define YK_KEEPER_TERM_MS 1000 /* from SIGTERM to SIGKILL */

enum yk_spawn_event_kind {
    YK_SPAWN_STARTED = 1, /* always the first event; value: the command's process id */
    YK_SPAWN_FAILED,      /* the command could not be started; value: errno */
    YK_SPAWN_LATE,        /* the command exceeded its time limit and is being ended */
    YK_SPAWN_ENDED        /* the command itself has ended; value: its status, as from wait */
};

struct yk_spawn_event {
    enum yk_spawn_event_kind kind;
    int value;
};

void yk_spawn_report(int events, enum yk_spawn_event_kind kind, int value);

/* The keeper's main loop; exits when nothing of the command is left. To be called after fork, with
 * all signals blocked; it uses only calls that are safe there. `events` is the socket to the agent,
 * `output` the reading end of the command's output. */
_Noreturn void yk_keeper_run(pid_t command, const struct yk_spawn_how *how, int events, int output);

/* Reads process ids from a "children" file in /proc. Gives their number, at most `most`. */
size_t yk_children(const char *path, pid_t found[], size_t most);
