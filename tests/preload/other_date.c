/* other_date.so - moves the date of a program and of all that it starts, even with a new environment.
 * The library's folder is named after the shift in seconds, as in /tmp/x/-86400/other_date.so.
 * It moves the wall clock, the times of files, and deadlines, but not the times of packets. It
 * loads last, so that clock.so adds its own shift. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <spawn.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define PRELOAD "LD_PRELOAD="
#define UPTIME_MAX_S 1000000000 /* a later deadline is on the wall clock */
enum { ARGUMENTS = 6, VARIABLES_MAX = 1024, LINE_MAX_BYTES = 4096 };

/* Declares `next`, the function that `name` replaces. */
#define FIND_NEXT(name)                            \
    static __typeof__(&(name)) next;               \
    if (next == NULL) {                            \
        *(void **)&next = dlsym(RTLD_NEXT, #name); \
    }

static const char *own_path;
static time_t shift_s;

/* The constructor of another library may call us before ours has run. */
__attribute__((constructor)) static void find_self(void)
{
    Dl_info self;

    if (own_path == NULL && dladdr(&shift_s, &self) != 0) {
        const char *name = strrchr(self.dli_fname, '/');
        const char *folder = memrchr(self.dli_fname, '/', (size_t)(name - self.dli_fname));

        shift_s = (time_t)strtoll(folder + 1, NULL, 10);
        own_path = self.dli_fname;
    }
}

static time_t shift(void)
{
    find_self();
    return shift_s;
}

/* ---- the clock */

static void shift_reading(clockid_t clock, struct timespec *time)
{
    if (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE) {
        time->tv_sec += shift();
    }
}

int clock_gettime(clockid_t clock, struct timespec *out)
{
    FIND_NEXT(clock_gettime)
    int result = next(clock, out);

    if (result == 0) {
        shift_reading(clock, out);
    }
    return result;
}

/* clock.so reads the clock with this. */
long syscall(long number, ...)
{
    FIND_NEXT(syscall)
    void *a[ARGUMENTS];
    va_list list;

    va_start(list, number);
    for (int i = 0; i < ARGUMENTS; i++) {
        a[i] = va_arg(list, void *);
    }
    va_end(list);

    long result = next(number, a[0], a[1], a[2], a[3], a[4], a[5]);

    if (number == SYS_clock_gettime && result == 0) {
        shift_reading((clockid_t)(long)a[0], a[1]);
    }
    return result;
}

int gettimeofday(struct timeval *restrict out, void *restrict zone)
{
    FIND_NEXT(gettimeofday)
    int result = next(out, zone);

    out->tv_sec += shift();
    return result;
}

time_t time(time_t *out)
{
    struct timespec now;

    clock_gettime(CLOCK_REALTIME, &now);
    if (out != NULL) {
        *out = now.tv_sec;
    }
    return now.tv_sec;
}

int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict deadline)
{
    FIND_NEXT(pthread_cond_timedwait)
    struct timespec real = *deadline;

    if (real.tv_sec > UPTIME_MAX_S) {
        real.tv_sec -= shift();
    }
    return next(condition, mutex, &real);
}

/* ---- the times of files */

#define SHIFT_STATUS(name, parameters, ...) \
    int name parameters                     \
    {                                       \
        FIND_NEXT(name)                     \
        int result = next(__VA_ARGS__);     \
                                            \
        if (result == 0) {                  \
            out->st_atim.tv_sec += shift(); \
            out->st_ctim.tv_sec += shift(); \
            out->st_mtim.tv_sec += shift(); \
        }                                   \
        return result;                      \
    }

SHIFT_STATUS(stat, (const char *path, struct stat *out), path, out)
SHIFT_STATUS(stat64, (const char *path, struct stat64 *out), path, out)
SHIFT_STATUS(lstat, (const char *path, struct stat *out), path, out)
SHIFT_STATUS(lstat64, (const char *path, struct stat64 *out), path, out)
SHIFT_STATUS(fstat, (int fd, struct stat *out), fd, out)
SHIFT_STATUS(fstat64, (int fd, struct stat64 *out), fd, out)
SHIFT_STATUS(fstatat, (int at, const char *path, struct stat *out, int how), at, path, out, how)
SHIFT_STATUS(fstatat64, (int at, const char *path, struct stat64 *out, int how), at, path, out, how)

/* Programs that were built before glibc 2.33 call this for stat, as Debian 12's make does. */
int old_stat(int version, const char *path, struct stat *out) __asm__("__xstat");

int old_stat(int version, const char *path, struct stat *out)
{
    (void)version;
    return stat(path, out);
}

/* The kernel ignores the seconds of UTIME_NOW and UTIME_OMIT. */
static const struct timespec *unshift(const struct timespec *times, struct timespec real[2])
{
    for (int i = 0; times != NULL && i < 2; i++) {
        real[i] = (struct timespec){times[i].tv_sec - shift(), times[i].tv_nsec};
    }
    return times != NULL ? real : NULL;
}

int utimensat(int at, const char *path, const struct timespec times[2], int how)
{
    FIND_NEXT(utimensat)
    return next(at, path, unshift(times, (struct timespec[2]){0}), how);
}

int futimens(int fd, const struct timespec times[2])
{
    FIND_NEXT(futimens)
    return next(fd, unshift(times, (struct timespec[2]){0}));
}

/* ---- new programs. These may run after vfork, so they use only the stack. */

struct environment {
    char *variables[VARIABLES_MAX];
    char preload[LINE_MAX_BYTES];
};

static char **add_self(char *const *given, struct environment *out)
{
    const char *others = "";
    size_t count = 0;

    find_self();
    for (; given != NULL && *given != NULL && count < VARIABLES_MAX - 2; given++) {
        if (strncmp(*given, PRELOAD, strlen(PRELOAD)) == 0) {
            others = *given + strlen(PRELOAD);
        } else {
            out->variables[count++] = *given;
        }
    }
    snprintf(out->preload, sizeof out->preload, PRELOAD "%s %s", others,
             strstr(others, own_path) == NULL ? own_path : "");
    out->variables[count] = out->preload;
    out->variables[count + 1] = NULL;
    return out->variables;
}

#define KEEP_SELF(name, parameters, ...)                         \
    int name parameters                                          \
    {                                                            \
        FIND_NEXT(name)                                          \
        struct environment storage;                              \
                                                                 \
        return next(__VA_ARGS__, add_self(variables, &storage)); \
    }
#define EXEC (const char *path, char *const argv[], char *const variables[])
#define SPAWN                                                                \
    (pid_t * pid, const char *path, const posix_spawn_file_actions_t *files, \
     const posix_spawnattr_t *attributes, char *const argv[], char *const variables[])

KEEP_SELF(execve, EXEC, path, argv)
KEEP_SELF(execvpe, EXEC, path, argv)
KEEP_SELF(posix_spawn, SPAWN, pid, path, files, attributes, argv)
KEEP_SELF(posix_spawnp, SPAWN, pid, path, files, attributes, argv)

int execv(const char *path, char *const argv[])
{
    return execve(path, argv, environ);
}

int execvp(const char *path, char *const argv[])
{
    return execvpe(path, argv, environ);
}
