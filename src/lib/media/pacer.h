/* pacer.h - spreads datagrams over time, so that a keyframe does not overflow the buffer of a
 * switch port. Times are in microseconds. Does no I/O and has no clock. */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* A burst and its pause average less than 100 Mbit/s. Streams above 28 Mbit/s get larger bursts. */
#define YK_BURST_SIZE 14336
#define YK_BURST_PAUSE_US 1200

/* Zero this at the start. */
struct yk_pacer {
    int64_t sent_at;
    size_t burst, burst_limit; /* bytes */
    int64_t counted_at;
    size_t counted;
};

/* The earliest time at which a datagram may be sent. */
int64_t yk_pacer_due(const struct yk_pacer *pacer, size_t size);
/* Call this after sending it: `before` and `after` enclose the call. */
void yk_pacer_sent(struct yk_pacer *pacer, size_t size, int64_t before, int64_t after);
