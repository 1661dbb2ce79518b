/* Allows one agent per state file, with a lock that the kernel releases however its holder ends. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "config/store.h"

#define MUST_BE "it must be a file in a directory that this user can write to"
#define FLAGS (O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)

/* Checks that an existing file may be used as the lock. In a directory that others can write, it
 * could be a hard link to any file of the system. */
static bool is_lock(int fd, const char *path, char cause[YK_CAUSE_MAX])
{
    struct stat facts;

    if (fstat(fd, &facts) != 0 || !S_ISREG(facts.st_mode)) {
        snprintf(cause, YK_CAUSE_MAX, "is not a regular file; remove it");
        return false;
    }
    if (facts.st_nlink > 1) {
        snprintf(cause, YK_CAUSE_MAX, "has multiple hard links; remove it");
        return false;
    }
    return yk_file_is_safe(path, &facts, 0, cause);
}

/* Opens an existing lock file, read-only if the disk is: the lock works all the same, and saves
 * wait for the disk. */
static int open_present(int directory, const char *name)
{
    int fd = openat(directory, name, FLAGS | O_RDWR);

    return fd < 0 && errno == EROFS ? openat(directory, name, FLAGS | O_RDONLY) : fd;
}

/* Opens or creates the lock file. Only a new file gets the owner of its directory, like the
 * state file; a failure to change the owner is harmless. Returns -1 and errno on failure. */
static int open_lock(const char *path, char cause[YK_CAUSE_MAX])
{
    int directory = yk_file_open_directory(path, O_PATH);
    int fd = directory < 0
                 ? -1
                 : openat(directory, yk_file_base(path), FLAGS | O_RDWR | O_CREAT | O_EXCL, 0600);
    int error;

    if (fd >= 0) {
        yk_file_give_to_owner(fd, directory);
    } else if (errno == EEXIST) {
        fd = open_present(directory, yk_file_base(path));
    }
    error = errno;
    if (fd < 0) {
        snprintf(cause, YK_CAUSE_MAX, "cannot be opened: %s; %s", strerror(error),
                 yk_file_remedy(error, MUST_BE));
    } else if (!is_lock(fd, path, cause)) {
        close(fd);
        fd = -1;
        error = EINVAL;
    }
    if (directory >= 0) {
        close(directory);
    }
    errno = error;
    return fd;
}

int yk_lease_acquire(const char *state_path, struct yk_refusal *why)
{
    char path[YK_PATH_MAX + sizeof ".lock"], cause[YK_CAUSE_MAX];
    int fd, error;

    snprintf(path, sizeof path, "%s.lock", state_path);
    fd = open_lock(path, cause);
    if (fd < 0) {
        yk_refuse(why, yk_file_exit(errno, YK_EXIT_CANNOT_MAKE), "lease %s: %s", path, cause);
        return -1;
    }
    if (flock(fd, LOCK_EX | LOCK_NB) == 0) {
        return fd;
    }
    error = errno;
    close(fd);
    if (error == EWOULDBLOCK) {
        yk_refuse(why, YK_EXIT_NOT_YET,
                  "state_file %s: in use by another agent, which holds %s; stop that agent, or use "
                  "a separate state file",
                  state_path, path);
    } else {
        yk_refuse(why, yk_file_exit(error, YK_EXIT_CANNOT_MAKE),
                  "%s: cannot be locked: %s; put the state on a local file system", path,
                  strerror(error));
    }
    return -1;
}
