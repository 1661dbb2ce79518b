#include "base/spawn.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/keyctl.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/fence.h"
#include "base/keeper.h"
#include "base/owner.h"

#define FIRST_OTHER (STDERR_FILENO + 1)
#define FIRST_FREE (FIRST_OTHER + 2) /* above the descriptors that the keeper uses */
#define SHUT_MAX 65536               /* most descriptors closed one by one */
#define EXIT_NO_EXEC 127             /* as in shells; never shown, as an event reports the reason */

static int unfenced; /* errno */

/* ---- in the child: only calls that are safe between fork and exec */

static void reset_signals(void)
{
    sigset_t none;

    for (int number = 1; number < NSIG; number++) {
        signal(number, SIG_DFL); /* fails for SIGKILL and SIGSTOP, which need no reset */
    }
    /* At a restart, systemd sends this to every process of the unit. The keeper's SIGTERM follows. */
    signal(SIGINT, SIG_IGN);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
}

/* Makes `input` standard input, and `output` standard output and error. What is 0 is /dev/null. */
static bool arrange_standard_descriptors(int input, int output)
{
    int null = open("/dev/null", O_RDWR);

    input = input == 0 ? null : input;
    output = output == 0 ? null : output;
    return dup2(input, STDIN_FILENO) >= 0 && dup2(output, STDOUT_FILENO) >= 0 &&
           dup2(output, STDERR_FILENO) >= 0;
}

/* Closes all descriptors from `first` on, now or at exec. */
static void shut(int first, bool at_exec)
{
    struct rlimit limit;

    if (close_range((unsigned)first, ~0u, at_exec ? CLOSE_RANGE_CLOEXEC : 0) == 0 ||
        getrlimit(RLIMIT_NOFILE, &limit) != 0) {
        return;
    }
    for (rlim_t fd = (rlim_t)first; fd < limit.rlim_cur && fd < SHUT_MAX; fd++) {
        if (at_exec) { /* for kernels before 5.11 */
            fcntl((int)fd, F_SETFD, FD_CLOEXEC);
        } else {
            close((int)fd);
        }
    }
}

/* The keys that the kernel keeps for root's session would come along, whoever the process is then.
 * Where it keeps none, or a filter forbids the call, nobody reads them either. */
static bool become_owner(void)
{
    uid_t before = geteuid();

    return yk_owner_become() &&
           (geteuid() == before || syscall(SYS_keyctl, KEYCTL_JOIN_SESSION_KEYRING, NULL) >= 0 ||
            errno == ENOSYS || errno == EPERM);
}

static _Noreturn void be_command(const char *const argv[], const struct yk_spawn_how *how,
                                 int events, int output)
{
    bool fenced = how->fenced && unfenced == 0;
    int fence = -1;

    yk_spawn_report(events, YK_SPAWN_STARTED, getpid());
    /* PR_SET_PDEATHSIG must come after the change of user, which resets it. */
    if (setpgid(0, 0) == 0 && (!fenced || (fence = yk_fence_make(argv, how->folder)) >= 0) &&
        (!how->named || become_owner()) && prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 &&
        arrange_standard_descriptors(how->input, output) && (!fenced || yk_fence_enter(fence))) {
        shut(FIRST_OTHER, true);
        if (how->keep >= 0) {
            fcntl(how->keep, F_SETFD, 0);
        }
        reset_signals();
        execvp(argv[0], (char *const *)(uintptr_t)argv); /* exec does not change the strings */
    }
    yk_spawn_report(events, YK_SPAWN_FAILED, errno);
    _exit(EXIT_NO_EXEC);
}

void yk_spawn_rename(const char *name)
{
    char arguments[4096];
    int fd = open("/proc/self/cmdline", O_RDONLY | O_CLOEXEC);
    ssize_t size = fd < 0 ? 0 : read(fd, arguments, sizeof arguments);

    close(fd);
    prctl(PR_SET_NAME, name);
    if (size > (ssize_t)strlen(name)) {
        memset(program_invocation_name, 0, (size_t)size);
        memcpy(program_invocation_name, name, strlen(name) + 1);
    }
}

/* The keeper starts a new session, which has no terminal. Otherwise the command could read what is
 * typed there, or insert input for the user's shell. */
static _Noreturn void be_keeper(const char *const argv[], const struct yk_spawn_how *how,
                                const int events[2], const int output[2])
{
    /* Moves these away from the numbers of the standard descriptors, which may be free if we
     * were started without them. */
    int to_agent = fcntl(events[1], F_DUPFD_CLOEXEC, FIRST_FREE);
    int written = fcntl(output[1], F_DUPFD_CLOEXEC, FIRST_FREE);
    int unread = fcntl(output[0], F_DUPFD_CLOEXEC, FIRST_FREE);
    pid_t command;

    setsid();
    signal(SIGCHLD, SIG_DFL); /* if it were ignored, the status would be lost */
    if (unread < 0 || prctl(PR_SET_CHILD_SUBREAPER, 1) != 0 || (command = fork()) < 0) {
        yk_spawn_report(events[1], YK_SPAWN_FAILED, errno);
        _exit(EXIT_NO_EXEC);
    }
    if (command == 0) {
        be_command(argv, how, to_agent, written);
    }
    yk_spawn_rename("yoke-keeper");
    /* both processes do this, as either may run first; here it fails after the exec */
    setpgid(command, command);
    arrange_standard_descriptors(0, 0);
    dup2(to_agent, FIRST_OTHER);
    dup2(unread, FIRST_OTHER + 1);
    shut(FIRST_OTHER + 2, false); /* our sockets and locks must not stay open in the keeper */
    yk_keeper_run(command, how, FIRST_OTHER, FIRST_OTHER + 1);
}

/* ---- in the agent */

static int start_keeper(struct yk_spawned *spawned, const char *const argv[],
                        const struct yk_spawn_how *how, const int events[2], const int output[2])
{
    struct yk_spawn_event first = {.kind = YK_SPAWN_FAILED, .value = EIO};
    sigset_t all, former;
    int error;

    /* If one of our signal handlers ran in the child, it would write to the
     * pipe of the agent's loop. */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &former);
    spawned->keeper = fork();
    error = errno;
    if (spawned->keeper == 0) {
        be_keeper(argv, how, events, output);
    }
    close(events[1]);
    close(output[1]);
    if (spawned->keeper > 0) {
        (void)!read(events[0], &first, sizeof first);
        error = first.kind == YK_SPAWN_STARTED ? 0 : first.value;
        spawned->pid = first.value;
    }
    pthread_sigmask(SIG_SETMASK, &former, NULL);
    if (spawned->keeper > 0 && error != 0) {
        waitpid(spawned->keeper, NULL, 0);
    }
    return error;
}

int yk_spawn(struct yk_spawned *spawned, const char *const argv[], const struct yk_spawn_how *how)
{
    int events[2], output[2];
    int error;

    if (how->fenced) {
        unfenced = yk_fence_absent();
    }
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, events) != 0) {
        return errno;
    }
    if (pipe2(output, O_CLOEXEC) != 0) {
        error = errno;
        close(events[0]);
        close(events[1]);
        return error;
    }
    spawned->events = events[0];
    spawned->output = output[0];
    error = start_keeper(spawned, argv, how, events, output);
    if (error != 0) {
        close(events[0]);
        close(output[0]);
    }
    return error;
}

int yk_spawn_unfenced(void)
{
    return unfenced;
}
