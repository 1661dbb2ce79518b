#include "base/sysfs.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

__attribute__((format(printf, 2, 0))) static void make_path(char path[PATH_MAX], const char *format,
                                                            va_list arguments)
{
    if (vsnprintf(path, PATH_MAX, format, arguments) >= PATH_MAX) {
        path[0] = 0;
    }
}

bool yk_sysfs_line(char *out, size_t capacity, const char *format, ...)
{
    char path[PATH_MAX];
    va_list arguments;
    ssize_t got = -1;
    int fd;

    va_start(arguments, format);
    make_path(path, format, arguments);
    va_end(arguments);
    fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    if (fd >= 0) {
        got = read(fd, out, capacity - 1);
        close(fd);
    }
    out[got > 0 ? got : 0] = 0;
    out[strcspn(out, "\n")] = 0;
    return out[0] != 0;
}

int yk_sysfs_write(const char *text, const char *format, ...)
{
    char path[PATH_MAX];
    va_list arguments;
    ssize_t done;
    int fd, error;

    va_start(arguments, format);
    make_path(path, format, arguments);
    va_end(arguments);
    fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC);
    if (fd < 0) {
        return errno;
    }
    done = write(fd, text, strlen(text));
    error = done < 0 ? errno : 0;
    close(fd);
    return error == 0 && (size_t)done != strlen(text) ? EIO : error;
}

bool yk_sysfs_resolve(char out[PATH_MAX], const char *format, ...)
{
    char path[PATH_MAX];
    va_list arguments;

    va_start(arguments, format);
    make_path(path, format, arguments);
    va_end(arguments);
    if (realpath(path, out) == NULL) {
        out[0] = 0;
    }
    return out[0] != 0;
}

DIR *yk_sysfs_list(const char *format, ...)
{
    char path[PATH_MAX];
    va_list arguments;

    va_start(arguments, format);
    make_path(path, format, arguments);
    va_end(arguments);
    return opendir(path);
}

const char *yk_sysfs_next(DIR **folder)
{
    while (*folder != NULL) {
        const struct dirent *entry = readdir(*folder);

        if (entry == NULL) {
            closedir(*folder);
            *folder = NULL;
        } else if (entry->d_name[0] != '.') {
            return entry->d_name;
        }
    }
    return NULL;
}

bool yk_sysfs_is_below(const char *path, const char *folder)
{
    size_t size = strlen(folder);

    return size > 0 && strncmp(path, folder, size) == 0 && path[size] == '/';
}
