/* run.h - runs a command and waits for it. An event loop uses process.h instead. */
#pragma once

#include <stdbool.h>
#include <unistd.h>

#include "base/refusal.h"

#define YK_RUN_WORDS_MAX 24

struct yk_run {
    const char *argv[YK_RUN_WORDS_MAX + 1]; /* the program is searched in PATH, without a shell */
    const char *input;                      /* for standard input; NULL: none */
    bool shares_stderr;                     /* it writes to our standard error */
    bool is_detached; /* it runs in its own session, so Ctrl-C does not interrupt it */

    int status;                /* its exit status; -1: it has none */
    int error;                 /* why it did not start: an errno, or 0 */
    char *output;              /* its standard output, until the next call */
    struct yk_refusal failure; /* its last error line; how it ended if it was killed or silent */
};

/* True if it exits with status 0. After `limit_s` it is killed. */
bool yk_run(struct yk_run *run, int limit_s);
/* A signal handler: says that Ctrl+C does not end the wait for a detached command, and what does. */
static inline void yk_run_print_waiting(int number)
{
    static const char text[] =
        "\nwaiting for a step to end; Ctrl+\\ quits at once, and leaves the change half done\n";

    (void)number;
    (void)!write(STDERR_FILENO, text, sizeof text - 1);
}
