#include "base/run.h"

#include <errno.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"

#define OUTPUT_MAX (768 * 1024) /* fits into a box's reply, with JSON's escapes */
#define POLL_US 5000

/* Returns 0 or an errno. The standard streams are files in memory, so none can block. */
static int start(pid_t *child, const struct yk_run *run, const int fds[3])
{
    const char *input = run->input != NULL ? run->input : "";
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;

    if (fds[0] < 0 || fds[1] < 0 || fds[2] < 0 || pwrite(fds[0], input, strlen(input), 0) < 0) {
        return errno;
    }
    signal(SIGCHLD, SIG_DFL); /* if it were ignored, the status would be lost */
    posix_spawn_file_actions_init(&actions);
    for (int i = 0; i < (run->shares_stderr ? 2 : 3); i++) {
        posix_spawn_file_actions_adddup2(&actions, fds[i], i);
    }
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, run->is_detached ? POSIX_SPAWN_SETSID : 0);

    int error = posix_spawnp(child, run->argv[0], &actions, &attributes,
                             (char *const *)(uintptr_t)run->argv, environ);

    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    return error;
}

/* Does not wait for a process that it kills, which may hang in a driver. */
static void wait_for(pid_t child, struct yk_run *run, int limit_s)
{
    uint64_t began = yk_now();
    int status = SIGKILL;
    double seconds = 0;

    while (waitpid(child, &status, WNOHANG) == 0 && seconds < limit_s) {
        usleep(POLL_US);
        seconds = (double)(yk_now() - began) / 1e9;
    }

    bool is_late = seconds >= limit_s && status == SIGKILL;

    if (is_late) {
        kill(run->is_detached ? -child : child, SIGKILL);
    }
    if (WIFEXITED(status)) {
        run->status = WEXITSTATUS(status);
        yk_refuse(&run->failure, YK_EXIT_CONFIG, "%s exited with status %d after %.1f s",
                  run->argv[0], run->status, seconds);
    } else {
        yk_refuse(&run->failure, YK_EXIT_CONFIG, "%s was killed by signal %d (%s) after %.1f s%s",
                  run->argv[0], WTERMSIG(status), strsignal(WTERMSIG(status)), seconds,
                  is_late ? ", because it took too long" : "");
    }
}

static char *read_from(char *text, size_t capacity, int fd, off_t begin)
{
    ssize_t size = pread(fd, text, capacity - 1, begin > 0 ? begin : 0);

    text[size > 0 ? size : 0] = '\0';
    return text;
}

bool yk_run(struct yk_run *run, int limit_s)
{
    static char output[OUTPUT_MAX];
    char errors[4 * YK_REFUSAL_MAX], *rest = errors;
    const char *last = NULL;
    pid_t child = 0;
    int fds[3];

    for (int i = 0; i < 3; i++) {
        fds[i] = memfd_create("command", MFD_CLOEXEC);
    }
    run->status = -1;
    run->error = start(&child, run, fds);
    if (run->error == 0) {
        wait_for(child, run, limit_s);
    } else {
        yk_refuse(&run->failure, YK_EXIT_CONFIG, "cannot start \"%s\": %s", run->argv[0],
                  strerror(run->error));
    }
    run->output = read_from(output, sizeof output, fds[1], 0);
    read_from(errors, sizeof errors, fds[2], lseek(fds[2], 0, SEEK_END) - (off_t)sizeof errors + 1);
    for (const char *line; (line = strtok_r(rest, "\r\n\t", &rest)) != NULL;) {
        last = line;
    }
    if (last != NULL && run->status >= 0) {
        yk_refuse(&run->failure, YK_EXIT_CONFIG, "%s", last);
    } else if (last != NULL) { /* it may only report progress, as systemctl does */
        yk_append(run->failure.text, sizeof run->failure.text, "; ", "its last output was: %s",
                  last);
    }
    /* Other programs report an errno only as its text. */
    yk_blame_errno(&run->failure, strstr(run->failure.text, strerror(ENOSPC)) != NULL ? ENOSPC : 0);
    for (int i = 0; i < 3; i++) {
        close(fds[i]);
    }
    return run->status == 0;
}
