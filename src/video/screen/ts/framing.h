/* framing.h - finds transport stream packets in datagrams. Packets may be 188, 192 (M2TS), 204 or
 * 208 (Reed-Solomon) bytes apart, and may be split between datagrams. */
#pragma once

#include "media/inband.h"

#define YK_TS_PIDS 8192

/* Receives the output of a stage. The bytes are valid during the call. */
struct yk_ts_sink {
    void (*handle)(void *context, struct yk_slice bytes);
    void *context;
};

/* Where the packets of a datagram are. */
struct yk_ts_grid {
    size_t offset, stride; /* stride 0: no packets */
};

struct yk_framing {
    struct yk_ts_grid next;     /* expected in the next datagram */
    uint8_t packet[YK_TS_SIZE]; /* the start of a split packet */
    size_t held;                /* bytes in `packet` */
};

/* Returns the grid of a datagram that consists of whole packets, otherwise stride 0. */
struct yk_ts_grid yk_framing_aligned(struct yk_slice datagram);
/* The same for a datagram that may start or end within a packet. */
struct yk_ts_grid yk_framing_find(struct yk_slice datagram);
/* True when the datagram has its sync bytes where the previous one predicts them. */
bool yk_framing_continues(const struct yk_framing *framing, struct yk_slice datagram);
/* Passes each complete packet to the sink. Returns false when the datagram is not MPEG-TS. */
bool yk_framing_handle(struct yk_framing *framing, struct yk_slice datagram,
                       struct yk_ts_sink sink);

/* The payload of a packet; empty when it has none or its header is invalid. */
struct yk_slice yk_ts_payload(const uint8_t *packet);
/* The same without the PES header, if one starts in this packet. */
struct yk_slice yk_ts_content(const uint8_t *packet);
/* True when the adaptation field is long enough for biTStream's tsaf_has_*(). */
bool yk_ts_has_flags(const uint8_t *packet);
/* A fast, non-cryptographic hash for recognising duplicates. */
uint64_t yk_ts_hash(struct yk_slice bytes);
