/* cache_folder.h - the folder in which a file source keeps its prepared videos (ADR 87). */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#define YK_CACHE_DIRECTORY "/var/cache/yoke" /* the unit's CacheDirectory= */
#define YK_CACHE_SUFFIX ".cache"             /* follows a node's ID there, or else its state file */

/* Creates the folder unless it exists. All users may list it, so that a box can count its size.
 * Returns 0 or an errno. */
int yk_cache_folder_create(const char *path);
/* Removes the folder and its files, as far as possible. Safe for root. */
void yk_cache_folder_remove(const char *path);
/* The disk space of the files in an open folder. 0 on an error. */
int64_t yk_cache_folder_bytes(int folder);
/* Promises that this process, until it exits, deletes the files when the disk fills up. */
void yk_cache_folder_claim(int folder);
/* The space of the claimed folders in YK_CACHE_DIRECTORY, if that is on the same disk as `path`. */
int64_t yk_cache_bytes_beside(const char *path);
