/* clock_check.h - compares the server's clock with the timestamps in the nodes' announcements.
 * Unlike core/site/clocks.h it also uses those that are dropped for being too far ahead, which is
 * all of them when the server's clock is over an hour behind. */
#pragma once

#include "control/core/control.h"
#include "diagnosis/trouble.h"

enum yk_clock_verdict {
    YK_CLOCK_UNKNOWN, /* no node to compare with */
    YK_CLOCK_CONFIRMED,
    YK_CLOCK_DISPUTED
};

struct yk_clock_sample {
    struct yk_id node;
    int64_t ahead_ms; /* our clock minus the node's */
    yk_time expires;  /* 0: the slot is free */
};

struct yk_node_clocks {
    struct yk_clock_sample samples[YK_CLOCK_PEERS];
    enum yk_clock_verdict verdict;
    int64_t ahead_ms;    /* median of the samples */
    int64_t reported_ms; /* the difference in the note; 0: there is no note */
    yk_time settled_at;  /* when the verdict has lasted long enough to act on it */
    yk_time review_at;
};

/* The server's clocks at one instant, for the store. */
struct yk_clock_reading {
    int64_t wall_ms, monotonic_ms;
    enum yk_clock_verdict verdict;
};

#define YK_NOTE_CLOCK "clock"
#define YK_NOTE_BOX_CLOCK "box-clock"
#define YK_NOTE_CLOCK_JUMP "clock-jump" /* shown only while the verdict is unknown */

static inline bool yk_clock_is_confirmed(const struct yk_node_clocks *clocks, yk_time now)
{
    return clocks->verdict == YK_CLOCK_CONFIRMED && now >= clocks->settled_at;
}

/* Takes a sample from a received frame, if it is an authentic announcement. */
void yk_clock_receive(struct yk_control *control, const struct yk_received_frame *received);
/* Updates the verdict and the note. To be called on each tick. */
void yk_clock_review(struct yk_control *control);
/* Discards all samples, because the wall clock was set. */
void yk_clock_reset(struct yk_control *control);

/* A confirmation counts only once it has settled. */
struct yk_clock_reading yk_clock_read(const struct yk_control *control);
/* Adds `clock_ahead_ms` to an object if the server's clock is known to be wrong. */
void yk_clock_annotate(const struct yk_control *control, json_t *object);
/* If a clock difference keeps the server and this node from hearing each other, writes the cause
 * and the remedy into `trouble`, and returns true. */
bool yk_clock_explain(const struct yk_control *control, const struct yk_id *node,
                      struct yk_trouble *trouble);
/* The same, but only while the node's frames arrive and are refused, and the server's clock is not
 * in doubt. Such a node has power and a cable. */
bool yk_clock_explain_refusal(const struct yk_control *control, const struct yk_id *node,
                              struct yk_trouble *trouble);
