/* clocks.h - compares this host's wall clock with the timestamps that the peers put in their
 * frames. The result is reported. Otherwise it serves only a node that starts with a doubtful clock
 * (docs/protocol.md#sequence-numbers), the end of a message, and the age of a TV channel. */
#pragma once

#include "core/site/peers.h"

#define YK_CLOCK_APART (60 * YK_SECOND) /* a larger difference is reported */
/* once reported, a difference ends when it is not above this */
#define YK_CLOCK_LEVEL (30 * YK_SECOND)
/* A difference must last this long before it is reported. The frames that a stopped program finds
 * when it continues are old, although no clock is wrong. */
#define YK_CLOCK_SETTLE_TIME YK_PEER_TIMEOUT
/* A frame that is older by its timestamp may be a recorded one, which anybody can send again. */
#define YK_CLOCK_DELAY_MS 1000
#define YK_CLOCK_PEERS 31 /* the most peers compared: those that announced last */

/* How far a timestamp is ahead of a wall clock, in milliseconds; negative when it is behind. */
int64_t yk_clock_ahead(int64_t ts_ms, int64_t wall_ns);

/* True when a frame with this timestamp must be a recording: it is older than clocks may differ. */
bool yk_clock_is_recording(int64_t ts_ms, int64_t wall_ns);

/* The size of such a difference in nanoseconds, and whether it is large enough to report. */
yk_time yk_clock_distance(int64_t ahead_ms);
bool yk_clock_is_apart(int64_t ahead_ms);

struct yk_clocks {
    unsigned peers;   /* number of peers compared; 0: the difference is not known */
    int64_t ahead_ms; /* our clock minus theirs: the median */
};
/* Compares our clock with those of the live peers that announced at `since` or later; `since` is
 * when our clock was last set. With an even number of peers, the smaller of the two middle
 * differences counts. So with three or more peers, one wrong clock does not matter, and with two,
 * both must differ from ours. */
void yk_clocks_compare(struct yk_clocks *clocks, const struct yk_peers *peers, yk_time since);
/* The same without the peers at the IPv4 address `host`, which share one clock; it may be NULL. */
void yk_clocks_compare_others(struct yk_clocks *clocks, const struct yk_peers *peers, yk_time since,
                              const uint8_t *host);

/* How far the site's time is ahead of our clock, in milliseconds: the median of those clocks and
 * ours. Of two middle ones the later counts, because a host without a battery starts in the past. */
int64_t yk_clocks_site_ahead(const struct yk_peers *peers, yk_time since);

/* Whether a difference is reported. */
struct yk_clock_check {
    struct yk_clocks clocks; /* the last comparison with at least one peer */
    yk_time since;           /* when the difference began; YK_TIME_NEVER: there is none */
    bool is_reported;
};
/* Compares again. True when `is_reported` changed. */
bool yk_clock_check_update(struct yk_clock_check *check, const struct yk_peers *peers,
                           yk_time since, yk_time now);
