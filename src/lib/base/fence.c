/* Landlock can only allow directories, each with everything below it; it cannot forbid one. To
 * allow everything except some directories, this file allows all entries of the directories above
 * them, except those that lead to them. */
#include "base/fence.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/landlock.h>
#include <stdalign.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#ifndef LANDLOCK_ACCESS_FS_REFER /* missing in the headers before Linux 5.19 */
#define LANDLOCK_ACCESS_FS_REFER (1ULL << 13)
#endif
#ifndef LANDLOCK_ACCESS_FS_TRUNCATE /* missing in the headers of Debian 12 */
#define LANDLOCK_ACCESS_FS_TRUNCATE (1ULL << 14)
#endif

#define CLOSED_MAX 16
#define ENTRIES_MAX 65536 /* most entries examined per directory; the others stay forbidden */
#define LISTING_MAX 4096  /* bytes of directory entries read at a time */

/* Listing directories is not restricted, as programs list "/" and "/etc". Neither is executing
 * programs, which includes reading them. */
#define FILE_RIGHTS \
    (LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_TRUNCATE)
#define ALL_RIGHTS                                                                                 \
    (FILE_RIGHTS | LANDLOCK_ACCESS_FS_REMOVE_DIR | LANDLOCK_ACCESS_FS_REMOVE_FILE |                \
     LANDLOCK_ACCESS_FS_MAKE_CHAR | LANDLOCK_ACCESS_FS_MAKE_DIR | LANDLOCK_ACCESS_FS_MAKE_REG |    \
     LANDLOCK_ACCESS_FS_MAKE_SOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO | LANDLOCK_ACCESS_FS_MAKE_BLOCK | \
     LANDLOCK_ACCESS_FS_MAKE_SYM | LANDLOCK_ACCESS_FS_REFER)

/* Resolved paths of the forbidden directories; "" is the root. */
static char closed[CLOSED_MAX][PATH_MAX];
static size_t closed_count;

/* ---- forbidden directories */

static void close_directory(const char *path)
{
    size_t size = strcmp(path, "/") == 0 ? 0 : strlen(path);

    for (size_t i = 0; i < closed_count; i++) {
        if (strlen(closed[i]) == size && memcmp(closed[i], path, size) == 0) {
            return;
        }
    }
    if (closed_count < CLOSED_MAX) {
        memcpy(closed[closed_count], path, size);
        closed[closed_count++][size] = 0;
    }
}

/* Cuts a path after its directory part, and gives it. */
static char *cut_name(char *path)
{
    char *slash = strrchr(path, '/');

    slash[slash == path] = 0;
    return path;
}

static void close_resolved(const char *path)
{
    char found[PATH_MAX];

    close_directory(realpath(path, found) != NULL ? found : path);
}

void yk_fence_close(const char *directory)
{
    closed_count = 0;
    close_resolved(directory);
}

void yk_fence_add(const char *const files[], size_t count)
{
    char path[PATH_MAX], found[PATH_MAX];

    for (size_t i = 0; i < count; i++) {
        if (files[i] == NULL || files[i][0] == 0) {
            continue;
        }
        /* If the file is a link, both its own directory and that of its target are forbidden. */
        snprintf(path, sizeof path, "%s%s", files[i][0] == '/' ? "" : "./", files[i]);
        if (realpath(path, found) != NULL) {
            close_directory(cut_name(found));
        }
        close_resolved(cut_name(path));
    }
}

/* ---- system calls, for which the C library has no functions */

static int version(void)
{
    return (int)syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
}

int yk_fence_absent(void)
{
    return version() < 0 ? errno : 0;
}

/* The access rights that this kernel can restrict. */
static uint64_t known_rights(void)
{
    int known = version();

    return ALL_RIGHTS & ~(known < 2 ? LANDLOCK_ACCESS_FS_REFER : 0) &
           ~(known < 3 ? LANDLOCK_ACCESS_FS_TRUNCATE : 0);
}

uint64_t yk_fence_truncate_right(void)
{
    return known_rights() & LANDLOCK_ACCESS_FS_TRUNCATE;
}

/* If this fails, the process may do less than intended, which is safe. */
static void allow(int fence, int fd, uint64_t rights)
{
    struct landlock_path_beneath_attr rule = {.allowed_access = rights, .parent_fd = fd};

    syscall(SYS_landlock_add_rule, fence, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
}

/* ---- in the child: only calls that are safe between fork and exec */

/* True when the path of `size` bytes is `directory` or a directory above it. */
static bool leads_to(const char *path, size_t size, const char *directory)
{
    return strncmp(path, directory, size) == 0 && (directory[size] == 0 || directory[size] == '/');
}

/* True when the path is, or leads to, one of the first `count` forbidden directories. */
static bool leads_to_closed(const char *path, size_t size, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (leads_to(path, size, closed[i])) {
            return true;
        }
    }
    return false;
}

static bool is_closed(const char *path, size_t size)
{
    char copy[PATH_MAX];

    memcpy(copy, path, size);
    copy[size] = 0;
    for (size_t i = 0; i < closed_count; i++) {
        if (leads_to(closed[i], strlen(closed[i]), copy)) {
            return true;
        }
    }
    return false;
}

static void allow_entry(int fence, int directory, const char *name, uint64_t rights)
{
    int fd = openat(directory, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    struct stat facts;

    if (fd < 0) {
        return;
    }
    if (fstat(fd, &facts) == 0 && !S_ISLNK(facts.st_mode)) { /* only the target of a link matters */
        allow(fence, fd, S_ISDIR(facts.st_mode) ? rights : rights & FILE_RIGHTS);
    }
    close(fd);
}

/* Allows every entry of the directory `way` (`size` bytes) that does not
 * lead to a forbidden one. */
static void allow_beside(int fence, const char *way, size_t size, uint64_t rights)
{
    char path[PATH_MAX + NAME_MAX + 2];
    alignas(struct dirent64) char listing[LISTING_MAX];
    unsigned entries = 0;
    ssize_t got;
    int fd;

    memcpy(path, way, size);
    path[size] = '/';
    path[size + 1] = 0;
    fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    while (fd >= 0 && entries < ENTRIES_MAX &&
           (got = getdents64(fd, listing, sizeof listing)) > 0) {
        for (ssize_t at = 0; at < got; entries++) {
            const struct dirent64 *entry = (const void *)(listing + at);
            size_t name = strlen(entry->d_name);

            at += entry->d_reclen;
            memcpy(path + size + 1, entry->d_name, name + 1);
            if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0 &&
                !leads_to_closed(path, size + 1 + name, closed_count)) {
                allow_entry(fence, fd, entry->d_name, rights);
            }
        }
    }
    if (fd >= 0) {
        close(fd);
    }
}

/* A script that is named as an argument may be in the same directory as the configuration. It is
 * allowed if all users may read it. */
static void allow_words(int fence, const char *const argv[])
{
    struct stat facts;

    for (; *argv != NULL; argv++) {
        int fd = (*argv)[0] == '/' ? open(*argv, O_PATH | O_NOFOLLOW | O_CLOEXEC) : -1;

        if (fd < 0) {
            continue;
        }
        if (fstat(fd, &facts) == 0 && S_ISREG(facts.st_mode) && (facts.st_mode & S_IROTH) != 0) {
            allow(fence, fd, LANDLOCK_ACCESS_FS_READ_FILE);
        }
        close(fd);
    }
}

int yk_fence_make(const char *const argv[], const char *folder)
{
    struct landlock_ruleset_attr attributes = {.handled_access_fs = known_rights()};
    int fence = (int)syscall(SYS_landlock_create_ruleset, &attributes, sizeof attributes, 0);

    if (fence < 0) {
        return -1;
    }
    if (closed_count == 0) {
        allow_entry(fence, AT_FDCWD, "/", attributes.handled_access_fs);
    }
    for (size_t i = 0; i < closed_count; i++) {
        for (const char *end = closed[i]; (end = strchr(end, '/')) != NULL; end++) {
            size_t size = (size_t)(end - closed[i]);

            if (!is_closed(closed[i], size) && !leads_to_closed(closed[i], size, i)) {
                allow_beside(fence, closed[i], size, attributes.handled_access_fs);
            }
        }
    }
    if (folder != NULL) {
        allow_entry(fence, AT_FDCWD, folder, attributes.handled_access_fs);
    }
    allow_words(fence, argv);
    return fence;
}

bool yk_fence_enter(int fence)
{
    /* Landlock requires the first call: it prevents set-user-ID programs from gaining rights that
     * they would not expect to be restricted. */
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           syscall(SYS_landlock_restrict_self, fence, 0) == 0;
}
