#include "screen/nudge.h"

#include <fcntl.h>
#include <glob.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define THREADS "/proc/self/task/"
#define OUTPUT_THREAD "vo\n"

static void do_nothing(int number)
{
    (void)number;
}

void yk_nudge_init(void)
{
    /* poll is interrupted even with SA_RESTART. */
    sigaction(SIGURG, &(struct sigaction){.sa_handler = do_nothing, .sa_flags = SA_RESTART}, NULL);
    /* Stays open: procfs replaces unused inodes, and Landlock's rule would be lost with them. */
    (void)open(THREADS, O_PATH | O_CLOEXEC);
}

void yk_nudge_output(void)
{
    glob_t found = {0};

    (void)glob(THREADS "*/comm", GLOB_NOSORT, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        char name[sizeof OUTPUT_THREAD] = "";
        int fd = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC);

        if (fd >= 0) {
            (void)!read(fd, name, sizeof name - 1);
            close(fd);
        }
        if (strcmp(name, OUTPUT_THREAD) == 0) {
            tgkill(getpid(), (pid_t)strtol(found.gl_pathv[i] + strlen(THREADS), NULL, 10), SIGURG);
        }
    }
    globfree(&found);
}
