/* spawn.h - starts a command that inherits nothing from us except what is intended, and a keeper
 * that ends everything that the command started, even when we are gone. */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

struct yk_spawned {
    pid_t pid;    /* the command's process id, which is also the number of its process group */
    pid_t keeper; /* our child; the caller must collect its status after the end of `events` */
    /* Gives struct yk_spawn_event (keeper.h). At its end, nothing of the command is left. Writing a
     * byte to it ends the command; so does closing it, unless the command has a time limit. */
    int events;
    int output; /* what the command writes to standard output and error */
};

/* How a command is started. */
struct yk_spawn_how {
    bool named;  /* the configuration names it, so it runs as the configuration's owner (owner.h) */
    bool fenced; /* restricted by a fence if the kernel supports that (fence.h) */
    bool leaves; /* processes that it leaves running when it ends may continue */
    int keep;    /* a descriptor that stays open in it, for a lock; -1: none */
    /* Most children that the command may have at a time; the oldest are killed. 0: any number. */
    unsigned children_max;
    int input; /* a descriptor that becomes its standard input; 0: that is /dev/null */
    /* 0: the command ends when we end, for whatever reason. Otherwise it may continue without us,
     * and is ended this long after its start. */
    unsigned limit_ms;
    const char *folder; /* or file that the fence leaves open; NULL: none */
};
/* For commands that read streams from the network. */
#define YK_SPAWN_STREAM ((struct yk_spawn_how){.named = true, .fenced = true, .keep = -1})
/* For usbipd. It starts a child for each connection, which waits for a request as long as the
 * other end likes. */
#define YK_SPAWN_SERVER ((struct yk_spawn_how){.keep = -1, .children_max = 32})

/* Starts `argv`; the program is searched in PATH, without a shell. SIGINT is ignored, the other
 * signals have their defaults, and none is blocked. There is no terminal, and no descriptor is open
 * but the standard ones and what `how` names. Waits for the forks, but not for exec. Gives 0 or an
 * errno. */
int yk_spawn(struct yk_spawned *spawned, const char *const argv[], const struct yk_spawn_how *how);

/* Why the last command with `fenced` runs without a fence: an errno. 0: it has one, or
 * there was no such command. */
int yk_spawn_unfenced(void);

/* For a forked child, which ps and pgrep would otherwise take for its parent. Erases argv. */
void yk_spawn_rename(const char *name);
