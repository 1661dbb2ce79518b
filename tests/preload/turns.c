/* turns.so - measures the longest turn of a program's event loop: the CPU time of its main thread
 * between two polls, whether or not they wait. $YOKE_TEST_TURNS names a file of 8 bytes, which holds
 * it in nanoseconds. Its reader sets it to 0 for a new measurement. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

#include "shared_file.h"

static volatile int64_t *longest_ns;
static int64_t began_ns;
static int (*next_pwait)(int, struct epoll_event *, int, int, const sigset_t *);

__attribute__((constructor)) static void map_file(void)
{
    *(void **)&next_pwait = dlsym(RTLD_NEXT, "epoll_pwait");
    longest_ns = map_shared_file("YOKE_TEST_TURNS", sizeof *longest_ns);
}

static int64_t thread_cpu_ns(void)
{
    struct timespec now;

    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

int epoll_pwait(int fd, struct epoll_event *events, int count, int timeout, const sigset_t *mask)
{
    if (gettid() != getpid()) {
        return next_pwait(fd, events, count, timeout, mask);
    }

    int64_t turn_ns = thread_cpu_ns() - began_ns;

    if (turn_ns > *longest_ns) {
        *longest_ns = turn_ns;
    }

    int ready = next_pwait(fd, events, count, timeout, mask);

    began_ns = thread_cpu_ns();
    return ready;
}

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout)
{
    return epoll_pwait(fd, events, count, timeout, NULL);
}
