/* pids.h - what really arrives on each PID, whatever the tables claim.
 *
 * Times are on the flow clock, which stops while no datagrams arrive. A pause of the whole stream
 * therefore never makes one track look absent. */
#pragma once

#include "screen/ts/codec.h"
#include "screen/ts/framing.h"

#define YK_TS_WRAP (INT64_C(1) << 33) /* the period of timestamps, in their own unit */
#define YK_PIDS_MAX 512               /* beyond this, the longest unused PID is forgotten */
#define YK_PID_STEPS 16

struct yk_pid {
    uint16_t number;
    int counter;   /* continuity counter of the last packet; -1: none */
    uint64_t hash; /* of that packet */
    yk_time since; /* start of the current run of packets */
    yk_time seen_at, scrambled_at;
    yk_time usual_gap;  /* the longest pause between packets that lost nothing */
    unsigned scrambled; /* recent packets */

    bool is_pes, is_video;  /* by the PES header */
    bool has_start_code;    /* in its content */
    enum yk_codec detected; /* in two consecutive PES packets */
    enum yk_codec latest;   /* in the last one */

    double timestamp;          /* the last DTS or PTS, seconds */
    yk_time stamped_at;        /* 0: none yet */
    yk_time stamped_real;      /* the same moment in real time */
    yk_time jumped_at;         /* the last discontinuity of the timestamps */
    float steps[YK_PID_STEPS]; /* between recent timestamps, newest first; 0: none */
};

struct yk_pids {
    yk_time flow, real;
    uint16_t places[YK_TS_PIDS]; /* index in `all` plus one; 0: not seen */
    size_t count;
    struct yk_pid all[YK_PIDS_MAX];
};

struct yk_packet_report {
    unsigned lost;    /* packets missing before this one */
    bool is_repeated; /* a second copy, which ISO 13818-1 allows */
    bool has_jumped;  /* its timestamp does not continue the earlier ones */
};

void yk_pids_init(struct yk_pids *pids);
/* Advances the flow clock. Call this for each datagram. */
void yk_pids_advance(struct yk_pids *pids, yk_time now);
struct yk_packet_report yk_pids_handle(struct yk_pids *pids, const uint8_t *packet);
void yk_pids_forget_codec(struct yk_pids *pids, uint16_t number);
/* Never NULL: a PID that was not seen has `seen_at` 0. */
const struct yk_pid *yk_pids_find(const struct yk_pids *pids, uint16_t number);

bool yk_pid_is_present(const struct yk_pid *pid, yk_time flow);
bool yk_pid_is_scrambled(const struct yk_pid *pid, yk_time flow);
/* The usual seconds between timestamps; 0: unknown. */
double yk_pid_interval(const struct yk_pid *pid);
/* How many of the recent timestamps are later than `timestamp`; at most YK_PID_STEPS. */
unsigned yk_pid_count_after(const struct yk_pid *pid, double timestamp);
/* The timestamp that a packet arriving now would have. */
double yk_pid_clock(const struct yk_pid *pid, yk_time flow);
/* a - b in seconds, allowing for the wrap of 33-bit timestamps. */
double yk_timestamp_diff(double a, double b);
