/* Separate from fence.c, whose raw system calls the snooper must not link (tests/check-silent). */
#include <errno.h>

#include "base/fence.h"

const char *yk_fence_remedy(int error)
{
    switch (error) {
    case ENOSYS:
        return "use a kernel with Landlock built in (CONFIG_SECURITY_LANDLOCK)";
    case EOPNOTSUPP:
        return "add landlock to \"lsm=\" on the kernel command line";
    default:
        return "allow the landlock_* system calls in the service or container";
    }
}
