#include "base/cache_folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/file.h"

#define FOLDER_FLAGS (O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)

int yk_cache_folder_create(const char *path)
{
    int fd = mkdir(path, 0755) == 0 || errno == EEXIST ? open(path, FOLDER_FLAGS) : -1;

    if (fd < 0) {
        return errno;
    }
    (void)fchmod(fd, 0755); /* whatever the umask */
    close(fd);
    return 0;
}

/* Takes over `fd`, which may be -1. Returns the sum of the results. */
static int64_t each_file(int fd, int64_t (*visit)(int folder, const char *name))
{
    DIR *folder = fd < 0 ? NULL : fdopendir(fd);
    int64_t sum = 0;

    if (folder == NULL) {
        close(fd);
        return 0;
    }
    for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        sum += entry->d_name[0] == '.' ? 0 : visit(fd, entry->d_name);
    }
    closedir(folder);
    return sum;
}

static int64_t remove_file(int folder, const char *name)
{
    return unlinkat(folder, name, 0) == 0;
}

static int64_t file_bytes(int folder, const char *name)
{
    struct stat info;

    return fstatat(folder, name, &info, AT_SYMLINK_NOFOLLOW) == 0 ? (int64_t)info.st_blocks * 512
                                                                  : 0;
}

void yk_cache_folder_remove(const char *path)
{
    (void)each_file(yk_file_open_guarded(path, FOLDER_FLAGS), remove_file);
    (void)yk_file_remove_guarded(path);
}

int64_t yk_cache_folder_bytes(int folder)
{
    return each_file(openat(folder, ".", FOLDER_FLAGS), file_bytes);
}

void yk_cache_folder_claim(int folder)
{
    (void)flock(openat(folder, ".", FOLDER_FLAGS), LOCK_EX);
}

int64_t yk_cache_bytes_beside(const char *path)
{
    struct stat cache, other;
    glob_t found = {0};
    int64_t sum = 0;

    if (stat(YK_CACHE_DIRECTORY, &cache) == 0 && stat(path, &other) == 0 &&
        cache.st_dev == other.st_dev) {
        (void)glob(YK_CACHE_DIRECTORY "/*" YK_CACHE_SUFFIX, 0, NULL, &found);
    }
    for (size_t i = 0; i < found.gl_pathc; i++) {
        int fd = open(found.gl_pathv[i], FOLDER_FLAGS);

        if (flock(fd, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
            sum += yk_cache_folder_bytes(fd);
        }
        close(fd);
    }
    globfree(&found);
    return sum;
}
