/* fence.h - prevents a process from reading keys, state files and configurations, although
 * it runs as the user who owns them. For processes that handle data from strangers
 * (Landlock, docs/adr/0028). */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Forbids `directory`, and no other, for the processes that are fenced after this call. */
void yk_fence_close(const char *directory);
/* Also forbids the directories of `files`, up to 16 in all. NULL and "" are ignored. */
void yk_fence_add(const char *const files[], size_t count);

/* 0 if this kernel supports fences, otherwise the errno that says why not. */
int yk_fence_absent(void);
/* Landlock's right to truncate a file, or 0 if this kernel cannot restrict that. */
uint64_t yk_fence_truncate_right(void);
/* What the operator can do when Landlock fails with this errno. */
const char *yk_fence_remedy(int error);

/* To be called between fork and exec. Prepares the fence for a process that starts `argv`. It may
 * use `folder`, unless that is NULL, even inside a forbidden directory. Gives a descriptor, or -1
 * and errno. */
int yk_fence_make(const char *const argv[], const char *folder);
/* Applies the fence to this process and to all that it starts. It cannot be removed. False
 * and errno when it fails. */
bool yk_fence_enter(int fence);
