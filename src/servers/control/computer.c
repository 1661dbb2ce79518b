#include "control/computer.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/descriptors.h"
#include "base/file.h"
#include "base/isolate.h"
#include "service/log.h"

[[noreturn]] static void be_child(struct yk_control *core, pid_t server, int channel)
{
    yk_child_isolate(server, channel, SIZE_MAX);
    signal(SIGTERM, SIG_DFL);
    signal(SIGINT, SIG_DFL);
    yk_signals_unblock();

    const char *text = json_dumps(yk_control_compute(core), JSON_COMPACT);

    _exit(text == nullptr || yk_file_write_all(YK_CHILD_CHANNEL, text, strlen(text)) != 0);
}

/* Returns 0 at the end, and at the deadline. */
static size_t read_some(void *buffer, size_t size, void *owner)
{
    const struct yk_computer *computer = owner;
    struct pollfd from = {.fd = computer->from_child, .events = POLLIN};

    for (yk_time now = yk_now(); now < computer->deadline; now = yk_now()) {
        if (poll(&from, 1, (int)((computer->deadline - now) / YK_MS) + 1) > 0) {
            return (size_t)read(from.fd, buffer, size); /* jansson also takes -1 for the end */
        }
    }
    return 0;
}

static void read_answer(void *owner)
{
    struct yk_computer *computer = owner;

    if (computer->child > 0) {
        computer->computed = json_load_callback(read_some, computer, JSON_ALLOW_NUL, nullptr);
        kill(computer->child, SIGKILL);
        /* The loop collects it, so its ID stays valid for yk_computer_cancel until then. */
        TEMP_FAILURE_RETRY(waitid(P_PID, (id_t)computer->child, &(siginfo_t){}, WEXITED | WNOWAIT));
    }
}

static void on_read(void *owner)
{
    struct yk_computer *computer = owner;
    json_t *computed = computer->computed; /* `done` may begin the next one */
    int status = 0;

    if (computer->child > 0) {
        waitpid(computer->child, &status, 0);
    }
    if (computed == nullptr && !computer->is_cancelled) {
        yk_log(YK_LOG_WARNING, "the process for a long request has given no answer: %s",
               computer->child < 0              ? strerror(computer->error)
               : yk_now() >= computer->deadline ? "time limit reached"
               : WIFSIGNALED(status)            ? strsignal(WTERMSIG(status))
                                                : "internal error");
    }
    close(computer->from_child);
    computer->child = 0;
    computer->computed = nullptr;
    computer->done(computer->owner, computed);
    json_decref(computed);
}

void yk_computer_begin(struct yk_computer *computer, uv_loop_t *loop, struct yk_control *core,
                       yk_time deadline)
{
    int ends[2] = {-1, -1};
    pid_t server = getpid();
    sigset_t all, former;

    signal(SIGCHLD, SIG_DFL); /* if it were ignored, the child's ID could be reused before a kill */
    /* If one of our signal handlers ran in the child, it would stop the server. */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &former);
    computer->child = pipe2(ends, O_CLOEXEC) == 0 ? fork() : -1;
    computer->error = errno;
    if (computer->child == 0) {
        be_child(core, server, ends[1]);
    }
    pthread_sigmask(SIG_SETMASK, &former, nullptr);
    close(ends[1]);
    computer->from_child = ends[0];
    computer->deadline = deadline;
    yk_work_begin(&computer->work, loop, computer, read_answer, on_read);
}

void yk_computer_cancel(struct yk_computer *computer)
{
    computer->is_cancelled = true;
    if (computer->child > 0) {
        kill(computer->child, SIGKILL);
    }
}
