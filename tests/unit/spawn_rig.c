#include "spawn_rig.h"

#include <sys/wait.h>
#include <unistd.h>

#include "base/keeper.h"
#include "kernel.h"

int spawn_status(const char *const argv[], const struct yk_spawn_how *how)
{
    struct yk_spawn_event event;
    struct yk_spawned spawned;
    bool failed = false;
    int status = -1;

    kernel_need(KERNEL_SUBREAPER);
    if (yk_spawn(&spawned, argv, how) != 0) {
        return -1;
    }
    while (read(spawned.events, &event, sizeof event) == sizeof event) {
        failed |= event.kind == YK_SPAWN_FAILED;
        if (event.kind == YK_SPAWN_ENDED && WIFEXITED(event.value)) {
            status = WEXITSTATUS(event.value);
        }
    }
    close(spawned.events);
    close(spawned.output);
    waitpid(spawned.keeper, NULL, 0);
    return failed ? -1 : status;
}
