/* sysfs.h - accesses attributes, links and folders of sysfs. Each function takes its path as a
 * printf format, and treats a path that is too long as missing. */
#pragma once

#include <dirent.h>
#include <limits.h>
#include <stdbool.h>
#include <stddef.h>

/* Reads the first line of an attribute, without its newline. False and "" when there is none. */
__attribute__((format(printf, 3, 4))) bool yk_sysfs_line(char *out, size_t capacity,
                                                         const char *format, ...);
/* Writes an attribute in one call. Returns 0 or an errno. */
__attribute__((format(printf, 2, 3))) int yk_sysfs_write(const char *text, const char *format, ...);
/* Resolves all links of a path. False and "" when it does not exist. */
__attribute__((format(printf, 2, 3))) bool yk_sysfs_resolve(char out[PATH_MAX], const char *format,
                                                            ...);
/* Opens a folder for yk_sysfs_next; NULL when it does not exist. */
__attribute__((format(printf, 1, 2))) DIR *yk_sysfs_list(const char *format, ...);
/* Returns the next name that does not begin with a dot. At the end, closes the folder, sets it to
 * NULL and returns NULL. */
const char *yk_sysfs_next(DIR **folder);
/* True when the resolved `path` is inside the resolved `folder`. */
bool yk_sysfs_is_below(const char *path, const char *folder);
