/* turns.so - measures the longest turn of a program's event loop: the CPU time of its main thread
 * between two polls, whether or not they wait. $YOKE_TEST_TURNS names a file of 8 bytes, which holds
 * it in nanoseconds. Its reader sets it to 0 for a new measurement. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static volatile int64_t *longest_ns;
static int64_t began_ns;
static int (*next_pwait)(int, struct epoll_event *, int, int, const sigset_t *);

__attribute__((constructor)) static void map_file(void)
{
    const char *path = getenv("YOKE_TEST_TURNS");
    int fd = path != NULL ? open(path, O_RDWR | O_CLOEXEC) : -1;

    *(void **)&next_pwait = dlsym(RTLD_NEXT, "epoll_pwait");
    longest_ns = mmap(NULL, sizeof *longest_ns, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (longest_ns == MAP_FAILED) {
        abort();
    }
    close(fd);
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
