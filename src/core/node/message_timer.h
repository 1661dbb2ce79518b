/* message_timer.h - decides when the node's own message ends, although its clock may be wrong
 * (docs/spec/extensions.md#messages). */
#pragma once

#include "core/site/site.h"

/* After the clock was read at the start, or was set, the peers get this long to announce theirs. */
#define YK_MESSAGE_LISTEN (3 * YK_SECOND)
/* An event whose timestamp is this close to the message's stamp has the author's clock. */
#define YK_MESSAGE_FRESH_MS 30000

struct yk_message_timer {
    uint64_t stamp;       /* of the message that `until` belongs to */
    yk_time until;        /* YK_TIME_NEVER: not known yet, so the message is not shown */
    bool is_over;         /* `until` has passed */
    yk_time check_at;     /* the next comparison with the site's clocks */
    yk_time due;          /* when yk_message_timer_update is needed; YK_TIME_NEVER: it is not */
    uint64_t heard_stamp; /* of the last message that came straight from its author */
    yk_time heard_until;
};

/* Notes a `set` event with a new message, which its sender sent at `ts_ms`. */
void yk_message_timer_on_set(struct yk_message_timer *timer, const struct yk_settings *offered,
                             int64_t ts_ms, yk_time now);
/* Follows the saved message. True, once, when it has ended. */
bool yk_message_timer_update(struct yk_message_timer *timer, const struct yk_settings *saved,
                             const struct yk_site *site, yk_time now);
