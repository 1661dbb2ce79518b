/* Prints each second how many KiB a program has allocated and not freed. Unlike its resident
 * memory, that does not depend on the gaps between the blocks. */
#define _GNU_SOURCE
#include <errno.h>
#include <malloc.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static void *report(void *unused)
{
    for (;; sleep(1)) {
        struct mallinfo2 heap = mallinfo2();

        dprintf(STDERR_FILENO, "heap-kib=%zu\n", (heap.uordblks + heap.hblkhd) / 1024);
    }
    return unused;
}

/* The programs that start control inherit this library, and nsenter cannot have a thread. */
__attribute__((constructor)) static void start(void)
{
    if (strncmp(program_invocation_short_name, "yoke", 4) == 0) {
        pthread_create(&(pthread_t){0}, NULL, report, NULL);
    }
}
