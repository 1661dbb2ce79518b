/* file.h - reads small regular files, checks their owner and mode, and helps to open and
 * write files safely as root. */
#pragma once

#include <glob.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "base/refusal.h"

#define YK_CAUSE_MAX 192 /* bytes of a cause like "is a directory, not a regular file" */

/* Reads a regular file into `out`; a file of more than `capacity` bytes is refused. Never blocks on
 * other kinds of files. `links`: the last part of the path may be a symbolic link. `facts` gets the
 * result of fstat. On failure gives false and a `cause`; errno is ENOENT if the file does not
 * exist, EACCES if it may not be read, EINVAL if it is not a usable file. */
bool yk_file_read(const char *path, bool links, uint8_t *out, size_t capacity, size_t *size,
                  struct stat *facts, char cause[YK_CAUSE_MAX]);

/* True when the mode has none of the `forbidden` bits and the owner is trusted: root, the user who
 * runs this program, or the user for whom root acts; if root runs, also the owner of the file's
 * directory. Files inside $CREDENTIALS_DIRECTORY are always safe. Otherwise `cause` has the cause
 * and the command that repairs it. */
bool yk_file_is_safe(const char *path, const struct stat *facts, mode_t forbidden,
                     char cause[YK_CAUSE_MAX]);

/* True when the path is inside $CREDENTIALS_DIRECTORY. */
bool yk_file_is_credential(const char *path);
/* The exit status for an errno of a file operation. Gives `final` if a person has to change the
 * file or its rights. Gives YK_EXIT_NOT_YET if the problem may pass: a disk that is full or
 * read-only, or too few descriptors. */
enum yk_exit yk_file_exit(int error, enum yk_exit final);
/* The next step to suggest for an errno. Gives `otherwise` if the error is neither a denied access
 * nor one that may pass. Preserves errno. */
const char *yk_file_remedy(int error, const char *otherwise);

/* Writes the directory part of `path`, or "." if it has none. False when `out` is too small. */
bool yk_file_directory(const char *path, char *out, size_t capacity);
/* True when something has this path, even a link to nothing. */
bool yk_file_is_there(const char *path);
/* True when `name` can be started: a path, or a name that is searched in PATH as execvp does. */
bool yk_file_is_program(const char *name);
/* The part of the path after the last slash. */
const char *yk_file_base(const char *path);

/* O_NOFOLLOW if root runs and another user may create links in the open directory; otherwise 0. It
 * prevents that user from redirecting what root reads or writes. */
int yk_file_nofollow(int directory_fd);
/* Opens the directory part of `path` with `flags`. Follows links only where yk_file_nofollow allows
 * it; otherwise the error is ENOTDIR. Gives a descriptor, or -1 and errno. */
int yk_file_open_directory(const char *path, int flags);

/* For root in other users' directories: open(2), remove(3), yk_file_read, and glob(3) with braces.
 * In each part of the path, they follow a link only where yk_file_nofollow allows it. */
int yk_file_open_guarded(const char *path, int flags);
int yk_file_remove_guarded(const char *path);
void yk_file_glob_guarded(const char *pattern, glob_t *found);
bool yk_file_read_guarded(const char *path, uint8_t *out, size_t capacity, size_t *size,
                          struct stat *facts, char cause[YK_CAUSE_MAX]);

/* If root runs, gives a file that we created to the owner of the directory. Both descriptors may be
 * opened with O_PATH. Gives 0 or an errno. */
int yk_file_give_to_owner(int fd, int directory_fd);
/* Writes all bytes. Gives 0 or an errno. */
int yk_file_write_all(int fd, const void *data, size_t size);
