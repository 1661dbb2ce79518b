#include "drivers/usbip/port/errand.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

static _Noreturn void run_errand(int (*run)(const void *context), const void *context, int result)
{
    int error;

    dup2(result, STDIN_FILENO);
    closefrom(STDIN_FILENO + 1);
    error = run(context);
    (void)!write(STDIN_FILENO, &error, sizeof error); /* fails only if it was abandoned */
    _exit(0);
}

int yk_usbip_errand_start(int (*run)(const void *context), const void *context)
{
    sigset_t all, before;
    int ends[2], error;
    pid_t child;

    if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) {
        return -1;
    }
    sigfillset(&all); /* the loop's handlers must not run in the copy */
    pthread_sigmask(SIG_SETMASK, &all, &before);
    child = fork();
    if (child == 0) {
        if (fork() == 0) { /* an orphan, so that we need not collect it */
            run_errand(run, context, ends[1]);
        }
        _exit(0);
    }
    error = errno;
    if (child > 0) {
        waitpid(child, NULL, 0);
    }
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    close(ends[1]);
    if (child < 0) {
        close(ends[0]);
        errno = error;
        return -1;
    }
    return ends[0];
}

bool yk_usbip_errand_collect(int *errand, int *error)
{
    ssize_t size = read(*errand, error, sizeof *error);

    if (size < 0 && errno == EAGAIN) {
        return false;
    }
    if (size != sizeof *error) {
        *error = ECHILD; /* it was killed, or the second fork failed */
    }
    close(*errand);
    *errand = -1;
    return true;
}
