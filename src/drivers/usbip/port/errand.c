#include "drivers/usbip/port/errand.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

static _Noreturn void run_errand(struct yk_usbip_finding (*run)(const void *context),
                                 const void *context, int result)
{
    struct yk_usbip_finding finding;

    dup2(result, STDIN_FILENO);
    closefrom(STDIN_FILENO + 1);
    finding = run(context);
    (void)!write(STDIN_FILENO, &finding, sizeof finding); /* fails only if it was abandoned */
    _exit(0);
}

int yk_usbip_errand_start(struct yk_usbip_finding (*run)(const void *context), const void *context)
{
    sigset_t all, before;
    int ends[2], error;
    pid_t child;

    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends) != 0) {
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

void yk_usbip_errand_cancel(int errand)
{
    (void)shutdown(errand, SHUT_WR);
}

bool yk_usbip_errand_is_cancelled(void)
{
    return poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, 0) > 0;
}

bool yk_usbip_errand_collect(int *errand, struct yk_usbip_finding *finding)
{
    ssize_t size = read(*errand, finding, sizeof *finding);

    if (size < 0 && errno == EAGAIN) {
        return false;
    }
    if (size != sizeof *finding) { /* it was killed, or the second fork failed */
        *finding = (struct yk_usbip_finding){.error = ECHILD};
    }
    close(*errand);
    *errand = -1;
    return true;
}
