/* memory.h - allocation for the setup commands, which abort when they run out of memory. An
 * aborted command can be run again. */
#pragma once

#include <stdlib.h>
#include <string.h>

__attribute__((returns_nonnull)) static inline void *yk_checked(void *memory)
{
    if (memory == NULL) {
        abort();
    }
    return memory;
}

/* Returns a zeroed array, also for a count of 0. */
static inline void *yk_array_new(size_t count, size_t size)
{
    return yk_checked(calloc(count + 1, size));
}

/* Returns `array`, which has `count` items and may be NULL, with one more item that is zeroed. */
static inline void *yk_array_grow(void *array, size_t count, size_t size)
{
    if ((count & (count - 1)) == 0) { /* full: its capacity is a power of two */
        array = yk_checked(reallocarray(array, count == 0 ? 1 : 2 * count, size));
    }
    memset((char *)array + count * size, 0, size);
    return array;
}
