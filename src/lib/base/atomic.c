#include "base/atomic.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

#include "base/file.h"

/* A temporary file is named ".BASE.HEX.tmp", with this many random hex digits. */
#define RANDOM_DIGITS 16
#define SWEEP_CHECK_MAX 4096 /* directory entries examined */
#define SWEEP_MAX 64         /* files removed */

/* One write in progress. */
struct attempt {
    int directory, fd;
    const char *base;
    char temporary[NAME_MAX + 1];
    const char *step;
};

static int make_temporary(struct attempt *attempt)
{
    uint64_t random;

    attempt->step = "creating a temporary file";
    if (getrandom(&random, sizeof random, 0) != sizeof random) {
        return errno;
    }
    snprintf(attempt->temporary, sizeof attempt->temporary, ".%s.%0*" PRIx64 ".tmp", attempt->base,
             RANDOM_DIGITS, random);
    attempt->fd = openat(attempt->directory, attempt->temporary,
                         O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
    return attempt->fd < 0 ? errno : 0;
}

/* A unit's system call filter may refuse fchown, even if it would change nothing. */
static int copy_permissions(const struct attempt *attempt)
{
    struct stat facts, own;

    return fstatat(attempt->directory, attempt->base, &facts, AT_SYMLINK_NOFOLLOW) == 0 &&
                   fstat(attempt->fd, &own) == 0 &&
                   ((own.st_uid == facts.st_uid && own.st_gid == facts.st_gid) ||
                    fchown(attempt->fd, facts.st_uid, facts.st_gid) == 0) &&
                   fchmod(attempt->fd, facts.st_mode & 0666) == 0
               ? 0
               : errno;
}

static int fill(struct attempt *attempt, const void *data, size_t size, enum yk_atomic_mode mode)
{
    int error;

    attempt->step = "setting the file's owner";
    error = mode == YK_ATOMIC_EDIT ? copy_permissions(attempt)
                                   : yk_file_give_to_owner(attempt->fd, attempt->directory);
    /* A save must not fail because root has lost the right to change the owner: a file that
     * root owns is safe too. */
    if (error != 0 && mode != YK_ATOMIC_REPLACE) {
        return error;
    }
    if (mode == YK_ATOMIC_CREATE_PUBLIC && fchmod(attempt->fd, 0644) != 0) {
        return errno;
    }
    attempt->step = "write";
    error = yk_file_write_all(attempt->fd, data, size);
    if (error != 0) {
        return error;
    }
    attempt->step = "fsync";
    return fsync(attempt->fd) == 0 ? 0 : errno;
}

/* Refuses symbolic links and directories. rename(2) would replace a link, and would fail on a
 * directory only at the end. */
static int check_target(struct attempt *attempt)
{
    struct stat facts;

    attempt->step = "checking the existing file";
    if (fstatat(attempt->directory, attempt->base, &facts, AT_SYMLINK_NOFOLLOW) != 0) {
        return errno == ENOENT ? 0 : errno;
    }
    attempt->step = "replacing a non-regular file";
    return S_ISREG(facts.st_mode) ? 0 : EINVAL;
}

static int create_name(struct attempt *attempt)
{
    if (renameat2(attempt->directory, attempt->temporary, attempt->directory, attempt->base,
                  RENAME_NOREPLACE) == 0) {
        return 0;
    }
    /* Some file systems do not support this rename. Then a hard link does the same. */
    if (errno != EINVAL ||
        linkat(attempt->directory, attempt->temporary, attempt->directory, attempt->base, 0) != 0) {
        return errno;
    }
    unlinkat(attempt->directory, attempt->temporary, 0);
    return 0;
}

static int rename_over(struct attempt *attempt, enum yk_atomic_mode mode)
{
    int error = 0;

    if (mode != YK_ATOMIC_REPLACE && mode != YK_ATOMIC_EDIT) {
        attempt->step = "linking the new file";
        return create_name(attempt);
    }
    error = check_target(attempt);
    if (error != 0) {
        return error;
    }
    if (renameat(attempt->directory, attempt->temporary, attempt->directory, attempt->base) == 0) {
        return 0;
    }
    attempt->step = errno == EBUSY ? "replacing a mount point" : "rename";
    return errno;
}

static int write_in(struct attempt *attempt, const void *data, size_t size,
                    enum yk_atomic_mode mode)
{
    int error = make_temporary(attempt);

    if (error != 0) {
        return error;
    }
    error = fill(attempt, data, size, mode);
    if (close(attempt->fd) != 0 && error == 0) {
        attempt->step = "close";
        error = errno;
    }
    if (error == 0) {
        error = rename_over(attempt, mode);
    }
    if (error != 0) {
        unlinkat(attempt->directory, attempt->temporary, 0);
        return error;
    }
    attempt->step = "fsync of the directory";
    return fsync(attempt->directory) == 0 ? 0 : errno;
}

int yk_atomic_write(const char *path, const void *data, size_t size, enum yk_atomic_mode mode,
                    const char **step)
{
    struct attempt attempt = {.base = yk_file_base(path), .step = "opening its directory"};
    int error;

    attempt.directory = yk_file_open_directory(path, O_RDONLY);
    if (attempt.directory < 0) {
        error = errno;
    } else {
        error = write_in(&attempt, data, size, mode);
        close(attempt.directory);
    }
    *step = attempt.step;
    return error;
}

static bool is_temporary(const char *name, const char *base)
{
    size_t base_size = strlen(base);
    const char *digits;

    if (name[0] != '.' || strncmp(name + 1, base, base_size) != 0 || name[1 + base_size] != '.') {
        return false;
    }
    digits = name + base_size + 2;
    return strspn(digits, "0123456789abcdef") == RANDOM_DIGITS &&
           strcmp(digits + RANDOM_DIGITS, ".tmp") == 0;
}

void yk_atomic_sweep(const char *path)
{
    int fd = yk_file_open_directory(path, O_RDONLY);
    DIR *directory = fd < 0 ? NULL : fdopendir(fd);
    unsigned removed = 0;

    if (directory == NULL) {
        if (fd >= 0) {
            close(fd);
        }
        return;
    }
    for (unsigned looked = 0; looked < SWEEP_CHECK_MAX && removed < SWEEP_MAX; looked++) {
        const struct dirent *entry = readdir(directory);

        if (entry == NULL) {
            break;
        }
        if (is_temporary(entry->d_name, yk_file_base(path))) {
            removed += unlinkat(fd, entry->d_name, 0) == 0;
        }
    }
    closedir(directory);
}
