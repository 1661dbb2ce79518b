/* guard.h - protects keys in memory from core dumps, from swap, and from debuggers of the same
 * user. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

/* Disables core dumps of this process, and lets only root read its memory. Programs that it
 * starts are not affected. */
void yk_guard_process(void);
/* Locks the pages of these bytes in memory until they are unmapped or the process ends. False,
 * with errno, when the limit of locked memory is too small. */
bool yk_guard_memory(const void *bytes, size_t size);
/* Allocates zeroed memory that is never freed. In forked children it reads as zeros: a command's
 * keeper process may live for days and needs no key. Returns NULL, with errno, on failure. */
void *yk_guard_allocate(size_t size);
