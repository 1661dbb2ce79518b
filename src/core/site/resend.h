/* resend.h - how often the author of an intent repeats it until the consumer answers. */
#pragma once

#include "core/wire/types.h"

#define YK_RESEND_MIN (10 * YK_MS) /* the delay after the first copy */
#define YK_RESEND_MAX (250 * YK_MS)

/* Returns the delay that follows `delay`. */
static inline yk_time yk_resend_next(yk_time delay)
{
    return 2 * delay < YK_RESEND_MAX ? 2 * delay : YK_RESEND_MAX;
}
