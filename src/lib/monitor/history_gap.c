#include "monitor/history_gap.h"

#include <assert.h>

yk_time yk_gap_clock(const struct yk_gap *gap, yk_time now)
{
    return gap->state == YK_GAP_CLOSED ? now - gap->total : gap->began_at;
}

void yk_gap_open(struct yk_gap *gap, enum yk_gap_cause cause, yk_time now)
{
    if (gap->state == YK_GAP_CLOSED) {
        gap->began_at = yk_gap_clock(gap, now);
        gap->state = YK_GAP_WAITING;
        gap->deaf_at = 0;
    }
    gap->cause = cause;
    gap->timeout_left = YK_GAP_TIMEOUT;
    gap->due = cause == YK_GAP_CAPTURE ? YK_TIME_NEVER : now + YK_GAP_TIMEOUT;
}

void yk_gap_network(struct yk_gap *gap, bool has_network, yk_time now)
{
    if (gap->state == YK_GAP_WAITING && !has_network) {
        gap->state = YK_GAP_CUT_OFF;
        gap->timeout_left = gap->due > now ? gap->due - now : 0;
    } else if (gap->state == YK_GAP_CUT_OFF && has_network) {
        gap->state = YK_GAP_WAITING;
        gap->due = now + gap->timeout_left;
    }
}

yk_time yk_gap_deadline(const struct yk_gap *gap)
{
    return gap->state == YK_GAP_WAITING ? gap->due : YK_TIME_NEVER;
}

void yk_gap_close(struct yk_gap *gap, yk_time now)
{
    /* A wait in vain counts as listening. In any case, the clock is past `began_at` afterwards. */
    yk_time listened = now >= gap->due ? YK_PEER_TIMEOUT : 1;

    assert(gap->state == YK_GAP_WAITING);
    gap->state = YK_GAP_CLOSED;
    gap->ended_at = now;
    gap->total = now - (gap->began_at + listened); /* may wrap, which the clock undoes */
}
