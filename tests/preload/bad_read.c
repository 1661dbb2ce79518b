/* bad_read.so - reads of control.db beyond its first page fail with EIO. The target of the symbolic
 * link /run/bad-read says when: "once" (which removes the link), "first" in each process, or
 * "always". */
#define _GNU_SOURCE
#include <errno.h>
#include <limits.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#define ORDER "/run/bad-read"

static bool fails(int fd)
{
    static atomic_bool has_failed;
    char link[32], path[PATH_MAX] = "", when[16] = "";

    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (readlink(ORDER, when, sizeof when - 1) < 0 || readlink(link, path, sizeof path - 1) < 0 ||
        strcmp(basename(path), "control.db") != 0) {
        return false;
    }
    if (strcmp(when, "once") == 0) {
        return unlink(ORDER) == 0;
    }
    return strcmp(when, "always") == 0 || !atomic_exchange(&has_failed, true);
}

ssize_t pread64(int fd, void *bytes, size_t size, off64_t offset)
{
    if (offset >= 4096 && fails(fd)) {
        errno = EIO;
        return -1;
    }
    return preadv64(fd, &(struct iovec){bytes, size}, 1, offset);
}
