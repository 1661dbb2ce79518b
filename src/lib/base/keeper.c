/* The keeper is a subreaper: if a process below it loses its parent, it becomes the keeper's child.
 * So the keeper can end everything that the command started, in any session or group, by ending its
 * own children until there are none. */
#include "base/keeper.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"

#define MS UINT64_C(1000000)
#define LOOK_MS 50 /* time between two searches for new children while they are being ended */
#define CHILDREN_MAX 64
#define COUNT_MS \
    1000 /* time between two counts of the command's children, where they are limited */
#define COUNTED_MAX 512 /* in one count; then there is another one soon */

enum stage { RUNNING, ASKED /* by TERM */, KILLED };

static struct {
    pid_t command; /* 0: it has ended */
    pid_t group;   /* the process group that got the signal as a whole */
    /* other processes that got SIGTERM; some programs treat a second one like SIGKILL */
    pid_t asked[CHILDREN_MAX];
    size_t asked_count;
    enum stage stage;
    uint64_t due;                /* when the next stage begins; UINT64_MAX: never */
    struct pollfd agent, output; /* fd is negative while it is not watched */
    bool limited, leaves;
    size_t children_max;
    uint64_t count_due; /* when the command's children are counted; UINT64_MAX: never */
} keeper;

void yk_spawn_report(int events, enum yk_spawn_event_kind kind, int value)
{
    struct yk_spawn_event event = {.kind = kind, .value = value};

    (void)!write(events, &event, sizeof event); /* if it fails, the agent has gone */
}

size_t yk_children(const char *path, pid_t found[], size_t most)
{
    char text[4096]; /* the kernel gives no more at a time */
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    ssize_t size = fd < 0 ? 0 : read(fd, text, sizeof text);
    size_t count = 0;
    pid_t pid = 0;

    for (ssize_t i = 0; i < size && count < most; i++) {
        if (text[i] >= '0' && text[i] <= '9') {
            pid = pid * 10 + text[i] - '0';
        } else if (pid > 0) {
            found[count++] = pid;
            pid = 0;
        }
    }
    if (fd >= 0) {
        close(fd);
    }
    return count;
}

/* Sends SIGTERM once per process. */
static void ask_to_end(pid_t pid)
{
    for (size_t i = 0; i < keeper.asked_count; i++) {
        if (keeper.asked[i] == pid) {
            return;
        }
    }
    if (getpgid(pid) != keeper.group && keeper.asked_count < CHILDREN_MAX) {
        keeper.asked[keeper.asked_count++] = pid;
        kill(pid, SIGTERM);
    }
}

static void end_children(void)
{
    pid_t children[CHILDREN_MAX];
    size_t count = yk_children("/proc/thread-self/children", children, CHILDREN_MAX);
    siginfo_t info;

    for (size_t i = 0; i < count; i++) {
        if (waitid(P_PID, (id_t)children[i], &info, WEXITED | WNOHANG | WNOWAIT) != 0) {
            continue; /* /proc belongs to another PID namespace, so this is a different process */
        }
        if (keeper.stage == KILLED) {
            kill(children[i], SIGKILL);
        } else {
            ask_to_end(children[i]);
        }
    }
}

/* "/proc/PID/task/PID/children" of the command. After a fork, snprintf is not safe. */
static const char *children_of_command(char path[64])
{
    static const char *const parts[] = {"/proc/", "/task/", "/children"};
    char digits[16], *first = digits + sizeof digits - 1, *end = path;

    *first = 0;
    for (pid_t left = keeper.command; left > 0; left /= 10) {
        *--first = (char)('0' + left % 10);
    }
    for (int i = 0; i < 3; i++) {
        end = stpcpy(end, parts[i]);
        end = i < 2 ? stpcpy(end, first) : end;
    }
    return path;
}

/* Ends the oldest children of the command when it has too many. The kernel lists the oldest
 * first. */
static void limit_children(void)
{
    pid_t children[COUNTED_MAX];
    char path[64];
    size_t count = yk_children(children_of_command(path), children, COUNTED_MAX);
    bool too_many = count > keeper.children_max;

    for (size_t i = 0; i + keeper.children_max < count; i++) {
        if (getpgid(children[i]) == keeper.command) { /* else it is not the command's any more */
            kill(children[i], SIGKILL);
        }
    }
    keeper.count_due = yk_now() + (too_many ? LOOK_MS : COUNT_MS) * MS;
}

/* Until the command's status is collected, no other process group can get its number. */
static void enter(enum stage stage)
{
    keeper.stage = stage;
    keeper.due = stage == ASKED ? yk_now() + YK_KEEPER_TERM_MS * MS : UINT64_MAX;
    if (keeper.command != 0) {
        keeper.group = keeper.command;
        kill(-keeper.group, stage == ASKED ? SIGTERM : SIGKILL);
    }
}

static void end_all(void)
{
    if (keeper.stage == RUNNING) {
        enter(ASKED);
    }
}

/* Collects children that have ended. Exits when none is left. */
static void collect(void)
{
    int status;
    pid_t pid;

    while ((pid = waitpid(-1, &status, WNOHANG)) > 0) {
        if (pid != keeper.command) {
            continue;
        }
        keeper.command = 0;
        yk_spawn_report(keeper.agent.fd, YK_SPAWN_ENDED, status);
        if (!keeper.leaves) {
            end_all();
        } else if (keeper.stage == RUNNING) {
            keeper.due = UINT64_MAX;
        }
    }
    if (pid < 0 && errno == ECHILD) {
        _exit(0);
    }
}

static void on_agent_message(void)
{
    char word;

    if (read(keeper.agent.fd, &word, sizeof word) > 0) {
        end_all();
        return;
    }
    keeper.agent.fd = -1;
    keeper.output.fd = -keeper.output.fd; /* the command may continue, and write */
    if (!keeper.limited) {
        end_all();
    }
}

static void drop_output(void)
{
    char text[4096];

    if (read(keeper.output.fd, text, sizeof text) == 0) {
        keeper.output.fd = -1;
    }
}

static void wait_for_event(void)
{
    struct pollfd fds[] = {keeper.agent, keeper.output};
    uint64_t now = yk_now(), due = keeper.due < keeper.count_due ? keeper.due : keeper.count_due;
    uint64_t pause = due > now ? due - now : 0;
    struct timespec timeout;
    sigset_t others; /* only the end of a child may interrupt the wait */

    if (keeper.stage != RUNNING && pause > LOOK_MS * MS) {
        pause = LOOK_MS * MS;
    }
    timeout = (struct timespec){(time_t)(pause / (1000 * MS)), (long)(pause % (1000 * MS))};
    sigfillset(&others);
    sigdelset(&others, SIGCHLD);
    if (ppoll(fds, 2, pause > UINT64_MAX / 2 ? NULL : &timeout, &others) > 0) {
        if (fds[0].revents != 0) {
            on_agent_message();
        }
        if (fds[1].revents != 0) {
            drop_output();
        }
    }
}

static void on_child(int number)
{
    (void)number; /* the handler is needed only so that the signal interrupts the wait */
}

_Noreturn void yk_keeper_run(pid_t command, const struct yk_spawn_how *how, int events, int output)
{
    signal(SIGCHLD, on_child);
    keeper.command = command;
    keeper.limited = how->limit_ms > 0;
    keeper.leaves = how->leaves;
    keeper.due = keeper.limited ? yk_now() + how->limit_ms * MS : UINT64_MAX;
    keeper.children_max = how->children_max;
    keeper.count_due = how->children_max > 0 ? yk_now() + COUNT_MS * MS : UINT64_MAX;
    keeper.agent = (struct pollfd){.fd = events, .events = POLLIN};
    keeper.output = (struct pollfd){.fd = -output, .events = POLLIN};
    for (;;) {
        collect();
        if (yk_now() >= keeper.due) {
            if (keeper.stage == RUNNING) {
                yk_spawn_report(keeper.agent.fd, YK_SPAWN_LATE, 0);
            }
            enter(keeper.stage + 1);
        }
        if (keeper.stage != RUNNING) {
            end_children();
            keeper.count_due = UINT64_MAX;
        } else if (yk_now() >= keeper.count_due) {
            limit_children();
        }
        wait_for_event();
    }
}
