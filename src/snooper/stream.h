/* stream.h - a producer's multicast stream: its group, and how much of it arrives. Its content
 * is never read. No I/O, no clock, no heap. */
#pragma once

#include "core/wire/stream_address.h"

/* A longer silence is a gap: it is visible on a decoder that buffers less. */
#define YK_STREAM_GAP (500 * YK_MS)

enum yk_stream_media {
    YK_STREAM_NO_GROUP = 1, /* the media is null or not a multicast stream */
    YK_STREAM_UNFIT,        /* the group must not be joined, or the port is missing */
    YK_STREAM_GROUP
};

/* Reads the group and port from announced media: canonical JSON that may be hostile; size 0:
 * null. Known are {"group", "port"} of igmp and {"channel", "group"} of jap. Addresses that are
 * not multicast, 224.0.0.0/24 and the `control` group must not be joined. */
enum yk_stream_media yk_stream_target_read(struct yk_stream_address *target, struct yk_slice media,
                                           const uint8_t control[4]);

/* Counts of one stream. Zeroed: nothing has arrived yet. */
struct yk_meter {
    uint64_t packets, bytes; /* since measuring began */
    yk_time last;            /* time of the last packet; 0: none */
    bool silent;             /* a gap has begun and not ended */
    uint64_t gaps;           /* gaps so far, with the present one */
    yk_time longest;         /* the longest gap that has ended */
    yk_time window_since;    /* start of the period for the rates */
    uint64_t window_packets, window_bytes;
};

enum yk_meter_change {
    YK_METER_SAME,
    YK_METER_STARTED, /* the first packet */
    YK_METER_RESUMED, /* the first packet after a gap */
    YK_METER_SILENT   /* a gap begins */
};

struct yk_meter_rates {
    uint64_t packets, bits; /* per second */
};

/* Counts packets that arrived together. With YK_METER_RESUMED, `gap` is the length of the gap
 * that has ended. */
enum yk_meter_change yk_meter_count(struct yk_meter *meter, uint64_t packets, uint64_t bytes,
                                    yk_time now, yk_time *gap);
/* Handles the passing of time: a gap may begin. */
enum yk_meter_change yk_meter_pass(struct yk_meter *meter, yk_time now);
/* Returns when to call yk_meter_pass. */
yk_time yk_meter_deadline(const struct yk_meter *meter);
/* Returns the rates since the last call (or window_since) and begins a new period. */
struct yk_meter_rates yk_meter_next_rates(struct yk_meter *meter, yk_time now);
/* Returns the longest gap, including the present one; 0: there was none. */
yk_time yk_meter_longest(const struct yk_meter *meter, yk_time now);
