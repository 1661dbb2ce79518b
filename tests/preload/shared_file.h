/* shared_file.h - memory that a preloaded library shares with its test. */
#pragma once

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

/* Maps the start of the file that this environment variable names, or aborts. */
static inline void *map_shared_file(const char *variable, size_t size)
{
    const char *path = getenv(variable);
    int fd = path != NULL ? open(path, O_RDWR | O_CLOEXEC) : -1;
    void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

    if (memory == MAP_FAILED) {
        abort();
    }
    close(fd);
    return memory;
}
