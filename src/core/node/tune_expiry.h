/* tune_expiry.h - decides until when a new `tv_channel` may still be tuned, so that a late message
 * does not undo what somebody has chosen with the remote control
 * (docs/spec/extensions.md#tv-channels). */
#pragma once

#include "core/site/site.h"

#define YK_TUNE_FRESH_MS 30000

/* For an entry that arrives now, in an event that was sent at `ts_ms`. */
yk_time yk_tune_expiry(uint64_t stamp, int64_t ts_ms, const struct yk_site *site, yk_time now);
