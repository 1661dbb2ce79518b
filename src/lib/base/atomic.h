/* atomic.h - creates or replaces a file on disk completely or not at all. The functions block: call
 * them at startup or in a thread. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

enum yk_atomic_mode {
    /* fails with EEXIST if the name exists, and if the file cannot be given
     * to the directory's owner */
    YK_ATOMIC_CREATE,
    YK_ATOMIC_CREATE_PUBLIC, /* the same, and everybody may read the file: mode 0644 */
    YK_ATOMIC_REPLACE,       /* replaces a regular file, if there is one */
    YK_ATOMIC_EDIT           /* replaces a regular file, and keeps its owner, group and mode */
};

/* Writes a temporary file in the same directory, syncs it, renames it to `path` and syncs the
 * directory. The file has mode 0600; if root writes it, it belongs to the directory's owner. Gives
 * 0, or an errno, and sets `step` to the step that failed. After an error there is no temporary
 * file, and unless the last step failed, the old file is unchanged. */
int yk_atomic_write(const char *path, const void *data, size_t size, enum yk_atomic_mode mode,
                    const char **step);

/* Removes temporary files that killed processes left when they wrote `path`, a limited number per
 * call. Nobody may write `path` meanwhile. */
void yk_atomic_sweep(const char *path);
