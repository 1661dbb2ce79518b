#include "base/file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/owner.h"

static const char *kind_of(mode_t mode)
{
    switch (mode & S_IFMT) {
    case S_IFDIR:
        return "a directory";
    case S_IFIFO:
        return "a FIFO";
    case S_IFSOCK:
        return "a socket";
    case S_IFLNK:
        return "a symbolic link";
    case S_IFCHR:
    case S_IFBLK:
        return "a device";
    default:
        return "a special file";
    }
}

/* Checks the type before opening the file: to open a device can have effects, and a
 * socket cannot be opened. */
static bool check_kind(int at, const char *path, bool links, char cause[YK_CAUSE_MAX])
{
    struct stat facts;
    int failed = fstatat(at, path, &facts, links ? 0 : AT_SYMLINK_NOFOLLOW);

    if (failed) {
        snprintf(cause, YK_CAUSE_MAX, "%s", errno == ENOENT ? "does not exist" : strerror(errno));
        return false;
    }
    if (!S_ISREG(facts.st_mode)) {
        snprintf(cause, YK_CAUSE_MAX, "is %s, not a regular file", kind_of(facts.st_mode));
        errno = EINVAL;
        return false;
    }
    return true;
}

/* The size is left out if the file has grown since it was checked. */
static void report_larger(char cause[YK_CAUSE_MAX], size_t most, const struct stat *facts)
{
    if (facts->st_size > (off_t)most) {
        snprintf(cause, YK_CAUSE_MAX, "is larger than %zu bytes (size: %jd)", most,
                 (intmax_t)facts->st_size);
    } else {
        snprintf(cause, YK_CAUSE_MAX, "is larger than %zu bytes", most);
    }
}

static bool read_open(int fd, uint8_t *out, size_t capacity, size_t *size, struct stat *facts,
                      char cause[YK_CAUSE_MAX])
{
    size_t used = 0;
    uint8_t beyond;

    if (fstat(fd, facts) != 0) {
        snprintf(cause, YK_CAUSE_MAX, "cannot be read: %s", strerror(errno));
        return false;
    }
    if (!S_ISREG(facts->st_mode)) {
        snprintf(cause, YK_CAUSE_MAX, "is no longer a regular file");
        errno = EINVAL;
        return false;
    }
    for (;;) {
        bool full = used == capacity;
        ssize_t got = full ? read(fd, &beyond, 1) : read(fd, out + used, capacity - used);

        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got < 0) {
            snprintf(cause, YK_CAUSE_MAX, "cannot be read: %s", strerror(errno));
            return false;
        }
        if (got == 0) {
            *size = used;
            return true;
        }
        if (full) {
            report_larger(cause, capacity, facts);
            errno = EINVAL;
            return false;
        }
        used += (size_t)got;
    }
}

static void close_keeping_errno(int fd)
{
    int error = errno;

    close(fd);
    errno = error;
}

static bool read_at(int at, const char *path, bool links, uint8_t *out, size_t capacity,
                    size_t *size, struct stat *facts, char cause[YK_CAUSE_MAX])
{
    int fd;
    bool ok;

    if (!check_kind(at, path, links, cause)) {
        return false;
    }
    fd = openat(at, path, O_RDONLY | O_NONBLOCK | O_CLOEXEC | O_NOCTTY | (links ? 0 : O_NOFOLLOW));
    if (fd < 0) {
        snprintf(cause, YK_CAUSE_MAX, "cannot be opened: %s", strerror(errno));
        return false;
    }
    ok = read_open(fd, out, capacity, size, facts, cause);
    close_keeping_errno(fd);
    return ok;
}

bool yk_file_read(const char *path, bool links, uint8_t *out, size_t capacity, size_t *size,
                  struct stat *facts, char cause[YK_CAUSE_MAX])
{
    return read_at(AT_FDCWD, path, links, out, capacity, size, facts, cause);
}

bool yk_file_directory(const char *path, char *out, size_t capacity)
{
    const char *slash = strrchr(path, '/');
    size_t size = slash == NULL ? 0 : (size_t)(slash - path);

    if (slash == path) {
        size = 1;
    }
    if ((size == 0 ? 1 : size) >= capacity) {
        return false;
    }
    memcpy(out, size == 0 ? "." : path, size == 0 ? 1 : size);
    out[size == 0 ? 1 : size] = 0;
    return true;
}

const char *yk_file_base(const char *path)
{
    const char *slash = strrchr(path, '/');

    return slash == NULL ? path : slash + 1;
}

static bool has_parent_step(const char *path)
{
    for (const char *at = path; (at = strstr(at, "..")) != NULL; at += 2) {
        bool begins = at == path || at[-1] == '/';

        if (begins && (at[2] == '/' || at[2] == 0)) {
            return true;
        }
    }
    return false;
}

/* systemd decides the owner, mode and ACL of its credentials, so they are not checked. */
bool yk_file_is_credential(const char *path)
{
    const char *directory = getenv("CREDENTIALS_DIRECTORY");
    size_t size = directory == NULL ? 0 : strlen(directory);

    while (size > 0 && directory[size - 1] == '/') {
        size--;
    }
    if (size < 2 || directory[0] != '/') {
        return false;
    }
    return strncmp(path, directory, size) == 0 && path[size] == '/' &&
           !has_parent_step(path + size);
}

static bool is_directory_owner(const char *path, uid_t owner)
{
    char directory[PATH_MAX];
    struct stat facts;

    return yk_file_directory(path, directory, sizeof directory) && stat(directory, &facts) == 0 &&
           facts.st_uid == owner;
}

bool yk_file_is_safe(const char *path, const struct stat *facts, mode_t forbidden,
                     char cause[YK_CAUSE_MAX])
{
    uid_t user = yk_owner_user();

    if (yk_file_is_credential(path)) {
        return true;
    }
    if ((facts->st_mode & forbidden) != 0) {
        snprintf(cause, YK_CAUSE_MAX,
                 "mode %04o is unsafe, group or others can %s it; run chmod %s on it",
                 (unsigned)(facts->st_mode & 07777), forbidden & 044 ? "use" : "change",
                 forbidden & 044 ? "600" : "go-w");
        return false;
    }
    if (user == 0 && facts->st_uid != 0 && !is_directory_owner(path, facts->st_uid)) {
        snprintf(cause, YK_CAUSE_MAX,
                 "is owned by user %u, but its directory is not; if nodes that run as yoke need "
                 "it, run \"chown -R yoke:yoke /etc/yoke\"; if no service needs it, give it to "
                 "root with chown -h",
                 (unsigned)facts->st_uid);
        return false;
    }
    if (user != 0 && facts->st_uid != 0 && facts->st_uid != user) {
        snprintf(cause, YK_CAUSE_MAX,
                 "is owned by user %u, not by root or the current user (%u); if a service of its "
                 "owner needs it, run this as that user; otherwise change its owner with chown -h",
                 (unsigned)facts->st_uid, (unsigned)user);
        return false;
    }
    return true;
}

int yk_file_nofollow(int directory_fd)
{
    struct stat facts;

    if (yk_owner_user() != 0) {
        return 0;
    }
    return fstat(directory_fd, &facts) == 0 && facts.st_uid == 0 && (facts.st_mode & 022) == 0
               ? 0
               : O_NOFOLLOW;
}

int yk_file_open_directory(const char *path, int flags)
{
    char directory[PATH_MAX];
    char *rest = directory;
    int at;

    if (!yk_file_directory(path, directory, sizeof directory)) {
        errno = ENAMETOOLONG;
        return -1;
    }
    at = open(directory[0] == '/' ? "/" : ".", O_PATH | O_DIRECTORY | O_CLOEXEC);
    while (at >= 0 && rest != NULL) {
        const char *name = strsep(&rest, "/");
        int next = openat(at, name[0] == 0 ? "." : name,
                          (rest == NULL ? flags : O_PATH) | yk_file_nofollow(at) | O_DIRECTORY |
                              O_CLOEXEC);

        close(at);
        at = next;
    }
    return at;
}

int yk_file_open_guarded(const char *path, int flags)
{
    int at = yk_file_open_directory(path, O_PATH), fd = -1;

    if (at >= 0) {
        fd = openat(at, yk_file_base(path), flags | yk_file_nofollow(at) | O_CLOEXEC);
        close_keeping_errno(at);
    }
    return fd;
}

int yk_file_remove_guarded(const char *path)
{
    int at = yk_file_open_directory(path, O_PATH), result = -1;

    if (at >= 0) {
        result = unlinkat(at, yk_file_base(path), 0);
        if (result != 0 && errno == EISDIR) {
            result = unlinkat(at, yk_file_base(path), AT_REMOVEDIR);
        }
        close_keeping_errno(at);
    }
    return result;
}

static void *open_listing(const char *path)
{
    int fd = yk_file_open_guarded(path, O_RDONLY | O_DIRECTORY);
    DIR *listing = fd >= 0 ? fdopendir(fd) : NULL;

    if (fd >= 0 && listing == NULL) {
        close_keeping_errno(fd);
    }
    return listing;
}

static struct dirent *read_listing(void *listing)
{
    return readdir(listing);
}

static void close_listing(void *listing)
{
    closedir(listing);
}

void yk_file_glob_guarded(const char *pattern, glob_t *found)
{
    *found = (glob_t){.gl_opendir = open_listing,
                      .gl_readdir = read_listing,
                      .gl_closedir = close_listing,
                      .gl_lstat = lstat,
                      .gl_stat = stat};
    (void)glob(pattern, GLOB_BRACE | GLOB_ALTDIRFUNC, NULL, found);
}

bool yk_file_read_guarded(const char *path, uint8_t *out, size_t capacity, size_t *size,
                          struct stat *facts, char cause[YK_CAUSE_MAX])
{
    int at = yk_file_open_directory(path, O_PATH);

    if (at < 0) {
        snprintf(cause, YK_CAUSE_MAX, "its directory cannot be opened: %s", strerror(errno));
        return false;
    }

    bool ok = read_at(at, yk_file_base(path), yk_file_nofollow(at) == 0, out, capacity, size, facts,
                      cause);

    close_keeping_errno(at);
    return ok;
}

enum yk_exit yk_file_exit(int error, enum yk_exit final)
{
    switch (error) {
    case ENOENT:
    case ENOTDIR:
    case EISDIR:
    case ELOOP:
    case ENAMETOOLONG:
    case EINVAL:
    case EEXIST:
    case EACCES:
    case EPERM:
        return final;
    default:
        return YK_EXIT_NOT_YET;
    }
}

const char *yk_file_remedy(int error, const char *otherwise)
{
    if (yk_file_exit(error, YK_EXIT_CONFIG) == YK_EXIT_NOT_YET) {
        return "this may be temporary: leave the file unchanged and try again (the service retries "
               "automatically)";
    }
    if (error != EACCES) {
        return otherwise;
    }
    if (yk_owner_user() == geteuid()) {
        return "run this as its owner or as root (sudo); only if a service reports this, correct "
               "the ownership of the file and its directory";
    }

    /* A copy of a configuration in a user's home names the files of the running services. */
    int saved = errno;
    bool is_installed = is_directory_owner("/etc/yoke/", yk_owner_user());

    errno = saved;
    return is_installed
               ? "it is opened as the owner of /etc/yoke: assign it to that user with chown -h"
               : "it is opened as the owner of the configuration's directory: check a copy in "
                 "/root instead, or move a new node's configuration to /etc/yoke; use chown -h "
                 "only if no service needs the denied file";
}

int yk_file_give_to_owner(int fd, int directory_fd)
{
    struct stat directory;

    if (yk_owner_user() != 0) {
        return 0;
    }
    if (fstat(directory_fd, &directory) != 0) {
        return errno;
    }
    if (directory.st_uid == 0) {
        return 0;
    }
    return fchownat(fd, "", directory.st_uid, directory.st_gid, AT_EMPTY_PATH) == 0 ? 0 : errno;
}

int yk_file_write_all(int fd, const void *data, size_t size)
{
    const uint8_t *rest = data;

    while (size > 0) {
        ssize_t written = write(fd, rest, size);

        if (written < 0 && errno == EINTR) {
            continue;
        }
        if (written <= 0) {
            return written == 0 ? EIO : errno;
        }
        rest += written;
        size -= (size_t)written;
    }
    return 0;
}

static bool is_executable(const char *path)
{
    struct stat facts;

    return stat(path, &facts) == 0 && S_ISREG(facts.st_mode) && access(path, X_OK) == 0;
}

bool yk_file_is_there(const char *path)
{
    struct stat facts;

    return lstat(path, &facts) == 0;
}

bool yk_file_is_program(const char *name)
{
    const char *at = getenv("PATH");
    char path[PATH_MAX];

    if (strchr(name, '/') != NULL) {
        return is_executable(name);
    }
    for (at = at != NULL ? at : "/bin:/usr/bin"; at != NULL; at = strchr(at, ':')) {
        at += at[0] == ':';
        if (snprintf(path, sizeof path, "%.*s/%s", (int)strcspn(at, ":"), at, name) <
                (int)sizeof path &&
            is_executable(path)) {
            return true;
        }
    }
    return false;
}
