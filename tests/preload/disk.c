/* disk.so - a disk that hangs while a test wants it, for a program under LD_PRELOAD: while the file exists that
 * $YOKE_TEST_DISK names, no fsync returns. Each fsync also takes $YOKE_TEST_FSYNC_MS longer. */
#define _GNU_SOURCE
#include <poll.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

int fsync(int fd)
{
    const char *path = getenv("YOKE_TEST_DISK"), *delay_ms = getenv("YOKE_TEST_FSYNC_MS");

    if (delay_ms != NULL) {
        poll(NULL, 0, atoi(delay_ms));
    }
    while (path != NULL && access(path, F_OK) == 0) {
        poll(NULL, 0, 10);
    }
    return (int)syscall(SYS_fsync, fd);
}
