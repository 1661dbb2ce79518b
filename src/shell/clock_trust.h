/* clock_trust.h - decides when the sequence numbers may follow a clock that was set after the start
 * (docs/protocol.md#sequence-numbers). They never go back, so following a wrong clock would
 * silence the node until that time has come. No I/O, no clock. */
#pragma once

#include "core/site/site.h"

#define YK_CLOCK_BOOT_TIME (600 * YK_SECOND) /* a step this early is taken for part of the boot */

enum yk_clock_phase {
    YK_CLOCK_UNPROVEN,
    YK_CLOCK_STEPPED, /* the new time has to be confirmed */
    YK_CLOCK_PROVEN   /* it agreed with other hosts after the boot time; later steps are ignored */
};

struct yk_clock_trust {
    enum yk_clock_phase phase;
    yk_time started;
    yk_time stepped_at; /* 0: never */
};

void yk_clock_trust_stepped(struct yk_clock_trust *trust, yk_time now);
/* True, once per step, when the new time is confirmed. `host` is our own IPv4 address. */
bool yk_clock_trust_review(struct yk_clock_trust *trust, const struct yk_site *site,
                           const uint8_t host[4], yk_time now);
/* The time until the next review; YK_TIME_NEVER: none is needed. */
yk_time yk_clock_trust_pause(const struct yk_clock_trust *trust);
