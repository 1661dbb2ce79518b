/* log_limit.h - limits the rate of log entries of one kind: a burst, then one entry per
 * YK_LOG_PACE, with a count of the entries left out. It reads no clock: callers give monotonic
 * times. */
#pragma once

#include "core/wire/types.h"

#define YK_LOG_BURST 10             /* entries of one kind at once */
#define YK_LOG_PACE (6 * YK_SECOND) /* after a burst, time between two entries: ten a minute */
/* Kinds remembered; a new one replaces the one quiet for longest. */
#define YK_LOG_KINDS_MAX 96
#define YK_LOG_NAME_MAX 48 /* bytes of a kind's name; longer names are cut */

struct yk_log_kind {
    uint64_t key;    /* 0: free */
    yk_time full_at; /* time at which a whole burst is allowed again */
    yk_time left_out_at;
    unsigned left_out;
    int level; /* level of the last entry left out */
    char name[YK_LOG_NAME_MAX];
};

struct yk_log_limit {
    struct yk_log_kind kinds[YK_LOG_KINDS_MAX];
};

/* Returns true when an entry of the kind `key` (not 0) may be printed now; `left_out` is then
 * the number of entries left out before it. On false, `name` is kept for the later report. */
bool yk_log_limit_allow(struct yk_log_limit *limit, uint64_t key, const char *name, int level,
                        yk_time now, unsigned *left_out);
/* Returns a kind that had entries left out and has been quiet for YK_LOG_PACE, or NULL. The
 * caller reports its `left_out` and sets it to 0; the report counts towards the kind's next
 * burst. */
struct yk_log_kind *yk_log_limit_quiet(struct yk_log_limit *limit, yk_time now);
