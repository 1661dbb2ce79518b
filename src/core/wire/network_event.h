/* network_event.h - the event in which a relay names its network and those that it hears
 * (docs/spec/extensions.md#network). */
#pragma once

#include "core/wire/frame.h"

#define YK_RELAY_FILTER_MAX 64
/* Leaves room for the longest envelope. */
#define YK_NETWORK_DETAIL_MAX 900

/* The member "hear": the networks from which a relay receives. */
struct yk_relay_filter {
    struct yk_id names[YK_RELAY_FILTER_MAX];
    size_t count; /* 0: all */
};

bool yk_relay_filter_includes(const struct yk_relay_filter *filter, const struct yk_id *network);

bool yk_network_event_fits(const struct yk_id *name, const struct yk_relay_filter *filter);
/* Writes the event's detail, and returns its size. A filter that does not fit is left out. */
size_t yk_network_event_write(const struct yk_id *name, const struct yk_relay_filter *filter,
                              uint8_t out[YK_NETWORK_DETAIL_MAX]);
/* False when the detail has another form. */
YK_MUST_USE bool yk_network_event_read(struct yk_slice detail, struct yk_id *name,
                                       struct yk_relay_filter *filter);
