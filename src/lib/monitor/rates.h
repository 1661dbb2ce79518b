/* rates.h - datagrams a second, of all and of each sender. No I/O and no clock. */
#pragma once

#include "core/site/observer.h"

/* Rates are averages of the last complete windows. */
#define YK_RATE_WINDOW (2 * YK_SECOND)
#define YK_RATE_WINDOWS 3

struct yk_rate {
    uint32_t windows[YK_RATE_WINDOWS + 1];
};

struct yk_rates {
    struct yk_table senders; /* a rate for each origin */
    struct yk_rate received, dropped;
    size_t window;      /* index of the window that is being counted */
    size_t whole;       /* complete windows, YK_RATE_WINDOWS at most */
    yk_time window_end; /* 0: counting has not begun */
};

/* The number of bytes that yk_rates_init needs. */
size_t yk_rates_memory(uint32_t tracked);
/* `memory` has yk_rates_memory bytes, is zeroed and aligned for max_align_t, and must stay valid
 * as long as `rates`. */
void yk_rates_init(struct yk_rates *rates, void *memory, uint32_t tracked, uint64_t hash_seed);
/* Counts a datagram. */
void yk_rates_receive(struct yk_rates *rates, const struct yk_received_frame *received);
/* Handles the passing of time: completes windows. */
void yk_rates_pass(struct yk_rates *rates, yk_time now);
/* Returns the rate in tenths of a frame per second. */
unsigned yk_rates_tenths(const struct yk_rates *rates, const struct yk_rate *count);
/* The same of the accepted frames of one sender. */
unsigned yk_rates_of(const struct yk_rates *rates, const struct yk_id *id);
