/* types.h - basic types of the core, and the limits and times of the protocol. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define YK_MUST_USE __attribute__((warn_unused_result))

/* Monotonic time in nanoseconds. The core reads no clock: the caller gives the
 * time with every input. */
typedef uint64_t yk_time;
#define YK_TIME_NEVER UINT64_MAX
#define YK_MS UINT64_C(1000000)
#define YK_SECOND UINT64_C(1000000000)
#define YK_HOUR (3600 * YK_SECOND)
/* Converts milliseconds from another program. Values that are too large
 * become the largest yk_time. */
static inline yk_time yk_time_of_ms(uint64_t ms)
{
    return ms < UINT64_MAX / YK_MS ? ms * YK_MS : UINT64_MAX;
}

/* Bounds and times of the protocol (docs/protocol.md#constants). */
#define YK_FRAME_MAX 1200 /* bytes of one encoded frame */
#define YK_DEPTH_MAX 32   /* nested containers, counting the frame */
#define YK_ID_MAX 64      /* bytes of a node id */
#define YK_NAME_MAX 64    /* code points of a node's name */
#define YK_NAME_BYTES_MAX (4 * YK_NAME_MAX)
#define YK_INT_MAX INT64_MAX    /* largest seq and largest version counter */
#define YK_TRACKED_DEFAULT 4096 /* entries per table */
#define YK_TRACKED_MIN 16
#define YK_TRACKED_MAX 65536
#define YK_SEQ_BLOCK 4096     /* sequence numbers reserved at a time */
#define YK_SEQ_FUTURE YK_HOUR /* sequence numbers further ahead of our clock are refused */
#define YK_ANN_INTERVAL (2 * YK_SECOND) /* plus or minus a random quarter */
/* A starting node waits for a random part of this before it announces, so that a site whose power
 * returns does not send everything at once (ADR 22). For every YK_START_SPREAD_PEERS peers that
 * announced before, the spread grows by this again. */
#define YK_START_SPREAD (50 * YK_MS)
#define YK_START_SPREAD_PEERS 64
#define YK_PEER_TIMEOUT (6500 * YK_MS)
/* Every live node announces within 1.25 intervals; this adds some time for delivery. A program that
 * has received for this long knows all nodes, except those whose frames were lost. */
#define YK_LISTEN_TIME (2600 * YK_MS)
#define YK_PEER_FORGET (24 * YK_HOUR)
#define YK_INTENT_CACHE_TTL (24 * YK_HOUR)
#define YK_POWER_ON_WAIT (12 * YK_HOUR) /* how long "on" waits for its display or receiver */
#define YK_POWER_OFF_WAIT YK_HOUR       /* how long "off" waits for a receiver */
#define YK_RETRY_MIN YK_SECOND
#define YK_RETRY_MAX (30 * YK_SECOND)
#define YK_REISSUE_MIN (200 * YK_MS)
#define YK_REISSUE_MAX (1200 * YK_MS)
/* with more nodes than this, most wait longer before they re-issue (ADR 22) */
#define YK_REISSUE_CROWD 16
#define YK_DRIVER_POLL YK_SECOND
/* after a switch to another producer, until the old route is released without a new one */
#define YK_REPLACE_WAIT (5 * YK_SECOND)

/* Borrowed bytes. The function that gives them says how long they are valid. If the size is
 * 0, `data` may be NULL. */
struct yk_slice {
    const uint8_t *data;
    size_t size;
};

/* The bytes of a terminated string, without the terminator. NULL counts as "". */
struct yk_slice yk_slice_of(const char *text);
static inline bool yk_slice_equal(struct yk_slice a, struct yk_slice b)
{
    return a.size == b.size && (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

/* Writes two lower-case hex digits for each byte, without a terminator. */
void yk_hex_digits(char *out, const uint8_t *bytes, size_t size);
/* The same with a terminator. Returns `out`. */
const char *yk_hex(char *out, const uint8_t *bytes, size_t size);

/* A node id with a terminator; size 0 is "none". The bytes after the end are always zero, so that
 * equal ids have equal bytes. */
struct yk_id {
    uint8_t size;
    char text[YK_ID_MAX + 1];
};

/* Reads a node id (docs/protocol.md#envelope). If `text` is not valid, gives false
 * and sets `id` to "none". */
bool yk_id_parse(struct yk_id *id, struct yk_slice text);
bool yk_id_equal(const struct yk_id *a, const struct yk_id *b);
/* Compares by bytes: negative, 0 or positive. "none" comes before every id. */
int yk_id_compare(const struct yk_id *a, const struct yk_id *b);

/* Lamport version of a pairing (docs/protocol.md#versions). The zero version
 * has n = 0 and no author. */
struct yk_version {
    uint64_t n; /* 0 ... YK_INT_MAX */
    struct yk_id author;
};

/* Compares the counters, then the authors by bytes: negative, 0 or positive. Different
 * versions are never equal. */
int yk_version_compare(const struct yk_version *a, const struct yk_version *b);

/* What a consumer has to show. */
struct yk_pairing {
    struct yk_id producer;     /* "none": unpaired */
    struct yk_version version; /* zero: never paired; the producer is then "none" too */
};

/* What is saved on disk (docs/protocol.md#state-file). */
struct yk_durable {
    uint64_t seq; /* the reserved bound: no number at or above it was ever used */
    struct yk_pairing pairing;
};

/* The address that a datagram came from. */
struct yk_address {
    uint8_t ip[4];
    uint16_t port; /* in host byte order */
    /* 0: the receiver's own network. Otherwise `ip` is a relay's, and this number identifies the
     * sender's network to this receiver. Only core/site/relays.h decides it. */
    uint16_t network;
    bool has_relay_port, has_relay_mark; /* see relay_port.h */
};
