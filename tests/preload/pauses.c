/* pauses.so - pauses a yoke program before and after it sends, logs or saves, as a busy scheduler
 * might. $YOKE_TEST_PAUSES is the seed. Other programs are not affected. Each call continues in the
 * next library, so this one goes first in LD_PRELOAD. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

enum {
    ONE_IN = 4,        /* share of the opportunities that get a pause */
    PAUSE_MAX_MS = 80, /* longer than the polling interval of the tests */
    /* A busy program pauses for at most BURST_MS at once, and for 1/SHARE of its time after that.
     * Otherwise it would miss the protocol's timeouts. */
    BURST_MS = 400,
    SHARE = 4,
};

static bool is_enabled;
static _Atomic uint64_t state;
static _Atomic int64_t repaid_at_ms; /* when the program has earned all pauses so far */

__attribute__((constructor)) static void read_seed(void)
{
    const char *seed = getenv("YOKE_TEST_PAUSES");

    is_enabled = seed != NULL && strncmp(program_invocation_short_name, "yoke", 4) == 0;
    state = is_enabled ? strtoull(seed, NULL, 10) : 0;
}

/* SplitMix64. */
static uint64_t next_random(void)
{
    const uint64_t step = UINT64_C(0x9e3779b97f4a7c15);
    uint64_t value = atomic_fetch_add(&state, step) + step;

    value = (value ^ (value >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    value = (value ^ (value >> 27)) * UINT64_C(0x94d049bb133111eb);
    return value ^ (value >> 31);
}

static bool spend_budget(int64_t pause_ms)
{
    struct timespec now;
    int64_t now_ms, from_ms = repaid_at_ms;

    clock_gettime(CLOCK_MONOTONIC_RAW, &now); /* clock.so does not shift this clock */
    now_ms = (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
    from_ms = from_ms > now_ms ? from_ms : now_ms;
    if (from_ms - now_ms > BURST_MS * SHARE) {
        return false;
    }
    repaid_at_ms = from_ms + pause_ms * SHARE;
    return true;
}

static void maybe_pause(void)
{
    uint64_t draw = next_random();
    long pause_ms = 1 + (long)(draw / ONE_IN % PAUSE_MAX_MS);
    int error = errno;

    if (is_enabled && draw % ONE_IN == 0 && spend_budget(pause_ms)) {
        nanosleep(&(struct timespec){.tv_nsec = pause_ms * 1000000}, NULL);
    }
    errno = error;
}

/* Defines `name`, which may pause before and after the next library's function if `condition`
 * holds. */
#define PAUSED(type, name, parameters, condition, ...)                  \
    type name parameters                                                \
    {                                                                   \
        static void *_Atomic next;                                      \
        type result;                                                    \
                                                                        \
        if (next == NULL) {                                             \
            next = dlsym(RTLD_NEXT, #name);                             \
        }                                                               \
        if (condition) {                                                \
            maybe_pause();                                              \
        }                                                               \
        result = (__extension__(__typeof__(name) *) next)(__VA_ARGS__); \
        if (condition) {                                                \
            maybe_pause();                                              \
        }                                                               \
        return result;                                                  \
    }

PAUSED(ssize_t, send, (int fd, const void *data, size_t size, int flags), true, fd, data, size,
       flags)
PAUSED(ssize_t, sendto,
       (int fd, const void *data, size_t size, int flags, __CONST_SOCKADDR_ARG to,
        socklen_t to_size),
       true, fd, data, size, flags, to, to_size)
PAUSED(ssize_t, sendmsg, (int fd, const struct msghdr *message, int flags), true, fd, message,
       flags)
PAUSED(ssize_t, write, (int fd, const void *data, size_t size),
       fd == STDOUT_FILENO || fd == STDERR_FILENO, fd, data, size)
PAUSED(int, fsync, (int fd), true, fd)
PAUSED(int, fdatasync, (int fd), true, fd)
PAUSED(int, rename, (const char *from, const char *to), true, from, to)
PAUSED(int, renameat, (int from_fd, const char *from, int to_fd, const char *to), true, from_fd,
       from, to_fd, to)
PAUSED(int, renameat2,
       (int from_fd, const char *from, int to_fd, const char *to, unsigned int flags), true,
       from_fd, from, to_fd, to, flags)
