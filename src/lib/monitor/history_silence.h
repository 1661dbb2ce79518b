/* history_silence.h - what the history may conclude from a node's silence. One rule decides: a node
 * counts as silent only for the time in which it could have been heard. No I/O, no clock. */
#pragma once

#include "diagnosis/condition.h"
#include "monitor/history_gap.h"

struct yk_silences {
    const struct yk_peers *peers;
    struct yk_gap gap;
    yk_time *heard_at; /* for each slot of `peers`: its last announcement, on the listening clock */
};

enum yk_silence {
    YK_SILENCE_PLAIN,  /* the node is heard, or its silence is to be told as usual */
    YK_SILENCE_HIDDEN, /* it has timed out only because of gaps, so nothing is known yet */
    YK_SILENCE_UNDATED /* it has really gone, at some time in the gap that has just ended */
};

/* Handles an announcement. True if it is the node's first after a gap, so that its news has no time. */
bool yk_silence_end(struct yk_silences *silences, const struct yk_peer *peer, yk_time now);
enum yk_silence yk_silence_of(const struct yk_silences *silences, const struct yk_id *id,
                              yk_time now);
/* Finds the node's condition. False while that would rest on a silence that says nothing yet.
 * `reported` is the fault that it was last said to have. */
bool yk_silence_condition(const struct yk_silences *silences, const struct yk_peer *peer,
                          enum yk_fault reported, yk_time now, struct yk_condition *condition);

/* True for a fault that another node's announcement can end. */
static inline bool yk_fault_depends_on_others(enum yk_fault fault)
{
    return fault == YK_FAULT_SHARED_GROUP || fault == YK_FAULT_USB_IN_USE ||
           fault == YK_FAULT_USB_DISK_BUSY;
}
