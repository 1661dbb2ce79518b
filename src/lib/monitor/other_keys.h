/* other_keys.h - the senders of frames with another key. A log names each once, and within a rate
 * limit, because anybody can forge those frames. No I/O, no clock. */
#pragma once

#include "core/site/site.h"
#include "core/wire/allowance.h"

#define YK_OTHER_KEYS_MAX 256

/* All zeros is empty. */
struct yk_other_keys {
    struct yk_allowance allowance;
    size_t count;
    struct yk_other_key {
        struct yk_id id;
        yk_time heard_at;
    } ring[YK_OTHER_KEYS_MAX];
};

/* Call while the sender is refused. True when it is to be named now: it is new, or was not refused
 * for an hour. A sender that exceeds the rate limit is named at a later call. */
bool yk_other_keys_note(struct yk_other_keys *other_keys, const struct yk_id *id, yk_time now);
