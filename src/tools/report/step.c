#include "report/step.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "command/print.h"
#include "report/filter.h"

#define STEP_BYTES_MAX (48 * 1024)
#define LINE_BYTES_MAX 4096

static struct section {
    yk_time until, step_time;
    int bytes_left;
    bool is_cut;
} section;

void yk_report_section(const char *title, unsigned seconds, int kibibytes)
{
    section = (struct section){yk_now() + seconds * YK_SECOND, seconds * YK_SECOND / 2,
                               kibibytes * 1024, false};
    printf("\n== %s ==\n", title);
}

void yk_report_exec(const char *const *words)
{
    execvp(strcmp(words[0], "yoke") == 0 ? "/proc/self/exe" : words[0], (char *const *)words);
    printf("not available: %s: %s\n", words[0], strerror(errno));
    _exit(0);
}

/* Returns why the output is incomplete; NULL: it is not. The filter needs whole lines. */
static const char *copy_lines(int fd, yk_time until)
{
    int floor = section.bytes_left > STEP_BYTES_MAX ? section.bytes_left - STEP_BYTES_MAX : 0;
    char line[LINE_BYTES_MAX + 1], piece[LINE_BYTES_MAX];
    size_t size = 0;

    for (yk_time now = yk_now(); now < until; now = yk_now()) {
        int ready =
            poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, (int)((until - now) / YK_MS) + 1);
        ssize_t got = ready > 0 ? read(fd, piece, sizeof piece) : -1;

        if (got == 0) {
            return NULL;
        }
        for (ssize_t i = 0; i < got; i++) {
            line[size] = (char)(piece[i] == '\n' ? '\0' : piece[i] == '\t' ? ' ' : piece[i]);
            if (piece[i] != '\n') {
                size += size < LINE_BYTES_MAX;
                continue;
            }
            section.bytes_left -=
                yk_filter_print(size < LINE_BYTES_MAX ? line : "[long line removed]");
            size = 0;
            if (section.bytes_left <= floor) {
                return "incomplete: size limit reached";
            }
        }
    }
    return "incomplete: time limit reached";
}

void yk_report_step(const char *title, void (*run)(const char *const *words),
                    const char *const *words)
{
    yk_time until = yk_now() + section.step_time;
    const char *problem = "not run: cannot start a process";
    int ends[2] = {-1, -1}, status = 0;
    pid_t child;

    if (section.bytes_left <= 0 || yk_now() >= section.until) {
        fputs(section.is_cut ? "" : "\nThe rest of this section was not run: limit reached.\n",
              stdout);
        section.is_cut = true;
        return;
    }
    until = until < section.until ? until : section.until;
    section.bytes_left -= printf("\n%s\n", title);
    fflush(stdout);
    child = pipe2(ends, O_CLOEXEC) == 0 ? fork() : -1;
    if (child == 0) {
        setsid();
        alarm((unsigned)(section.step_time / YK_SECOND) +
              2); /* in case the report is interrupted */
        dup2(open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
        dup2(ends[1], STDOUT_FILENO);
        dup2(ends[1], STDERR_FILENO);
        run(words);
        _exit(0);
    }
    close(ends[1]);
    if (child > 0) {
        problem = copy_lines(ends[0], until);
        kill(-child, SIGKILL);
        while (waitpid(child, &status, WNOHANG) == 0 && yk_now() < until) { /* a driver may hang */
            poll(NULL, 0, 1);
        }
    }
    close(ends[0]);
    if (problem != NULL) {
        section.bytes_left -= printf("    %s\n", problem);
    } else if (WIFSIGNALED(status) && WTERMSIG(status) != SIGKILL) {
        section.bytes_left -= printf("    crashed: %s\n", strsignal(WTERMSIG(status)));
    }
}
