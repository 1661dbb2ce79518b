/* disk.so - a disk that hangs while a test wants it, for a program under LD_PRELOAD: while the file exists that
 * $YOKE_TEST_DISK names, no fsync returns. Each fsync also takes $YOKE_TEST_FSYNC_MS longer.
 * With $YOKE_TEST_DISK_ONLY, only files whose path contains that text hang. */
#define _GNU_SOURCE
#include <limits.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool is_affected(int fd)
{
    const char *part = getenv("YOKE_TEST_DISK_ONLY");
    char link[32], path[PATH_MAX] = "";

    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    return part == NULL ||
           (readlink(link, path, sizeof path - 1) > 0 && strstr(path, part) != NULL);
}

int fsync(int fd)
{
    const char *path = getenv("YOKE_TEST_DISK"), *delay_ms = getenv("YOKE_TEST_FSYNC_MS");

    if (delay_ms != NULL) {
        poll(NULL, 0, atoi(delay_ms));
    }
    while (path != NULL && access(path, F_OK) == 0 && is_affected(fd)) {
        poll(NULL, 0, 10);
    }
    return (int)syscall(SYS_fsync, fd);
}
