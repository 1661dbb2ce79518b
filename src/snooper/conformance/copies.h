/* copies.h - recognizes a capture that was merged from hosts whose clocks differ. It contains each
 * frame twice, like the traffic of a node that repeats its frames. But the copies of all nodes
 * have the same delay: the difference between the clocks. */
#pragma once

#include "core/site/observer.h"

#define YK_COPY_DELAYS_MAX 16

/* Zeroed before use. */
struct yk_copies {
    struct yk_copy_delay {
        int64_t ms;
        struct yk_id first; /* the first node that had a copy with this delay */
        bool is_shared;     /* another node had one too */
    } delays[YK_COPY_DELAYS_MAX];
    unsigned added;
};

/* Examines the frame that `observer` has just received. Returns its delay in milliseconds if it is
 * a late copy and another node has one with the same delay; otherwise 0. */
int64_t yk_copies_note(struct yk_copies *copies, const struct yk_observer *observer,
                       const struct yk_received_frame *received);
/* True when several nodes have copies with this delay. */
bool yk_copies_explain(const struct yk_copies *copies, int64_t delay_ms);
