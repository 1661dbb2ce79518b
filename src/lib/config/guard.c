#include "config/guard.h"

#include <stddef.h>
#include <sys/mman.h>
#include <sys/prctl.h>

void yk_guard_process(void)
{
/* The leak detector needs ptrace, as a debugger of the same user does. */
#ifndef __SANITIZE_ADDRESS__
    prctl(PR_SET_DUMPABLE, 0, 0, 0, 0);
#endif
}

bool yk_guard_memory(const void *bytes, size_t size)
{
    return mlock(bytes, size) == 0;
}

void *yk_guard_allocate(size_t size)
{
    void *bytes = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

    if (bytes == MAP_FAILED) {
        return NULL;
    }
    madvise(bytes, size, MADV_WIPEONFORK); /* supported since Linux 4.14 */
    return bytes;
}
